namespace GossipCluster.Core.Shards.Coordination;

/// <summary>The options of one write's coordination, apart from its quorum.</summary>
public readonly record struct WriteOptions
{
    private static readonly TimeSpan PatienceMax = TimeSpan.FromSeconds(1);

    /// <summary>How long a node may take to answer before the next one is asked as well.</summary>
    /// <value>
    /// Above zero. From <see cref="LatencyEstimate.HedgeDelay"/>: 50 ms or the measured p99, whichever is greater. Doubles with each
    /// further late node in the same slot, so that a long wait involves a few nodes, not all.
    /// </value>
    public required TimeSpan HedgeDelay { get; init; }

    /// <summary>How long the client waits. After that the answer is <see cref="WriteOutcome.TimedOut"/>.</summary>
    /// <value>Above zero. For "no timeout", pass the longest time for which a request may be kept.</value>
    public required TimeSpan RequestTimeout { get; init; }

    /// <summary>How long to wait for reachable but silent primaries before copies on fallbacks can replace theirs.</summary>
    /// <value>
    /// One second, or half of <see cref="RequestTimeout"/> if that is less. Fallbacks get their copies earlier, after <see
    /// cref="HedgeDelay"/>; this only determines when those copies are sufficient. The value is longer than usual delays and shorter than
    /// client timeouts.
    /// </value>
    public TimeSpan Patience => PatienceOf(RequestTimeout);

    /// <summary>The operation depends on the current state (a remove, a delete, a disable), so only a primary may coordinate it.</summary>
    /// <value>Default: false (adds, increments, register writes).</value>
    public bool NeedsState { get; init; }

    /// <summary>
    /// Applying the operation twice has the same effect as once (adding an element, assigning a register, but not an increment). Then
    /// another node replaces a coordinator that is late or unreachable.
    /// </summary>
    /// <value>Default: false, which is always safe: if the coordinator is lost, the client has to retry.</value>
    public bool Repeatable { get; init; }

    /// <summary>The first reachable primary coordinates, even if this node is a primary too.</summary>
    /// <value>Default: false, which saves a round trip.</value>
    public bool PrefersFirstPrimary { get; init; }

    /// <summary>Another node forwarded the operation to this one. It is coordinated here or refused, never forwarded again.</summary>
    /// <value>Default: false. Prevents two nodes with different rings from forwarding an operation to each other.</value>
    public bool Forwarded { get; init; }

    internal static TimeSpan PatienceOf(TimeSpan requestTimeout) => requestTimeout < 2 * PatienceMax ? requestTimeout / 2 : PatienceMax;
}
