using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Shards.Invariants;

/// <summary>A violation of a rule.</summary>
/// <param name="Rule">The rule.</param>
/// <param name="Dots">Some or all of the changes that show the violation. May be empty.</param>
public sealed record Violation(KernelRule Rule, DotSet Dots)
{
    /// <summary>The key whose items show the violation; null if it concerns the whole replica.</summary>
    public Key? Key { get; init; }

    /// <summary>The node whose report shows the violation; null if the replica itself does.</summary>
    public NodeName? Peer { get; init; }

    /// <summary>For <see cref="KernelRule.VotesAreSound"/>: what should have been true. Otherwise null.</summary>
    public string? Invariant { get; init; }
}
