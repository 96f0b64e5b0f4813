using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Core.Shards.Replication;

/// <summary>What one part of a shard has done and another part must know. It waits in the shard's queue until the step has ended.</summary>
internal abstract record ShardEffect;

/// <summary>A local write that is not durable yet. For the parameters see <see cref="ReplicaEffect.Committed"/>.</summary>
internal readonly record struct StagedWrite(ulong Op, Delta Delta, OperationResult? Result, bool IsIdDropped);

/// <summary>An effect of <see cref="ReplicaProtocol"/>. A closed set.</summary>
internal abstract record ReplicaEffect : ShardEffect
{
    private ReplicaEffect()
    {
    }

    /// <summary>Call <see cref="GroupCommit.RunSlice"/> until it returns false. Other inputs may come in between.</summary>
    public sealed record RunSlices : ReplicaEffect;

    /// <summary>A local request was refused and changed nothing.</summary>
    public sealed record Refused(ulong Op, OperationError Error) : ReplicaEffect;

    /// <summary>A batch with the changes of these local writes is on its way to the disk.</summary>
    public sealed record Sealed(Batch Batch, List<StagedWrite> Writes) : ReplicaEffect;

    /// <summary>A local write is durable here.</summary>
    /// <param name="Op">The write.</param>
    /// <param name="Delta">The delta to replicate; null if the requested state already existed. That state is replicated then.</param>
    /// <param name="Result">See <see cref="StageResult.Result"/>.</param>
    /// <param name="IsIdDropped">See <see cref="StageResult.IsIdDropped"/>.</param>
    public sealed record Committed(ulong Op, Delta? Delta, OperationResult? Result, bool IsIdDropped = false) : ReplicaEffect;

    /// <summary>Writes are durable on a peer. For <paramref name="Counts"/>, see <see cref="PeerMessage.Replicated"/>.</summary>
    public sealed record Acknowledged(IReadOnlyList<ulong> Ops, NodeName Peer, bool Counts, Stamp Stamp) : ReplicaEffect;

    /// <summary>A sync with a peer is complete, and everything that the peer had is durable here.</summary>
    /// <param name="Peer">The peer.</param>
    /// <param name="Request">The value of <see cref="PairwiseSync.RequestsSoFar"/> when the last answered request was sent.</param>
    public sealed record Synced(NodeName Peer, long Request) : ReplicaEffect;

    /// <summary>A sync has ended, because it needs a full transfer, and another peer sends one or was asked for one.</summary>
    public sealed record SyncPostponed(NodeName Peer) : ReplicaEffect;

    /// <summary>A write on a peer waits until this replica has the peer's changes.</summary>
    public sealed record SyncAwaited(NodeName Peer) : ReplicaEffect;

    /// <summary>A repair that an audit requested is durable, or was cancelled.</summary>
    public sealed record Repaired(ulong Op, RepairResult Result) : ReplicaEffect;
}
