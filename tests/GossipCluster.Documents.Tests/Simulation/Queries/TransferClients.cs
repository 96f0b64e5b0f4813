using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Documents.Indexes;
using GossipCluster.Documents.Queries;
using GossipCluster.Documents.Shards;
using GossipCluster.Simulation.Tests.Checks;
using GossipCluster.Simulation.Tests.Decisions;
using static GossipCluster.Core.Data.Types.DocumentSteps;

namespace GossipCluster.Simulation.Tests.Queries;

/// <summary>Each transaction moves an amount between two accounts and records that in a new document.</summary>
internal sealed class TransferClients(Random random, QueryMutant mutant = QueryMutant.None, bool scans = false) : IDecidingClients
{
    public static readonly Promise ShowOneMoment = new("a page or a total shows one present moment", _ => true);

    private static readonly Key Bucket = Key.OfAtomicBucket("bank", "b");
    private static readonly IndexList Indexes = new(["(/kind,/balance)"]);

    private static readonly GossipCluster.Documents.Queries.Search[] Searches =
    [
        new() { Where = """{"/kind":{"in":["account","transfer"]}}""", Order = "/balance", Defaults = """{"/balance":0}""" },
        new() { Where = """{"/kind":"transfer"}""", Counts = true },
        new() { Where = """{"/kind":"account"}""", Sum = "/balance" },
    ];

    private readonly List<Transfer> _transfers = [];
    private readonly List<Answer> _answers = [];

    public TimeSpan SkewMax => TimeSpan.FromMilliseconds(200);

    /// <summary>These clients make hundreds of items. With a round trip between regions for each, a sync would outlast the run.</summary>
    public SimPlan Adapt(SimPlan plan) => plan is { Regions: > 1, Shard.Replication: { PartBytesMax: < 256 } replication }
        ? plan with { Shard = plan.Shard with { Replication = replication with { PartBytesMax = 256 } } }
        : plan;

    public void Send(Simulation world, string value)
    {
        if (_transfers.Count == 0) DeclareIndex(world);

        var transfer = new Transfer($"t{_transfers.Count}", $"a{random.Next(4)}", $"a{random.Next(4)}");
        _transfers.Add(transfer);
        if (AnyNode(world) is not { } node) return;

        BatchStep[] steps = [StepOf(transfer.Name, Put("{'kind':'transfer'}")), Book(transfer.From, -1), Book(transfer.To, 1)];
        var quorum = new WriteQuorum(world.Plan.N, world.Plan.W, world.Plan.W, 0, 0);
        var command = new WriteCommand(Bucket, DataType.Document, new AtomicBatch(DataType.Document, steps), quorum)
        {
            Timeout = TimeSpan.FromSeconds(2), Deciding = Deciding.Always, Id = world.NewWriteId(), TimeToLive = null,
        };
        node.Do(shard => shard.Write(transfer, command, new ReplicaAddress(world.Plan.N, 0), trace: null));
        Ask(world, Searches[random.Next(Searches.Length)]);
    }

    public void CheckHistory(Simulation world)
    {
        var endsAt = world.Now + DecidingRun.RecoveryMax;
        List<ClientQuery?> asked = [];
        while (!asked.Exists(query => query?.Reply is QueryReply.Page))
        {
            Check.That(world.Now < endsAt, "there are no faults, but no query gets a page");
            asked.Add(Ask(world, Searches[0]));
            world.Advance(TimeSpan.FromMilliseconds(200));
        }

        foreach (var (search, acknowledged, sentCount, page) in _answers)
        {
            var isRight = page.Total switch
            {
                null => IsOneMoment(page, acknowledged),
                { } total when search.Counts => total.Count >= acknowledged.Count && total.Count <= sentCount,
                { } total => total.Sum == "0",
            };
            world.Checks.That(ShowOneMoment, isRight && page.Next is null, $"{DecidingRun.Noticed}: {search.Where} gives {page}");
        }
    }

    private static BatchStep StepOf(string key, Operation edit) => new(key, new(edit), TimeToLive: null, ReturnsValue: false);

    private static BatchStep Book(string account, int amount) =>
        StepOf(account, Edit("", Default("{'kind':'account','balance':0}", Enter(("balance", Increment(amount))))));

    /// <summary>Replays the transfers of the page, and compares all rows and their order.</summary>
    private bool IsOneMoment(QueryReply.Page page, List<Transfer> acknowledged)
    {
        var rows = page.Matches.Select(match => (match.Key.Name, Balance: (int?)NodeOf(match.Value)!["balance"] ?? 0)).ToList();
        var applied = _transfers.Where(transfer => rows.Contains((transfer.Name, 0))).Union(acknowledged);
        var bookings = applied.SelectMany(one => new (string Name, int Amount)[] { (one.Name, 0), (one.From, -1), (one.To, 1) });
        var balances = bookings.GroupBy(
            one => one.Name, (name, all) => (Name: name, Balance: all.Sum(one => one.Amount)), StringComparer.Ordinal);
        return balances.OrderBy(row => row.Balance).ThenBy(row => row.Name, StringComparer.Ordinal).SequenceEqual(rows);
    }

    private ClientQuery? Ask(Simulation world, GossipCluster.Documents.Queries.Search search)
    {
        if (AnyNode(world) is not { } node) return null;

        var acknowledged = _transfers.FindAll(transfer => transfer.IsAcknowledged);
        var planner = new QueryPlanner(search with { Budget = int.MaxValue });
        var plan = scans ? planner.Scan() : planner.PlansFor(Indexes)[0];
        var query = new Query(Bucket, Filter: null, new ReadQuorum(world.Plan.N, 1, 0)) { Plan = plan, Limit = Query.LimitMax };
        var client = new ClientQuery(world, node, query, Answered);
        client.Advance();
        return client;

        void Answered(ClientQuery answered)
        {
            if (answered.Reply is QueryReply.Page page) _answers.Add(new Answer(search, acknowledged, _transfers.Count, page));
        }
    }

    private void DeclareIndex(Simulation world)
    {
        world.IndexRules = new SimIndexRules(mutant);
        world.Indexes = [new IndexDefinition(Bucket.Type, world.Plan.N, Indexes.Names[0])];
        foreach (var node in world.Nodes) node.See(node.View);
    }

    private SimNode? AnyNode(Simulation world) =>
        world.Nodes[random.Next(world.Nodes.Count)] is { IsAlive: true, KnowsTypes: true } node ? node : null;

    private sealed record Answer(
        GossipCluster.Documents.Queries.Search Search, List<Transfer> Acknowledged, int SentCount, QueryReply.Page Page);

    private sealed record Transfer(string Name, string From, string To) : IReply<WriteReply>
    {
        public bool IsAcknowledged { get; private set; }

        public void Send(WriteReply reply) => IsAcknowledged = reply is WriteReply.Written;
    }
}
