namespace GossipCluster.Client;

/// <summary>The progress of one call of a migration.</summary>
public sealed record MigrationProgress
{
    /// <summary>The number of keys when the call began.</summary>
    public int Total { get; init; }

    /// <summary>The documents whose migration was acknowledged.</summary>
    public int Migrated { get; init; }

    /// <summary>The documents that had the new version already, belong to another subclass, or were deleted meanwhile.</summary>
    public int Skipped { get; init; }

    /// <summary>The documents that could not be migrated, and are unchanged.</summary>
    public int Failed { get; init; }
}
