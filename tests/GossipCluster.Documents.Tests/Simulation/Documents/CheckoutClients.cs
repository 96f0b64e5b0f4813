using System.Text.Json.Nodes;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Documents.Data;
using GossipCluster.Documents.Indexes;
using GossipCluster.Documents.Shards;
using GossipCluster.Simulation.Tests.Checks;
using GossipCluster.Simulation.Tests.Decisions;
using GossipCluster.Simulation.Tests.Queries;
using static GossipCluster.Core.Data.Types.DocumentSteps;

namespace GossipCluster.Simulation.Tests.Documents;

/// <summary>Buyers record an order and take stock in one atomic batch. Some insist on the stock that they saw last.</summary>
internal sealed class CheckoutClients(Random random, QueryMutant mutant = QueryMutant.None) : IDecidingClients
{
    public static readonly Promise AreWhole = new("a checkout takes effect once or not at all", _ => true);
    public static readonly Promise GuardsHold = new("guards refuse exactly what they must", _ => true);
    public static readonly Promise AreFound = new("a query finds each acknowledged checkout", _ => true);

    private const string OrdersIndex = "/all";
    private const int Stock = 15;

    private static readonly Key Bucket = Key.OfAtomicBucket("shop", "b");

    private readonly List<Checkout> _checkouts = [];
    private readonly List<(string Order, ClientQuery Query)> _queries = [];

    public TimeSpan SkewMax => TimeSpan.FromMilliseconds(200);

    public static IDecidingClients Of(Random random) => new CheckoutClients(random);

    public void Send(Simulation world, string value)
    {
        var expected = random.Next(3) == 0 ? _checkouts.Min(earlier => earlier.Left) : null;
        var isRetry = _checkouts.Count > 2 && random.Next(4) == 0;
        var order = isRetry ? _checkouts[^random.Next(1, 4)].Order : new Order(value, expected, world.NewWriteId());
        if (_checkouts.Count == 0) DeclareIndex(world);
        if (_checkouts.FindLast(earlier => earlier.Reply is WriteReply.Written) is { } done) Find(world, done.Order!.Name);
        _checkouts.Add(Send(world, order));
    }

    public void CheckHistory(Simulation world)
    {
        var last = ReadAtEnd(world);
        var sold = last.Orders;
        foreach (var seen in _checkouts.Append(last).Where(checkout => checkout.Left is not null))
        {
            var isWhole = seen.Left + seen.Orders.Count == Stock
                && seen.Orders.SequenceEqual(sold.Take(seen.Orders.Count), StringComparer.Ordinal);
            world.Checks.That(AreWhole, isWhole, $"{DecidingRun.Noticed}: {seen.Left} are left after {string.Join(' ', seen.Orders)}");
        }

        world.Checks.That(GuardsHold, sold.Count <= Stock, $"{DecidingRun.Noticed}: {sold.Count} are sold");
        foreach (var attempts in _checkouts.GroupBy(checkout => checkout.Order!, checkout => checkout.Reply))
            CheckOrder(world, attempts.Key, [.. attempts], sold);

        if (sold.Count > 0) FindAtEnd(world, sold[^1]);
        foreach (var (order, query) in _queries)
        {
            if (query.Reply is not QueryReply.Page { Next: null } page) continue;
            world.Checks.That(AreFound, page.Matches.Count == 1, $"{DecidingRun.Noticed}: a query has missed the order {order}");
        }
    }

    private void DeclareIndex(Simulation world)
    {
        world.IndexRules = new SimIndexRules(mutant);
        world.Indexes = [new IndexDefinition(Bucket.Type, world.Plan.N, OrdersIndex)];
        foreach (var node in world.Nodes) node.See(node.View);
    }

    private static void CheckOrder(Simulation world, Order order, List<WriteReply?> replies, List<string> sold)
    {
        var count = sold.Count(name => name == order.Name);
        var least = replies.Exists(reply => reply is WriteReply.Written) ? 1 : 0;
        var most = replies.TrueForAll(IsGuardFailure) ? 0 : 1;
        world.Checks.That(AreWhole, count >= least && count <= most, $"{DecidingRun.Noticed}: {order} is recorded {count} times");

        var isAsExpected = count == 0 || order.Expected is null || order.Expected == Stock - sold.IndexOf(order.Name);
        var mayFail = sold.Count == Stock || order.Expected > Stock - sold.Count;
        var isRight = isAsExpected && (mayFail || !replies.Exists(IsGuardFailure));
        world.Checks.That(GuardsHold, isRight, $"{DecidingRun.Noticed}: the guards of {order} were wrong");
    }

    private static bool IsGuardFailure(WriteReply? reply) => reply is WriteReply.Refused { Error.Problem: OperationProblem.GuardFailed };

    private static BatchStep StepOf(string key, Operation? edit) => new(key, new(edit), TimeToLive: null, ReturnsValue: true);

    /// <summary>The order comes first, so that a failed guard must undo it.</summary>
    private static BatchStep[] StepsOf(Order order)
    {
        var record = Default("{}", Enter(("all", Append(order.Name))));
        var take = Default($"{{'left':{Stock}}}", Enter(("left", Increment(-1, atLeast: 0))));
        Expectation[] expect = order.Expected is { } left ? [Expecting("/left", $"{left}")] : [];
        return [StepOf("orders", Edit("", record)), StepOf("stock", Edit("", take) with { Expect = expect })];
    }

    private void Find(Simulation world, string order)
    {
        var node = world.Nodes[random.Next(world.Nodes.Count)];
        if (node is not { IsAlive: true, KnowsTypes: true }) return;

        var majority = (world.Plan.N / 2) + 1;
        var quorum = new ReadQuorum(world.Plan.N, majority, majority);
        var filter = QueryFilter.OfRange(OrdersIndex, new QueryBound(order), new QueryBound(order))!;
        var query = new ClientQuery(world, node, new Query(Bucket, filter, quorum) { NeedsMajority = true });
        world.Trace($"{node.Name} gets a query for {order}");
        _queries.Add((order, query));
        query.Advance();
    }

    private void FindAtEnd(Simulation world, string order)
    {
        var endsAt = world.Now + DecidingRun.RecoveryMax;
        var earlier = _queries.Count;
        while (!_queries.Skip(earlier).Any(asked => asked.Query.Reply is QueryReply.Page))
        {
            Check.That(world.Now < endsAt, "there are no faults, but no query gets a page");
            Find(world, order);
            world.Advance(TimeSpan.FromMilliseconds(200));
        }
    }

    private Checkout ReadAtEnd(Simulation world)
    {
        var endsAt = world.Now + DecidingRun.RecoveryMax;
        while (true)
        {
            var read = Send(world, order: null);
            world.AdvanceUntil(() => read.Reply is not null, DecidingRun.RecoveryMax);
            if (read.Reply is WriteReply.Written) return read;

            Check.That(world.Now < endsAt, $"there are no faults, but a read ends with {read.Reply}");
            world.Advance(TimeSpan.FromMilliseconds(20));
        }
    }

    private Checkout Send(Simulation world, Order? order)
    {
        var n = world.Plan.N;
        var steps = order is null ? [StepOf("orders", edit: null), StepOf("stock", edit: null)] : StepsOf(order);
        var quorum = new WriteQuorum(n, world.Plan.W, world.Plan.W, 0, 0);
        var command = new WriteCommand(Bucket, DataType.Document, new AtomicBatch(DataType.Document, steps), quorum)
        {
            Timeout = TimeSpan.FromSeconds(2), Deciding = Deciding.Always, Id = order?.Id, TimeToLive = null,
        };
        var checkout = new Checkout(order);
        var node = world.Nodes[random.Next(world.Nodes.Count)];
        world.Trace($"{node.Name} gets {order}");
        if (node is { IsAlive: true, KnowsTypes: true })
            node.Do(shard => shard.Write(checkout, command, new ReplicaAddress(n, 0), trace: null));
        return checkout;
    }

    private sealed record Order(string Name, int? Expected, WriteId Id);

    /// <summary>One attempt of an order, or a read, with the documents that it returns.</summary>
    private sealed class Checkout(Order? order) : IReply<WriteReply>
    {
        public Order? Order => order;

        public WriteReply? Reply { get; private set; }

        public List<string> Orders { get; private set; } = [];

        public int? Left { get; private set; }

        public void Send(WriteReply reply)
        {
            Reply = reply;
            if (reply is not WriteReply.Written { Result: BatchResult result }) return;
            if (result.ReadKeys().ToList() is not [var orders, var stock]) return;

            if (NodeOf(orders.Value)?["all"] is JsonArray all) Orders = [.. all.Select(name => name!.ToJsonString())];
            Left = (int?)NodeOf(stock.Value)?["left"];
        }
    }
}
