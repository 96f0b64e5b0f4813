using System.Collections.Immutable;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards.Hosting;

/// <summary>What a shard tells the actors of anti-entropy. They answer with a <see cref="RepairOrder"/>.</summary>
/// <remarks>Reports are repeated and complete in themselves, so that either side can restart alone.</remarks>
/// <param name="Shard">The index of the shard.</param>
internal abstract record RepairReport(int Shard);

/// <summary>The ring or the reachable nodes have changed, or a sync was requested. The schedule must plan at once.</summary>
internal sealed record SyncsChanged(int Shard) : RepairReport(Shard);

/// <summary>The answer to <see cref="RepairOrder.Survey"/>: the replicas of which this node is a primary.</summary>
internal sealed record SyncSurvey(int Shard, ImmutableArray<ReplicaSurvey> Replicas) : RepairReport(Shard);

/// <summary>A sync has ended, or could not start.</summary>
internal sealed record SyncEnded(int Shard, ReplicaAddress Replica, NodeName Peer) : RepairReport(Shard);

/// <summary>What repairs and clients have done since the last such report.</summary>
/// <param name="Shard">The index of the shard.</param>
/// <param name="BytesPerSecond">The rate that the shard applies.</param>
/// <param name="IsRepairing">True if repairs have used the rate, or wait for it.</param>
/// <param name="Requests">How many clients were answered.</param>
/// <param name="Latency">How long they have waited in total.</param>
internal sealed record RepairUse(int Shard, long BytesPerSecond, bool IsRepairing, long Requests, TimeSpan Latency) : RepairReport(Shard);

/// <summary>All hints in a shard that a primary is not known to have.</summary>
internal sealed record HintReport(int Shard, bool IsPaused, ImmutableArray<HeldHints> Hints) : RepairReport(Shard);

/// <summary>The hints of one replica for one of its primaries.</summary>
/// <param name="Replica">The replica.</param>
/// <param name="Target">The primary.</param>
/// <param name="IsReachable">Whether this node reaches the primary.</param>
/// <param name="Waiting">How many of the replica's changes the primary is not known to have.</param>
/// <param name="Delivered">How many it is known to have.</param>
internal readonly record struct HeldHints(ReplicaAddress Replica, NodeName Target, bool IsReachable, long Waiting, long Delivered);

/// <summary>A primary, and its peers.</summary>
internal sealed record ReplicaSurvey(ReplicaAddress Address, long RingVersion, DotSet Clock, ImmutableArray<PeerSurvey> Peers)
{
    /// <inheritdoc cref="ReplicaRole.HasSynced"/>
    public bool HasSynced { get; init; }

    /// <inheritdoc cref="ReplicaRole.IsNew"/>
    public bool IsNew { get; init; }

    /// <inheritdoc cref="ReplicaRole.WasAlone"/>
    public bool WasAlone { get; init; }

    /// <summary>True for the first reachable primary of this node's region.</summary>
    public bool IsGateway { get; init; }
}

/// <summary>What a primary knows about a node with which it syncs.</summary>
internal readonly record struct PeerSurvey(NodeName Node)
{
    public bool IsReachable { get; init; }

    /// <summary>False for a member that only a new primary asks.</summary>
    public bool IsPrimary { get; init; }

    /// <summary>True for a member of this node's region.</summary>
    public bool IsLocal { get; init; }

    /// <summary>True if the last clock that the peer has reported equals the replica's.</summary>
    public bool SeemsEqual { get; init; }

    /// <summary>True until the first comparison after this node's start, or after the peer's return.</summary>
    public bool IsUntried { get; init; }

    /// <summary>True if a comparison has completed since then.</summary>
    public bool IsCaughtUp { get; init; }

    /// <summary>True if an operator or an export waits for a sync.</summary>
    public bool IsRequested { get; init; }

    public bool IsRunning { get; init; }
}
