namespace GossipCluster.Core.Shards.Invariants;

/// <summary>
/// What must always be true for running replicas, as far as it can be checked while they run. See the rules of the kernel in
/// docs/architecture.md.
/// </summary>
public enum KernelRule
{
    /// <summary>Every live item has its own dot: rule 1 (own dots).</summary>
    OneItemADot = 1,

    /// <summary>The clock contains the dot of every live item and of every write in the log.</summary>
    ClockHasAll,

    /// <summary>Nothing that a known write has superseded is live, so removed items do not return.</summary>
    SupersededIsGone,

    /// <summary>The items have not changed since they were written.</summary>
    ItemsAsWritten,

    /// <summary>Replicas with equal clocks have equal items.</summary>
    EqualClocksEqualItems,

    /// <summary>
    /// No other node has a write of this node that is not on this node's disk, so no dot is used twice: rule 5 (durable before sent).
    /// </summary>
    DurableBeforeSent,

    /// <summary>A primary has everything that it is known to have. Others may have deleted their copies because of that.</summary>
    CountedIsThere,

    /// <summary>For every dot of the clock, the log has the write or records that it does not.</summary>
    LogIsWhole,

    /// <summary>The invariants that proposers, acceptors and reconfigurations state hold. Otherwise the replica stops voting.</summary>
    VotesAreSound,
}
