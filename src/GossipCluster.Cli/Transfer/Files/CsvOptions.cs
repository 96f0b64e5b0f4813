namespace GossipCluster.Cli.Transfer.Files;

/// <summary>What the user has said about the form of a table.</summary>
internal sealed record CsvOptions
{
    /// <summary>Null to detect it.</summary>
    public CsvQuoting? Quoting { get; init; }

    /// <summary>The names of the columns of a file without a header; null if it has one.</summary>
    public IReadOnlyList<string>? Columns { get; init; }
}
