using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Documents.Queries;
using GossipCluster.Documents.Shards;

namespace GossipCluster.Simulation.Tests.Queries;

/// <summary>One page of a query. It carries out the steps of the real coordination on a simulated node.</summary>
internal sealed class ClientQuery(Simulation world, SimNode at, Query query, Action<ClientQuery>? answered = null)
{
    private readonly QueryCoordination _page = new(query, world.IndexRules);
    private readonly TimeSpan _startedAt = world.Now;
    private readonly int _incarnation = at.Incarnation;

    /// <summary>Null while the client waits.</summary>
    public QueryReply? Reply { get; private set; }

    /// <summary>What the reads of candidates have shown.</summary>
    public Dictionary<Key, DataValue?> Read { get; } = [];

    /// <summary>The keys that were read only for their large values.</summary>
    public HashSet<Key> ReadAfterSearch { get; } = [];

    public void Advance()
    {
        if (at.Incarnation != _incarnation) return;
        switch (_page.Next(world.Now - _startedAt))
        {
            case QueryStep.Scan scan:
                at.Do(shard => shard.Parts.Find<Surveys>().Begin(new Later<ScanResult>(world, Scanned), scan));
                break;
            case QueryStep.Read read:
                ReadAll(read.Commands);
                break;
            case QueryStep.Search search:
                SearchAll(search);
                break;
            case QueryStep.Decide decision:
                var command = decision.Command.ToDecision();
                var address = new ReplicaAddress(command.Quorum.N, world.PartitionOf(command.Key));
                at.Do(shard => shard.Write(new Later<WriteReply>(world, Decided), command, address, trace: null));
                break;
            case QueryStep.Pause pause:
                Read.Clear();
                world.After(pause.Time, Advance);
                break;
            case QueryStep.Answer answer:
                Reply = answer.Reply;
                world.Trace($"{at.Name} answers a query: {Reply}");
                answered?.Invoke(this);
                break;
        }
    }

    /// <summary>A node reads the keys of an atomic bucket with decisions.</summary>
    private static WriteCommand AsDecision(ReadCommand read)
    {
        var quorum = new WriteQuorum(read.Quorum.N, read.Quorum.R, read.Quorum.R, 0, 0);
        return new WriteCommand(read.Key, DataType.Document, new Operation.Conditional(Inner: null), quorum)
        {
            Timeout = read.Timeout, Observed = read.AtLeast, TimeToLive = null, ReturnValue = true, Deciding = Deciding.Always,
        };
    }

    private static ReadReply AsRead(WriteReply reply) => reply switch
    {
        WriteReply.Written { Value: { } value } done => new ReadReply.Found(value, done.Clock),
        WriteReply.Written done => new ReadReply.NotFound(done.Clock),
        _ => new ReadReply.Unsatisfied(reply.ToString()),
    };

    private void Scanned(ScanResult result)
    {
        _page.Strategy.Scanned([result]);
        Advance();
    }

    private void Decided(WriteReply reply)
    {
        _page.Strategy.Decided(DecidedRead.ReplyOf(reply));
        Advance();
    }

    private void SearchAll(QueryStep.Search step)
    {
        SortedDictionary<int, Findings> results = [];
        foreach (var (place, order) in step.Orders.Index())
        {
            var reply = new Later<Findings>(world, found => Receive(place, found));
            at.Do(shard => shard.Parts.Find<Searches>().Begin(reply, order, step.Timeout));
        }

        void Receive(int place, Findings findings)
        {
            results.Add(place, findings);
            ReadAfterSearch.UnionWith(findings.Rows.Where(row => row.Json.IsEmpty).Select(row => row.Key));
            if (results.Count < step.Orders.Count) return;
            _page.Strategy.Searched([.. results.Values]);
            Advance();
        }
    }

    private void ReadAll(IReadOnlyList<ReadCommand> commands)
    {
        Dictionary<Key, ReadReply> replies = [];
        ContinueIfComplete();
        foreach (var command in commands)
        {
            var address = new ReplicaAddress(command.Quorum.N, world.PartitionOf(command.Key));
            var reader = new Later<ReadReply>(world, reply => Receive(command.Key, reply));
            var decider = new Later<WriteReply>(world, reply => Receive(command.Key, AsRead(reply)));
            if (command.Key.IsAtomic) at.Do(shard => shard.Write(decider, AsDecision(command), address, trace: null));
            else at.Do(shard => shard.Read(reader, command, address, trace: null));
        }

        void Receive(Key key, ReadReply reply)
        {
            replies.Add(key, reply);

            // A query reads each candidate once, but the key of its bucket each time that it decides.
            if (!key.IsHidden) Read.Add(key, (reply as ReadReply.Found)?.Value);
            ContinueIfComplete();
        }

        void ContinueIfComplete()
        {
            if (replies.Count < commands.Count) return;
            _page.Strategy.Read([.. commands.Select(command => replies[command.Key])]);
            Advance();
        }
    }

    /// <summary>Continues after the shard's input has ended.</summary>
    private sealed class Later<T>(Simulation world, Action<T> then) : IReply<T>
    {
        public void Send(T reply) => world.After(TimeSpan.Zero, () => then(reply));
    }
}
