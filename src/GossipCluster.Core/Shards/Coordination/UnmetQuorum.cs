namespace GossipCluster.Core.Shards.Coordination;

/// <summary>The part of a quorum that is not met.</summary>
public enum UnmetQuorum
{
    /// <summary>Copies of a write.</summary>
    W,

    /// <summary>Durable copies of a write.</summary>
    Dw,

    /// <summary>Primaries that hold a write.</summary>
    Pw,

    /// <summary>Distinct nodes that hold a write.</summary>
    NodeConfirms,

    /// <summary>Replicas that answer a read.</summary>
    R,

    /// <summary>Primaries that answer a read.</summary>
    Pr,

    /// <summary>A replica that covers the client's context token.</summary>
    Token,

    /// <summary>Copies of a write, because disks accept no writes.</summary>
    Disk,

    /// <summary>Primaries in another region that hold a write.</summary>
    Region,
}

/// <summary>The error texts for clients, without the final newline.</summary>
internal static class UnmetQuorumSentences
{
    public const string TimedOut = "request timed out";

    public static string Of(UnmetQuorum unmet, int got, int wanted) => unmet switch
    {
        UnmetQuorum.W => "Too many write failures to satisfy W/DW",
        UnmetQuorum.Disk => "Too many write failures to satisfy W/DW: a disk accepts no writes",
        UnmetQuorum.Dw => $"DW-value unsatisfied: {got}/{wanted}",
        UnmetQuorum.Pw => $"PW-value unsatisfied: {got}/{wanted}",
        UnmetQuorum.NodeConfirms => $"node_confirms-value unsatisfied: {got}/{wanted}",
        UnmetQuorum.Region => $"Too few primaries in another region are available: {got}/{wanted}",
        UnmetQuorum.R => $"R-value unsatisfied: {got}/{wanted}",
        UnmetQuorum.Pr => $"PR-value unsatisfied: {got}/{wanted}",
        _ => "No reachable replica has all changes that the context covers; retry when more nodes are reachable",
    };
}
