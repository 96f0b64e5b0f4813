using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Shards.Rounds;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Shards.Hosting;

/// <summary>What all parts of a shard share: its identity, its view of the cluster, the time, and the queue of effects.</summary>
public sealed class ShardContext : IRoundHost
{
    /// <summary>While clients are busy, audits and invariant checks run one step in this many ticks.</summary>
    internal const int LoadedTicksPerStep = 8;

    // With more requests than this, clients count as busy.
    private const int SlackRequestsMax = 64;

    // After this time, a removed node that cannot be reached counts as gone with its data.
    private static readonly TimeSpan DepartedPatience = TimeSpan.FromMinutes(10);

    // After this time, nobody waits for a member before expired data is deleted.
    private static readonly TimeSpan AbsentPatience = TimeSpan.FromHours(1);

    // Random, so that a late answer to an earlier incarnation of the node does not match a request of this one. The shift leaves room to
    // count up.
    private ulong _numbers;
    private readonly Dictionary<NodeName, TimeSpan> _reachedAt = [];
    private readonly List<IHasRequests> _withRequests = [];
    private long _refusedUpTo;
    private readonly Func<DateTimeOffset> _wallClock;

    /// <summary>The wall clocks of nodes may differ. <paramref name="random"/> returns random 64-bit numbers.</summary>
    internal ShardContext(
        NodeName self, int index, int count, ShardOptions options, IShardEffects effects, Func<DateTimeOffset> wallClock,
        Func<ulong> random)
    {
        _wallClock = wallClock;
        _numbers = random() >> 2;
        Self = self;
        Index = index;
        Count = count;
        Options = options;
        Effects = effects;
        Events = options.Replica.Features.Find<IKeyEventSink>();
        Random = random;
        View = new UnknownCluster(self);
    }

    /// <summary>This node.</summary>
    public NodeName Self { get; }

    /// <summary>This shard hosts the partitions whose number modulo <see cref="Count"/> equals this.</summary>
    internal int Index { get; }

    /// <summary>How many shards the node has.</summary>
    public int Count { get; }

    /// <summary>The settings of the shard.</summary>
    public ShardOptions Options { get; }

    internal IShardEffects Effects { get; }

    /// <summary>Null if this node reports no events of keys.</summary>
    internal IKeyEventSink? Events { get; }

    /// <summary>All parts of the shard, in their order.</summary>
    internal List<ShardPart> Parts { get; } = [];

    /// <summary>How many requests of clients wait for this shard.</summary>
    public int RequestCount
    {
        get
        {
            var requests = 0;
            foreach (var part in _withRequests) requests += part.RequestCount;
            return requests;
        }
    }

    /// <summary>True while clients are so busy that work in the background must slow down.</summary>
    internal bool IsLoaded => RequestCount > SlackRequestsMax;

    /// <summary>Effects that wait until the current step has ended.</summary>
    internal Queue<(ReplicaAddress Replica, ShardEffect Effect)> Queue { get; } = new();

    /// <summary>Parts that wait for the end of the turn.</summary>
    internal Queue<ITurnEnd> AtEndOfTurn { get; } = new();

    internal Func<ulong> Random { get; }

    /// <summary>For register timestamps, expired ids, daily windows and reports only.</summary>
    public DateTimeOffset WallClock => _wallClock();

    /// <summary>Writes with ids from before then are refused. In milliseconds since 1970 UTC.</summary>
    /// <remarks>
    /// Nodes rely on it, so it never decreases, whatever happens to the clock or to the time for retries. But a node that has met no peer
    /// has told nobody, and its clock may still be corrected.
    /// </remarks>
    internal long RefusedUpTo => RefusedUpToAt(WallClock);

    /// <summary>The rules of coordination. Only the simulator replaces them.</summary>
    internal ShardRules Rules { get; init; } = ShardRules.Default;

    /// <summary>The monotonic time of the current input.</summary>
    public TimeSpan Now
    {
        get => Clock.Now;
        set => Clock.AdvanceTo(value);
    }

    internal InputClock Clock { get; } = new();

    /// <summary>What this node knows about the cluster.</summary>
    public ShardView View { get; internal set; }

    /// <summary>The id with which the replicas name their changes; null until the node has taken its name.</summary>
    internal ReplicaId? Identity { get; set; }

    internal bool HasIdentity => Identity is not null;

    /// <inheritdoc cref="ShardView.IsProvisional"/>
    internal bool IsProvisional => Rules.IsProvisional(View);

    /// <summary>Nodes that this node's links can reach.</summary>
    internal HashSet<NodeName> Reachable { get; } = [];

    /// <summary>False while this node's disk accepts no writes. <see cref="DiskTrouble"/> then explains the reason to people.</summary>
    internal bool DiskTakesWrites { get; set; } = true;

    internal string DiskTrouble { get; set; } = string.Empty;

    /// <summary>The last report of the heap.</summary>
    public MemoryUse Memory { get; internal set; } = MemoryUse.Unlimited;

    /// <summary>True if memory or disk cannot take the changes that this node lacks.</summary>
    internal bool IsFull => Memory.IsFull || !DiskTakesWrites;

    /// <summary>Until then the disk counts as slow, because of the last batch of any replica.</summary>
    internal TimeSpan DiskSlowUntil { get; set; }

    /// <summary>Adds a part after all earlier ones.</summary>
    public void Add(ShardPart part)
    {
        Parts.Add(part);
        if (part is IHasRequests requests) _withRequests.Add(requests);
    }

    /// <inheritdoc cref="ShardRules.IsBehind"/>
    public bool IsBehind(HostedReplica hosted, long requestRingVersion) => Rules.IsBehind(hosted.Protocol, requestRingVersion);

    /// <summary>True for this node, and for a peer that its links reach.</summary>
    public bool Reaches(NodeName node) => node == Self || Reachable.Contains(node);

    /// <summary>Adds to the context of a write what holds for all writes at this moment.</summary>
    internal WriteContext Complete(in WriteContext context)
    {
        var now = WallClock;
        return context with
        {
            Now = now,
            StageOldShare = Rules.StageOldShare,
            RefusedUpTo = RefusedUpToAt(now),
        };
    }

    internal void Enqueue(ReplicaAddress replica, ShardEffect effect) => Queue.Enqueue((replica, effect));

    /// <summary>Sends a message to another node, or to this one.</summary>
    public void Send(NodeName to, ReplicaAddress replica, CallMessage message)
    {
        if (to == Self) Enqueue(replica, new OwnMessage(message));
        else Effects.Send(to, replica, message);
    }

    /// <summary>Sends a <see cref="PeerMessage"/> or a <see cref="CallMessage"/> to another node.</summary>
    internal void SendAny(NodeName to, ReplicaAddress replica, object message)
    {
        if (message is PeerMessage ofPeer) Effects.Send(to, replica, ofPeer);
        else Effects.Send(to, replica, (CallMessage)message);
    }

    /// <summary>Returns the nodes that were removed from the ring, and from which data may still arrive.</summary>
    internal IEnumerable<NodeName> FindDeparted()
    {
        foreach (var node in View.Departed)
        {
            if (node != Self && AwayFor(node) < DepartedPatience) yield return node;
        }
    }

    /// <summary>How long this shard has been running; null if the peer cannot read that in an answer.</summary>
    internal TimeSpan? UptimeFor(NodeName peer) => View.Can(peer, Capability.Uptimes) ? Clock.Uptime : null;

    /// <summary>True if a node has not been reachable for an hour.</summary>
    internal bool IsLongAway(NodeName node) => AwayFor(node) >= AbsentPatience;

    /// <summary>How long a node has not been reachable, as far as this was asked before.</summary>
    internal TimeSpan AwayFor(NodeName node)
    {
        if (Reachable.Contains(node)) _reachedAt[node] = Now;
        else _reachedAt.TryAdd(node, Now);
        return Now - _reachedAt[node];
    }

    /// <summary>Returns a number for a request or a call. It is unique across all incarnations of the node.</summary>
    public ulong NextNumber() => ++_numbers;

    /// <summary>True if the partition belongs to this shard.</summary>
    public bool Owns(ReplicaAddress replica) => replica.Partition % Count == Index;

    internal bool IsPrimary(ReplicaAddress replica, NodeName node) => View.Ring.IsPrimary(node, replica.Partition, replica.N);

    private long RefusedUpToAt(DateTimeOffset now)
    {
        var upTo = Math.Max(_refusedUpTo, (now - View.RetryWindow).ToUnixTimeMilliseconds());
        var isBinding = _refusedUpTo > 0 || Reachable.Count > 0 || View.Ring.Members.Length == 1;
        if (isBinding) _refusedUpTo = upTo;
        return upTo;
    }
}

/// <summary>A message that this node has sent to itself.</summary>
internal sealed record OwnMessage(CallMessage Message) : ShardEffect;
