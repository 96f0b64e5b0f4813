using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Actors.Hosting;

/// <summary>Runs a few requests on three shards in memory, so that their code is compiled before a client waits for it.</summary>
/// <remarks>
/// The runtime compiles a method on the thread that first calls it. On a shard's thread, all requests wait meanwhile. Compiling ahead
/// leaves out most generic code. A rehearsal has its own time, and touches no disk, socket, log or metric.
/// <para>Code that the rehearsal does not run is still compiled at its first request.</para>
/// </remarks>
public sealed class Rehearsal
{
    private const int N = 3;
    private const int StepsPerCheck = 50;

    // Enough for the first syncs and the first configuration of voters.
    private const int StepsOfStart = 2 * StepsPerCheck;

    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(20);
    private static readonly ReplicaAddress Address = new(N, Partition: 0);
    private static readonly Lazy<Task> OfProcess = new(() => Task.Run(() => new Rehearsal().Run()));

    private readonly Queue<Action> _events = new();
    private readonly RehearsalNode[] _nodes;
    private int _steps;

    internal Rehearsal()
    {
        var ring = Ring.Of(Enumerable.Range(1, N).Select(number => new RingMember(NodeName.Of($"rehearsal-{number}"))), 1);
        _nodes = [.. ring.PreferenceList(Address.Partition).Members.Select(name => new RehearsalNode(this, new View(name, ring)))];
    }

    internal TimeSpan Now => _steps * Step;

    /// <summary>Starts the rehearsal of this process on the thread pool, unless it has begun.</summary>
    public static Task RunOnceAsync() => OfProcess.Value;

    /// <summary>Returns the replies to the requests.</summary>
    internal List<object> Run()
    {
        foreach (var node in _nodes) node.Start(_nodes.Where(other => other != node).Select(other => other.Name));
        Pass(StepsOfStart);

        var replies = new Replies();
        Write(replies, "sets", DataType.Set, Operation.AddToSet("element"), Deciding.Never);
        Write(replies, "counters", DataType.Counter, new Operation.Increment(1), Deciding.Never);
        Write(replies, "counters", DataType.Counter, new Operation.Increment(1), Deciding.Always);
        Read(replies, "sets");
        Pass(StepsPerCheck);
        return replies;
    }

    /// <summary>Runs an action after the present input, because no effect may call its shard back.</summary>
    internal void Post(Action action) => _events.Enqueue(action);

    internal RehearsalNode NodeOf(NodeName name) => _nodes.First(node => node.Name == name);

    private static Key KeyOf(string type) => Key.Of(type, "bucket", "key");

    // The first primary is the proposer, so nothing is forwarded. That would start a span.
    private void Write(Replies replies, string type, DataType dataType, Operation operation, Deciding deciding)
    {
        var command = new WriteCommand(KeyOf(type), dataType, operation, new WriteQuorum(N, 2, 2, 0, 0))
        {
            TimeToLive = null,
            Deciding = deciding,
        };
        _nodes[0].Do(shard => shard.Write(replies, command, Address, trace: null));
        Pass(steps: 1);
    }

    private void Read(Replies replies, string type)
    {
        var command = new ReadCommand(KeyOf(type), new ReadQuorum(N, 2, 0));
        _nodes[0].Do(shard => shard.Read(replies, command, Address, trace: null));
        Pass(steps: 1);
    }

    private void Pass(int steps)
    {
        for (var left = steps; left > 0; left--)
        {
            foreach (var node in _nodes)
            {
                if (_steps % StepsPerCheck == 0) node.Check();
                node.Do(shard => shard.Tick());
            }

            while (_events.TryDequeue(out var next)) next();
            _steps++;
        }
    }

    private sealed class Replies : List<object>, IReply<object>
    {
        public void Send(object reply) => Add(reply);
    }

    private sealed record View(NodeName Self, Ring Ring) : ShardView(Self, Ring)
    {
        public override bool Can(NodeName peer, Capability capability) => true;
    }
}
