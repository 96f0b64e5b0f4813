namespace GossipCluster.Redis.Atomic;

/// <summary>The rules of repeated and waiting commands that the simulator breaks, to show that its checks need them.</summary>
internal sealed record SessionRules
{
    public static readonly SessionRules Standard = new();

    /// <summary>A repeated request leaves a receipt even without a change, because its first attempt may still arrive.</summary>
    public bool FencesEarlierAttempts { get; init; } = true;

    /// <summary>No element is moved for a waiting client whose node the proposer cannot reach.</summary>
    public bool SkipsMovesOfAbsentNodes { get; init; } = true;
}
