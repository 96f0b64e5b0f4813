using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Shards.Rounds;

/// <summary>How many peers must answer in a <see cref="Round"/>, how often they are asked, and for how long.</summary>
internal readonly record struct RoundTerms
{
    /// <summary>How many answers must count; null if every peer must answer.</summary>
    public int? Needed { get; init; }

    /// <summary>Until then, only the <see cref="Needed"/> number of peers is asked, in their order. Zero asks all at once.</summary>
    public TimeSpan HedgeAfter { get; init; }

    /// <summary>When to ask again; null to ask once.</summary>
    public TimeSpan? ResendAfter { get; init; }

    /// <summary>True if the pauses between the questions grow with the age of the round.</summary>
    public bool BacksOff { get; init; }

    /// <summary>If set, a peer for which it is false is not asked again this time.</summary>
    public Func<NodeName, bool>? MayRepeat { get; init; }

    /// <summary>After this time, the round is overdue; null for never.</summary>
    public TimeSpan? Patience { get; init; }

    /// <summary>True if an unreachable peer must still answer. Otherwise the round leaves it out while it is unreachable.</summary>
    public bool WaitsForUnreachable { get; init; }

    /// <summary>If set, an answer counts only when this replica has the changes in its clock. The round fetches them.</summary>
    public IRoundReplica? FetchesInto { get; init; }

    /// <summary>True to fetch as soon as an answer arrives. Otherwise the changes get the time until the next question to arrive.</summary>
    public bool FetchesAtOnce { get; init; }
}

/// <summary>The node on which a <see cref="Round"/> runs.</summary>
internal interface IRoundHost
{
    /// <summary>The monotonic time of the current input.</summary>
    TimeSpan Now { get; }

    /// <summary>True for this node, and for those that its links reach.</summary>
    bool Reaches(NodeName node);
}

/// <summary>The replica into which a <see cref="Round"/> fetches what its peers report.</summary>
internal interface IRoundReplica
{
    bool HasAll(DotSet clock);

    /// <summary>Starts a sync that a client waits for.</summary>
    void Pull(NodeName peer);
}
