namespace GossipCluster.Core.Cluster.Detection;

/// <summary>The rules of failure detection that the simulator breaks, to show that its checks need them.</summary>
internal sealed record DetectorRules
{
    public static readonly DetectorRules Standard = new();

    /// <summary>A member is suspected only if other members cannot reach it either.</summary>
    public bool AsksHelpers { get; init; } = true;

    /// <summary>A member that learns of a suspicion says that it is alive.</summary>
    public bool Refutes { get; init; } = true;

    /// <summary>All members learn of a suspicion.</summary>
    public bool SpreadsSuspicions { get; init; } = true;

    /// <summary>A node that loses most of its links probes all members.</summary>
    public bool Sweeps { get; init; } = true;

    /// <summary>If an unreachable member answers, others are probed at once.</summary>
    public bool Hurries { get; init; } = true;

    /// <summary>A node that seems to be slow itself waits longer for its peers, and probes less.</summary>
    public bool KnowsOwnHealth { get; init; } = true;
}
