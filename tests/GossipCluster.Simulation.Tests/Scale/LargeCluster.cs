using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Simulation.Tests.Scale;

/// <summary>Many nodes in virtual time, to count what their shards send and hold. No oracle watches them, and no message is lost.</summary>
/// <remarks>Rings and reachability are told to all nodes at once, so the counts have no heartbeats and no metadata.</remarks>
internal sealed class LargeCluster
{
    /// <summary>The time of a message, and of a write to disk.</summary>
    public static readonly TimeSpan Delay = TimeSpan.FromMilliseconds(1);

    private const int N = 3;

    private readonly Random _random = new(1);
    private readonly PriorityQueue<Action, (TimeSpan At, long Order)> _events = new();
    private readonly Dictionary<NodeName, LargeNode> _byName = [];
    private readonly Func<int, int> _shardCountOf;
    private long _order;

    /// <summary>Forms a cluster of three nodes, and lets the others join at once.</summary>
    /// <param name="nodes">The number of members.</param>
    /// <param name="partitions">The number of partitions.</param>
    /// <param name="shardCountOf">The number of shards for the index of a node; by default 1.</param>
    public LargeCluster(int nodes, int partitions, Func<int, int>? shardCountOf = null)
    {
        _shardCountOf = shardCountOf ?? (_ => 1);
        Ring = Ring.Of([], partitions);
        for (var index = 0; index < nodes; index++) Start();
        ShowRing(N);
        ShowRing(nodes);
    }

    public List<LargeNode> Nodes { get; } = [];

    public Ring Ring { get; private set; }

    public TimeSpan Now { get; private set; }

    public DateTimeOffset WallClock => DateTimeOffset.UnixEpoch + TimeSpan.FromDays(1) + Now;

    /// <summary>The nodes that report no inventories.</summary>
    public HashSet<NodeName> Older { get; } = [];

    /// <summary>The messages since <see cref="Count"/> began, by sender and type.</summary>
    private Dictionary<(NodeName From, Type Type), int>? Sent { get; set; }

    public static Key KeyOf(int number) => Key.Of("counters", "b", $"k{number}");

    public ulong Random() => (ulong)_random.NextInt64(1, long.MaxValue);

    public void After(TimeSpan delay, Action action) => _events.Enqueue(action, (Now + delay, _order++));

    public void Send(LargeNode from, NodeName to, object message, Action<LargeNode> deliver)
    {
        var sender = (from.Name, message.GetType());
        Sent?[sender] = Sent.GetValueOrDefault(sender) + 1;
        var node = _byName[to];
        if (!node.IsAway) After(Delay, () => deliver(node));
    }

    /// <summary>Returns the messages that are sent during an action.</summary>
    public Traffic Count(Action action)
    {
        Sent = [];
        action();
        var traffic = new Traffic(Sent);
        Sent = null;
        return traffic;
    }

    public void Wait(double seconds)
    {
        var end = Now + TimeSpan.FromSeconds(seconds);
        while (_events.TryPeek(out _, out var next) && next.At <= end) RunNext();
        Now = end;
    }

    /// <summary>Adds a member, and waits until all data has moved.</summary>
    public LargeNode Join()
    {
        Start();
        ShowRing(Nodes.Count);
        return Nodes[^1];
    }

    public void SetAway(LargeNode away, bool isAway)
    {
        away.IsAway = isAway;
        foreach (var node in Nodes.Where(node => node != away)) node.DoAll(shard => shard.SeeReachability(away.Name, !isAway));
    }

    public ReplicaAddress AddressOf(Key key) => new(N, Ring.PartitionOf(key.Hash));

    public LargeNode[] PrimariesOf(Key key) =>
        [.. Ring.PreferenceList(AddressOf(key).Partition).Primaries(N).ToArray().Select(name => _byName[name])];

    public WriteReply Increment(LargeNode node, Key key, Deciding deciding = Deciding.Never)
    {
        var command = new WriteCommand(key, DataType.Counter, new Operation.Increment(1), new WriteQuorum(N, 2, 2, 0, 0))
        {
            TimeToLive = null,
            Deciding = deciding,
        };
        var reply = new Reply<WriteReply>();
        node.Do(AddressOf(key).Partition, shard => shard.Write(reply, command, AddressOf(key), trace: null));
        while (reply.Value is null) RunNext();
        return reply.Value;
    }

    /// <summary>Lists all keys through a node, one shard after another.</summary>
    public List<string> List(LargeNode node)
    {
        var names = new List<string>();
        for (var index = 0; index < node.ShardCount; index++)
        {
            var request = new SimRequest();
            node.Do(index, shard => shard.Parts.Listing.Begin(request, N, "counters", "b", partition: null));
            while (!request.IsAnswered) RunNext();
            names.AddRange(request.Parts.SelectMany(part => part ?? []));
        }

        return names;
    }

    private void Start()
    {
        var started = new LargeNode(this, NodeName.Of($"n{Nodes.Count}"), _shardCountOf(Nodes.Count));
        foreach (var node in Nodes.Where(node => !node.IsAway))
        {
            node.DoAll(shard => shard.SeeReachability(started.Name, isReachable: true));
            started.DoAll(shard => shard.SeeReachability(node.Name, isReachable: true));
        }

        Nodes.Add(started);
        _byName.Add(started.Name, started);
    }

    private void ShowRing(int memberCount)
    {
        var members = Nodes.GetRange(0, memberCount);
        Ring = Ring.Of(members.Select(node => new RingMember(node.Name)), Ring.PartitionCount, Ring.Version + 1);
        foreach (var node in members) node.See(Ring);

        var endsAt = Now + TimeSpan.FromMinutes(2);
        while (!members.TrueForAll(node => node.IsAway || node.Replicas.All(HasSettled)))
        {
            Check.That(Now < endsAt, $"{memberCount} members do not settle");
            Wait(.25);
        }

        Wait(3);
    }

    private bool HasSettled(HostedReplica hosted)
    {
        var role = hosted.Protocol.Role;
        if (!role.IsPrimary) return !hosted.HoldsData || Nodes.Exists(node => node.IsAway);
        return !role.IsNew && hosted.Replica.Voters.GroupOf(Core.Data.Replicas.VoterGroup.Common).List.Consists([.. role.Primaries]);
    }

    private void RunNext()
    {
        _events.TryDequeue(out var action, out var due);
        Now = due.At;
        action!();
    }

    private sealed class Reply<T> : IReply<T>
        where T : class
    {
        public T? Value { get; private set; }

        public void Send(T reply) => Value = reply;
    }
}

/// <summary>Counted messages.</summary>
internal sealed class Traffic(Dictionary<(NodeName From, Type Type), int> sent)
{
    public int Total => sent.Values.Sum();

    public int Of<T>(LargeNode? from = null) =>
        sent.Where(entry => entry.Key.Type == typeof(T) && (from is null || entry.Key.From == from.Name)).Sum(entry => entry.Value);

    public override string ToString() => string.Join(", ", sent
        .GroupBy(entry => entry.Key.Type.Name, entry => entry.Value, StringComparer.Ordinal)
        .OrderByDescending(ofType => ofType.Sum())
        .Select(ofType => $"{ofType.Sum()} {ofType.Key}"));
}
