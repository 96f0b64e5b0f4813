using System.Globalization;
using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Cluster.Membership;

/// <summary>A condition that must hold before the cluster removes a dead member.</summary>
public enum RemovalGuard
{
    /// <summary>This node reaches a majority of its region's members.</summary>
    Minority,

    /// <summary>The region keeps as many members as a key has copies.</summary>
    TooFewMembers,

    /// <summary>Another member of the same zone is reachable.</summary>
    WholeZone,

    /// <summary>Each partition of the dead member has a reachable majority of its primaries.</summary>
    PartitionMajority,

    /// <summary>Every reachable member of the region reports that it misses the member too.</summary>
    Unconfirmed,

    /// <summary>Those members see the same ring, and have finished its handoff.</summary>
    Handoff,

    /// <summary>No vote for the removal of another member is open.</summary>
    OtherRemoval,

    /// <summary>The members that get its data have enough memory for it.</summary>
    Memory,
}

/// <summary>A guard that holds a removal back.</summary>
/// <param name="Guard">The guard.</param>
/// <param name="Reason">Why it does not hold, as the end of a sentence.</param>
public sealed record RemovalHold(RemovalGuard Guard, string Reason);

/// <summary>What a node intends to do about an unreachable member.</summary>
/// <param name="Node">The member.</param>
/// <param name="DueIn">The time until this node votes for its removal; zero if that time has come.</param>
/// <param name="Hold">Null if no guard holds the removal back.</param>
public sealed record RemovalPlan(NodeName Node, TimeSpan DueIn, RemovalHold? Hold)
{
    /// <summary>The plan for operators.</summary>
    public string Sentence =>
        Hold is not null ? $"The cluster does not remove {Node} by itself, because {Hold.Reason}."
        : DueIn > TimeSpan.Zero ? $"The cluster removes {Node} from the ring in {TextOf(DueIn)}, unless it returns."
        : $"The cluster removes {Node} from the ring as soon as a majority of the members has voted for it.";

    private static string TextOf(TimeSpan time) => time < TimeSpan.FromMinutes(2)
        ? string.Create(CultureInfo.InvariantCulture, $"{Math.Ceiling(time.TotalSeconds)} s")
        : string.Create(CultureInfo.InvariantCulture, $"{Math.Ceiling(time.TotalMinutes)} minutes");
}
