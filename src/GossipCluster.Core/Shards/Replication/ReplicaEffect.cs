using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Redis;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Core.Shards.Replication;

/// <summary>An effect of <see cref="ReplicaProtocol"/>. A closed set.</summary>
public abstract record ReplicaEffect
{
    private ReplicaEffect()
    {
    }

    /// <summary>Send a message to the replica of the same partition on another node.</summary>
    public sealed record Send(NodeName To, PeerMessage Message) : ReplicaEffect;

    /// <summary>Make the batch durable, then call <see cref="ReplicaProtocol.Durable"/>.</summary>
    public sealed record Persist(Batch Batch) : ReplicaEffect;

    /// <summary>Run the slices of <see cref="Replica.Staging"/>, then call <see cref="GroupCommit.Persist"/>. Other inputs may come in between.</summary>
    public sealed record RunSlices : ReplicaEffect;

    /// <summary>A local write was refused and changed nothing.</summary>
    /// <param name="Op">The write.</param>
    /// <param name="Error">The reason.</param>
    /// <param name="Missing">With <see cref="OperationProblem.ContextNotSeen"/>: the changes that must be fetched first.</param>
    public sealed record Refused(ulong Op, OperationError Error, DotSet? Missing) : ReplicaEffect;

    /// <summary>A local write is durable here.</summary>
    /// <param name="Op">The write.</param>
    /// <param name="Delta">The delta to replicate; null if the requested state already existed. That state is then replicated instead: see
    /// <see cref="ReplicaProtocol.ReplicateTo(NodeName, ulong, Core.Data.Items.Key, bool, List{ReplicaEffect})"/>.</param>
    /// <param name="Replies">See <see cref="StageResult.Replies"/>.</param>
    public sealed record Committed(ulong Op, Delta? Delta, IReadOnlyList<RedisReply>? Replies = null) : ReplicaEffect;

    /// <summary>The write is durable on a peer.</summary>
    /// <param name="Op">The write.</param>
    /// <param name="Peer">The peer.</param>
    /// <param name="Counts">See <see cref="PeerMessage.Replicated"/>.</param>
    /// <param name="Stamp">The peer's state.</param>
    public sealed record Acknowledged(ulong Op, NodeName Peer, bool Counts, Stamp Stamp) : ReplicaEffect;

    /// <summary>
    /// A sync with a peer is complete, and everything that the peer had is durable here. Writes that wait for a context can continue.
    /// </summary>
    /// <param name="Peer">The peer.</param>
    /// <param name="Request">The number of the last answered request: the value of <see cref="PairwiseSync.RequestsSoFar"/> when it was
    /// sent.</param>
    public sealed record Synced(NodeName Peer, long Request) : ReplicaEffect;

    /// <summary>A repair that an audit requested is durable, or was cancelled.</summary>
    /// <param name="Op">The repair.</param>
    /// <param name="Result">Its result.</param>
    public sealed record Repaired(ulong Op, RepairResult Result) : ReplicaEffect;
}
