using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Feeds;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards;

/// <summary>One replica of a shard, and what the parts of the shard record about it.</summary>
public sealed class HostedReplica
{
    internal HostedReplica(ReplicaAddress address, ReplicaProtocol protocol) => (Address, Protocol) = (address, protocol);

    /// <summary>The replica's address.</summary>
    public ReplicaAddress Address { get; }

    /// <summary>The replica's protocol with its peers.</summary>
    public ReplicaProtocol Protocol { get; }

    /// <summary>The replica's data.</summary>
    public Replica Replica => Protocol.Replica;

    /// <summary>
    /// True if this node was a primary and still holds the data from that time. The data is handed off as a whole and does not count as
    /// hints.
    /// </summary>
    public bool WasPrimary => !Protocol.IsPrimary && SyncedOnDisk != SyncedRing.None;

    /// <summary>
    /// Nodes that can take part in an operation now; null after a change of ring or reachability, until they are needed again.
    /// </summary>
    internal Candidates? Candidates { get; set; }

    /// <summary>The ring for which the disk records the replica as synced.</summary>
    internal SyncedRing SyncedOnDisk { get; set; } = SyncedRing.None;

    /// <summary>The sync with each peer.</summary>
    internal Dictionary<NodeName, PeerSync> Peers { get; } = [];

    /// <summary>Since when the replica has held hints; null if it has none.</summary>
    internal TimeSpan? HintsSince { get; set; }

    /// <summary>The handoff after a change of the ring; null if none is in progress.</summary>
    internal HandoffAttempt? Handoff { get; set; }

    /// <summary>The clock at the last check. While it changes, acknowledgements are still in transit.</summary>
    internal DotSet? ClockSeen { get; set; }

    /// <summary>When a compaction of retired ids was last tried.</summary>
    internal TimeSpan CompactionTriedAt { get; set; }

    /// <summary>When it was last tried to find out which writes with ids are settled.</summary>
    internal TimeSpan SettlingTriedAt { get; set; }

    /// <summary>The snapshot that is being written; null if there is none.</summary>
    internal RunningSnapshot? Snapshot { get; set; }

    /// <summary>Changes for readers of the feed; null if there are no readers.</summary>
    internal FeedSource? Feed { get; set; }

    /// <summary>The replica's audit; null before the first one.</summary>
    internal ReplicaAudit? Audit { get; set; }

    /// <summary>Returns the sync with a peer.</summary>
    internal PeerSync PeerOf(NodeName peer)
    {
        if (!Peers.TryGetValue(peer, out var sync)) Peers[peer] = sync = new PeerSync();
        return sync;
    }

    /// <summary>True if the replica holds data, durable or still being written.</summary>
    internal bool HoldsData => !Replica.Clock.IsEmpty || Replica.HasPending || Protocol.Commit.IsPaused;

    /// <summary>True if the replica keeps writes for unreachable primaries, or data from when it was a primary.</summary>
    internal bool HoldsForOthers => !Protocol.IsPrimary && !Replica.Clock.IsEmpty;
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
