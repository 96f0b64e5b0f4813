namespace GossipCluster.Client;

/// <summary>Options of a migration.</summary>
public sealed record MigrationOptions
{
    internal static readonly MigrationOptions None = new();

    /// <summary>Migrates only the keys that begin with this text. Set it if the bucket also has documents of other classes.</summary>
    /// <value>
    /// Default: the <see cref="KeyPrefixAttribute"/> of the class. Without one, all keys, but a document fails if it shares no member with
    /// the class, apart from an id and the version.
    /// </value>
    public string? KeyPrefix { get; init; }

    /// <summary>Gets a report when the keys are listed, and one after each key.</summary>
    public IProgress<MigrationProgress>? Progress { get; init; }

    /// <summary>How many documents are read or written at once.</summary>
    /// <value>1 or more. Default: 8, which leaves room for the application's requests.</value>
    public int ConcurrencyMax { get; init; } = 8;
}
