using System.Collections.Immutable;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Feeds;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards;

/// <summary>One replica of a shard, and what the parts of the shard record about it.</summary>
internal sealed class HostedReplica : IReplicaHost
{
    private readonly ShardContext _shard;
    private readonly RunningRequests _requests;
    private readonly HintRoom _hintRoom;
    private readonly RepairPacing _pacing;
    private Candidates[]? _regions;

    public HostedReplica(
        ShardContext shard, ReplicaAddress address, Replica replica, RunningRequests requests, HintRoom hintRoom, RepairPacing pacing)
    {
        (_shard, Address, _requests, _hintRoom, _pacing) = (shard, address, requests, hintRoom, pacing);
        Protocol = shard.Rules.ProtocolFor(shard.Self, replica, this, shard.Random, shard.Options.Replication);
    }

    public ReplicaAddress Address { get; }

    public ReplicaProtocol Protocol { get; }

    public Replica Replica => Protocol.Replica;

    /// <summary>
    /// True if this node was a primary and still holds the data from that time. The data is handed off as a whole and does not count as
    /// hints.
    /// </summary>
    public bool WasPrimary => !Protocol.IsPrimary && SyncedOnDisk != SyncedRing.None;

    /// <summary>The nodes that can take part in a request. A member is unreachable until this node has a message from it.</summary>
    public Candidates Candidates => Regions[0];

    /// <summary>The <see cref="Candidates"/> of each region, beginning with the own one.</summary>
    public Candidates[] Regions => _regions ??= [.. _shard.Rules.RegionsFor(_shard.Self, PreferenceList).Select(FindCandidates)];

    private PreferenceList PreferenceList => _shard.View.Ring.PreferenceList(Address.Partition);

    /// <summary>A Redis read of a large key that has paused, and those that wait for it.</summary>
    public Queue<CommandRead> LargeReads => field ??= new();

    /// <summary>The ring for which the disk records the replica as synced.</summary>
    public SyncedRing SyncedOnDisk { get; set; } = SyncedRing.None;

    /// <summary>The sync with each peer.</summary>
    public Dictionary<NodeName, PeerSync> Peers { get; } = [];

    /// <summary>Since when the replica has held hints; null if it has none.</summary>
    public TimeSpan? HintsSince { get; set; }

    /// <summary>The handoff after a change of the ring; null if none is in progress.</summary>
    public HandoffAttempt? Handoff { get; set; }

    /// <summary>The clock at the last check. While it changes, acknowledgements are still in transit.</summary>
    public DotSet? ClockSeen { get; set; }

    /// <summary>When a compaction of retired ids was last tried.</summary>
    public TimeSpan CompactionTriedAt { get; set; }

    /// <summary>When it was last tried to find out which writes with ids are settled.</summary>
    public TimeSpan SettlingTriedAt { get; set; }

    /// <summary>The snapshot that is being written; null if there is none.</summary>
    public RunningSnapshot? Snapshot { get; set; }

    /// <summary>Changes for readers of the feed; null if there are no readers.</summary>
    public FeedSource? Feed { get; set; }

    /// <summary>The replica's audit; null before the first one.</summary>
    public ReplicaAudit? Audit { get; set; }

    /// <summary>Returns the sync with a peer.</summary>
    public PeerSync PeerOf(NodeName peer)
    {
        if (!Peers.TryGetValue(peer, out var sync)) Peers[peer] = sync = new PeerSync();
        return sync;
    }

    /// <summary>Starts a sync that a client waits for. For <see cref="RepairPacing.PullTimeout"/>, no part waits for the rate.</summary>
    public void Pull(NodeName peer) => _pacing.Pull(this, peer);

    /// <summary>True if the replica holds data, durable or still being written.</summary>
    public bool HoldsData => !Replica.Clock.IsEmpty || Replica.HasPending || Protocol.Commit.IsPaused;

    /// <summary>True if the replica keeps writes for unreachable primaries, or data from when it was a primary.</summary>
    public bool HoldsForOthers => !Protocol.IsPrimary && !Replica.Clock.IsEmpty;

    /// <summary>The ring or the reachable nodes have changed.</summary>
    public void ForgetCandidates() => _regions = null;

    /// <summary>The index of the next of the <see cref="Regions"/> that has a reachable primary; -1 if there is none.</summary>
    public int RegionAfter(int region) =>
        region < Regions.Length ? Array.FindIndex(Regions, region + 1, nodes => nodes.FirstReachablePrimary is not null) : -1;

    /// <summary>The copies that a write needs in the other regions; null if it does not wait for them.</summary>
    public RegionCopies[]? OtherRegions(WriteQuorum quorum)
    {
        if (!quorum.InAllRegions) return null;
        var regions = new RegionCopies[Regions.Length - 1];
        for (var i = 0; i < regions.Length; i++) regions[i] = new RegionCopies(Regions[i + 1], quorum);
        return regions;
    }

    private Candidates FindCandidates(ImmutableArray<NodeName> members) =>
        Candidates.Of(_shard.Self, members, Address.N, members.Except([_shard.Self, .. _shard.Reachable]).ToHashSet());

    long IReplicaHost.RefusedUpTo => _shard.RefusedUpTo;
    TimeSpan IReplicaHost.RetryWindow => _shard.View.RetryWindow;
    long IReplicaHost.OldestRunningId =>
        Math.Min(_requests.OldestId, Protocol.IsPrimary ? _shard.Rules.Deciding.SettlesUpTo(Replica.Ballots) : long.MaxValue);
    bool IReplicaHost.SendsEarly => _shard.Options.SendEarly;
    IEnumerable<NodeName> IReplicaHost.FindDeparted() => _shard.FindDeparted();
    bool IReplicaHost.IsLongAway(NodeName node) => _shard.IsLongAway(node);
    bool IReplicaHost.Can(NodeName peer, Capability capability) => _shard.View.Can(peer, capability);
    bool IReplicaHost.RefusesHints() => _hintRoom.Refuses(this);
    bool IReplicaHost.MayRequest(NodeName peer, bool isTransfer) => _pacing.MayRequest(this, peer, isTransfer);
    void IReplicaHost.Send(NodeName to, PeerMessage message) => _shard.Effects.Send(to, Address, message);
    void IReplicaHost.Persist(Batch batch) => _shard.Effects.Persist(Address, batch);
    void IReplicaHost.Report(ReplicaEffect effect) => _shard.Enqueue(Address, effect);
    void IReplicaHost.AtEndOfTurn(ITurnEnd part) => _shard.AtEndOfTurn.Enqueue(part);
}

/// <summary>What the disk records about a replica's syncs.</summary>
/// <param name="Version">The ring for which it had synced; -1 for none.</param>
/// <param name="IsUpToDate">Whether it had become an up-to-date replica in that ring.</param>
/// <param name="IsRingConfirmed">Whether it had become a ring-confirmed primary.</param>
public readonly record struct SyncedRing(long Version, bool IsUpToDate, bool IsRingConfirmed)
{
    /// <summary>The replica has never synced.</summary>
    public static readonly SyncedRing None = new(-1, false, false);
}
