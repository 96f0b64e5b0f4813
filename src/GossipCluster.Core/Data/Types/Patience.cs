namespace GossipCluster.Core.Data.Types;

/// <summary>What the client of an operation is willing to wait for.</summary>
public readonly record struct Patience
{
    /// <summary>How long the answer may wait for a change, if the operation only reads and finds nothing that it wants.</summary>
    public TimeSpan ForChange { get; init; }

    /// <summary>If its own batch has made that change: true to run again, false to answer with what it has found.</summary>
    public bool RunsAgain { get; init; }

    /// <summary>True if its timeout grows while the replica is busy with one long piece of work.</summary>
    public bool OutlastsLongWork { get; init; }
}
