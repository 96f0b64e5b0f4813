using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Data.Types;

/// <summary>What a replica must know, besides the operation and the state, to stage a write.</summary>
/// <param name="Now">The time of the coordinator's clock. Only used as the timestamp of registers, and to decide what has expired.</param>
/// <param name="Observed">The clock in the client's context token. Null if the client sent none; the operation then applies to the state of this replica.</param>
/// <param name="MayRemove">False on a fallback and on a primary before its first sync, which then refuse removes, deletes and disables.</param>
/// <param name="AcceptsUnseen">True to apply a remove although this replica has not seen all of <paramref name="Observed"/>. Otherwise it is refused.</param>
/// <param name="Id">The id with which the client may repeat the write; null if it has none.</param>
/// <param name="TimeToLive">How long the key exists; null if neither the write nor its bucket type says.</param>
public readonly record struct WriteContext(DateTimeOffset Now, DotSet? Observed = null, bool MayRemove = true, WriteId? Id = null, bool AcceptsUnseen = false, TimeToLive? TimeToLive = null)
{
    /// <summary>For limits: the terms on which this replica may use rights; null if it may not.</summary>
    internal Tenure? Tenure { get; init; }

    /// <summary>This node refuses writes with ids up to this time, so other nodes may have settled them.</summary>
    internal long RefusedUpTo { get; init; }

    /// <summary>True if the write is acknowledged only when more nodes than a majority of one region have it.</summary>
    public bool NeedsMoreThanMajority { get; init; }

    /// <summary>True if the write depends on the value of its key, as the taking of a lock does.</summary>
    public bool HasCondition { get; init; }

    /// <summary>True if the operation has passed <see cref="OperationValidator"/> on this node.</summary>
    internal bool IsValidated { get; init; }

    /// <summary>Only for the simulator's mutants: changes the dots that the cover of the write names.</summary>
    internal Func<DotSet, DotSet>? BreakCover { get; init; }

    /// <summary>Only for tests of stored data: stages an increment as a share without a chain, as 0.3 did.</summary>
    public Action<OperationStager, double>? StageOldShare { get; init; }

    /// <summary>True if a key or field shall exist only while it has content, as in Redis.</summary>
    public bool OmitsPresence { get; init; }

    /// <summary>True for a key of an atomic bucket, which has no concurrent writes.</summary>
    public bool IsAtomic { get; init; }
}
