using System.Collections.Immutable;

namespace GossipCluster.Core.Shards.Operations;

/// <summary>The divergence of one replica from the other primaries of its partition.</summary>
/// <param name="N">The n_val of its keys.</param>
/// <param name="Partition">Its partition.</param>
/// <param name="IsPrimary">False for a fallback, whose changes are all hints.</param>
/// <param name="HasSynced">True if it has everything that the partition had when this node became a primary.</param>
public sealed record ReplicaEntropy(int N, int Partition, bool IsPrimary, bool HasSynced)
{
    /// <summary>True if it also has what the other members held then, so that it may answer for the partition alone.</summary>
    public bool IsUpToDate { get; init; }

    /// <summary>True if it can vote on decisions.</summary>
    public bool IsVoter { get; init; }

    /// <summary>The number of keys.</summary>
    public int Keys { get; init; }

    /// <summary>The approximate memory use in bytes.</summary>
    public long Bytes { get; init; }

    /// <summary>The memory of its keys alone, and the part of that which eviction could free.</summary>
    public long KeyBytes { get; init; }

    /// <inheritdoc cref="KeyBytes"/>
    public long EvictableBytes { get; init; }

    /// <summary>The part of <see cref="KeyBytes"/> that can move to the disk.</summary>
    public long WarmBytes { get; init; }

    /// <summary>The size of the values that are on disk instead of in memory.</summary>
    public long ColdBytes { get; init; }

    /// <summary>The memory of what waits for peers or for the disk.</summary>
    public long QueuedBytes { get; init; }

    /// <summary>The number of entries in the delta log, and the size of their deltas in bytes.</summary>
    public int LogEntries { get; init; }

    /// <inheritdoc cref="LogEntries"/>
    public long LogBytes { get; init; }

    /// <summary>An estimate of the memory that notes and ids of writes take. They are freed only if every member answers.</summary>
    public long UnsettledBytes { get; init; }

    /// <summary>The number of changes that it keeps for primaries; 0 in a primary.</summary>
    public long HintDots { get; init; }

    /// <summary>The age of the oldest hint; null if there are none.</summary>
    public TimeSpan? HintAge { get; init; }

    /// <summary>
    /// The node from which a full transfer is arriving, and how many of its keys are durable here; null if there is no transfer.
    /// </summary>
    public string? TransferFrom { get; init; }

    /// <inheritdoc cref="TransferFrom"/>
    public int TransferKeys { get; init; }

    /// <summary>
    /// The time since an audit that this node started has ended; null if none has ended since the node's start. An audit by any replica
    /// covers all replicas of the partition.
    /// </summary>
    public TimeSpan? SinceAudit { get; init; }

    /// <summary>The other primaries.</summary>
    public ImmutableArray<PeerEntropy> Peers { get; init; } = [];
}

/// <summary>What one replica knows about another primary of its partition.</summary>
/// <param name="Node">The primary's node.</param>
/// <param name="IsReachable">Whether this node's link can reach it.</param>
public sealed record PeerEntropy(string Node, bool IsReachable)
{
    /// <summary>
    /// The number of changes here that the peer is not known to have. An upper bound, exact once the peer has reported its clock.
    /// </summary>
    public long DotsLacking { get; init; }

    /// <summary>The number of changes that the peer is known to have and this replica lacks.</summary>
    public long DotsAhead { get; init; }

    /// <summary>The minimum age of the oldest change that the peer lacks; null if it lacks none.</summary>
    public TimeSpan? OldestAge { get; init; }

    /// <summary>The time since the peer last had nothing more to send; null if that has not happened since this node's start.</summary>
    public TimeSpan? SinceSync { get; init; }

    /// <summary>True while a sync is running.</summary>
    public bool IsSyncing { get; init; }
}

/// <summary>The syncs and transfers of one node.</summary>
/// <param name="Running">Syncs that are running.</param>
/// <param name="Due">Syncs that wait for their turn.</param>
/// <param name="HeldBack">Requests that are held back because repairs have reached their rate.</param>
/// <param name="BytesPerSecond">The current rate limit.</param>
/// <param name="Bytes">Bytes received since the start.</param>
/// <param name="Completed">Syncs that ended with nothing left to send, since the start.</param>
/// <param name="Broken">Syncs that ended because the peer stopped answering, since the start.</param>
public sealed record RepairProgress(int Running, int Due, int HeldBack, long BytesPerSecond, long Bytes, long Completed, long Broken)
{
    /// <summary>Adds the values of two shards.</summary>
    public static RepairProgress operator +(RepairProgress a, RepairProgress b) => new(
        a.Running + b.Running, a.Due + b.Due, a.HeldBack + b.HeldBack, a.BytesPerSecond + b.BytesPerSecond, a.Bytes + b.Bytes, a.Completed + b.Completed, a.Broken + b.Broken);
}
