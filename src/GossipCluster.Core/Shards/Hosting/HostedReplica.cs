using System.Collections.Immutable;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Shards.Rounds;

namespace GossipCluster.Core.Shards.Hosting;

/// <summary>One replica of a shard: its address, its protocol, and the nodes that can serve its requests.</summary>
/// <remarks>What a part records about a replica stays in that part.</remarks>
public sealed class HostedReplica : IReplicaHost, IRoundReplica
{
    /// <summary>How long a client waits for a <see cref="Pull"/>.</summary>
    internal static readonly TimeSpan PullTimeout = TimeSpan.FromSeconds(1);

    // A decision waits for three writes in a row, and has half of a client's 5 s to begin.
    private static readonly TimeSpan SlowWriteTime = TimeSpan.FromMilliseconds(750);

    // An idle node has no later write that could clear it.
    private static readonly TimeSpan SlowFor = TimeSpan.FromSeconds(10);

    private readonly ShardContext _shard;
    private readonly HintRoom _hintRoom;
    private readonly IRepairRate _rate;
    private readonly Inquiries _inquiries;
    private Candidates[]? _regions;
    private BarrierPeers? _barrierPeers;
    private (DotSet? Clock, ulong Hash) _hashed;
    private TimeSpan _writingSince;
    private TimeSpan _pullsUntil;

    internal HostedReplica(
        ShardContext shard, ReplicaAddress address, Replica replica, HintRoom hintRoom, IRepairRate rate, Inquiries inquiries)
    {
        _shard = shard;
        _hintRoom = hintRoom;
        _rate = rate;
        _inquiries = inquiries;
        Address = address;
        Protocol = shard.Rules.ProtocolFor(shard.Self, replica, this, shard.Random, shard.Options.Replication);
    }

    /// <summary>Its partition and its n_val.</summary>
    public ReplicaAddress Address { get; }

    internal ReplicaProtocol Protocol { get; }

    /// <summary>Its data.</summary>
    public Replica Replica => Protocol.Replica;

    /// <summary>The ring for which the disk records the replica as synced.</summary>
    internal SyncedRing SyncedOnDisk { get; set; } = SyncedRing.None;

    /// <summary>
    /// True if this node was a primary and still holds the data from that time. The data is handed off as a whole and does not count as
    /// hints.
    /// </summary>
    internal bool WasPrimary => !Protocol.IsPrimary && SyncedOnDisk != SyncedRing.None;

    /// <summary>True if the replica holds data, durable or still being written.</summary>
    internal bool HoldsData => !Replica.Clock.IsEmpty || Replica.HasPending || Protocol.Commit.IsPaused;

    /// <summary>True if the replica is no primary and holds nothing, as after a handoff.</summary>
    public bool IsVacant => !Protocol.IsPrimary && !HoldsData && Replica is { KeyCount: 0, Ballots.All.Count: 0 };

    /// <summary>True if the replica keeps writes for unreachable primaries, or data from when it was a primary.</summary>
    internal bool HoldsForOthers => !Protocol.IsPrimary && !Replica.Clock.IsEmpty;

    /// <summary>True if the shard's last write, or the running write of this replica, is too slow for a node that leads.</summary>
    internal bool HasSlowDisk => _shard.Now < _shard.DiskSlowUntil || (Protocol.Commit.IsWriting && IsWriteSlow);

    /// <summary>How long the running write of this replica has taken so far; zero if there is none.</summary>
    internal TimeSpan WriteTime => Protocol.Commit.IsWriting ? _shard.Now - _writingSince : TimeSpan.Zero;

    /// <summary>False after <see cref="StopDeciding"/>.</summary>
    internal bool MayDecide => Replica.Ballots.BrokenInvariant is null;

    /// <summary>True shortly after <see cref="Pull"/>, while a client may wait for changes of other nodes.</summary>
    internal bool IsPulling => _shard.Now < _pullsUntil;

    /// <summary>A hash of the durable clock, by which a peer sees that it has the same.</summary>
    public ulong ClockHash
    {
        get
        {
            var clock = Replica.Clock;
            if (!ReferenceEquals(clock, _hashed.Clock)) _hashed = (clock, _shard.Rules.HashOf(clock));
            return _hashed.Hash;
        }
    }

    /// <summary>The other primaries of the own region, in the order in which a barrier asks them.</summary>
    internal BarrierPeers BarrierPeers => _barrierPeers ??= BarrierPeers.Of(_shard.Self, Candidates);

    /// <summary>The nodes that can take part in a request. A member is unreachable until this node has a message from it.</summary>
    public Candidates Candidates => Regions[0];

    /// <summary>The <see cref="Candidates"/> of each region, beginning with the own one.</summary>
    public Candidates[] Regions => _regions ??= [.. _shard.Rules.RegionsFor(_shard.Self, PreferenceList).Select(FindCandidates)];

    long IReplicaHost.RefusedUpTo => _shard.RefusedUpTo;

    TimeSpan IReplicaHost.RetryWindow => _shard.View.RetryWindow;

    TimeSpan IReplicaHost.MessageLifetimeMax => _shard.Options.MessageLifetimeMax;

    TimeSpan IReplicaHost.Uptime => _shard.Clock.Uptime;

    long IReplicaHost.OldestRunningId => _shard.Parts.Min(part => part.OldestRunningId(this));

    bool IReplicaHost.SendsEarly => _shard.Options.SendEarly;

    TimeSpan IRoundHost.Now => _shard.Now;

    private bool IsWriteSlow => _shard.Now - _writingSince >= SlowWriteTime;

    private PreferenceList PreferenceList => _shard.View.Ring.PreferenceList(Address.Partition);

    /// <summary>True if the replica has all these changes.</summary>
    public bool HasAll(DotSet clock) => Replica.HasAll(clock);

    /// <inheritdoc cref="IRepairRate.Pull"/>
    public void Pull(NodeName peer)
    {
        _pullsUntil = _shard.Now + PullTimeout;
        _rate.Pull(this, peer);
    }

    /// <summary>Sends one of the questions that all members get: see <see cref="Inquiries.Send"/>.</summary>
    internal void AskMember(NodeName member, object question) => _inquiries.Send(member, Address, question);

    /// <summary>The batch that was being written is on disk.</summary>
    internal void Durable(Batch batch)
    {
        _shard.DiskSlowUntil = IsWriteSlow ? _shard.Now + SlowFor : TimeSpan.Zero;
        Protocol.Durable(batch);
    }

    /// <summary>The replica takes part in no further decision, because its votes could be wrong.</summary>
    internal void StopDeciding(BrokenInvariantException cause)
    {
        if (!MayDecide) return;
        Replica.Ballots.BrokenInvariant = cause.Message;
        _shard.Enqueue(Address, new DecisionsStopped());
    }

    /// <summary>The ring or the reachable nodes have changed.</summary>
    internal void ForgetCandidates()
    {
        _regions = null;
        _barrierPeers = null;
    }

    bool IRoundHost.Reaches(NodeName node) => _shard.Reaches(node);

    IEnumerable<NodeName> IReplicaHost.FindDeparted() => _shard.FindDeparted();

    TimeSpan? IReplicaHost.UptimeFor(NodeName peer) => _shard.UptimeFor(peer);

    bool IReplicaHost.IsLongAway(NodeName node) => _shard.IsLongAway(node);

    bool IReplicaHost.RefusesHints() => _hintRoom.Refuses(this);

    bool IReplicaHost.MayRequest(NodeName peer, bool isTransfer) => _rate.MayRequest(this, peer, isTransfer);

    void IReplicaHost.Send(NodeName to, PeerMessage message)
    {
        if (message is PeerMessage.StampRequest) AskMember(to, message);
        else _shard.Effects.Send(to, Address, message);
    }

    void IReplicaHost.Persist(Batch batch)
    {
        _writingSince = _shard.Now;
        _shard.Effects.Persist(Address, batch);
    }

    void IReplicaHost.Report(ReplicaEffect effect) => _shard.Enqueue(Address, effect);

    void IReplicaHost.AtEndOfTurn(ITurnEnd part) => _shard.AtEndOfTurn.Enqueue(part);

    private Candidates FindCandidates(ImmutableArray<NodeName> members) =>
        Candidates.Of(_shard.Self, members, Address.N, members.Where(member => !_shard.Reaches(member)).ToHashSet());
}

/// <summary>A replica has found a broken invariant of decisions.</summary>
internal sealed record DecisionsStopped : ShardEffect;

/// <summary>Limits the rate at which replicas request repairs.</summary>
internal interface IRepairRate
{
    /// <inheritdoc cref="IReplicaHost.MayRequest"/>
    bool MayRequest(HostedReplica hosted, NodeName node, bool isTransfer);

    /// <summary>Starts a sync that a client waits for. For a short time, none of its parts waits for the rate.</summary>
    void Pull(HostedReplica hosted, NodeName node);
}
