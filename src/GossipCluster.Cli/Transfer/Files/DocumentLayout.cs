namespace GossipCluster.Cli.Transfer.Files;

/// <summary>How the rows or objects of an ordinary file become documents.</summary>
/// <param name="Key">The column or member that has the key. In JSON, it can be a pointer such as <c>/_id/$oid</c>.</param>
internal sealed record DocumentLayout(string Key)
{
    public const string Datatype = "document";

    /// <summary>For a file that does not have the form of an export.</summary>
    public const string Advice = "To import each row or object as a document, name the column or member that has its key: --key NAME";

    /// <summary>The columns whose cells are taken as they are.</summary>
    public IReadOnlyList<string> TextColumns { get; init; } = [];

    /// <summary>A point or a comma; null to accept only numbers that have one meaning.</summary>
    public char? DecimalMark { get; init; }

    /// <summary>A warning if a name begins with a capital letter; otherwise null.</summary>
    public static string? NoteOnCapitals(IEnumerable<string> names)
    {
        if (names.FirstOrDefault(name => name is [var first, ..] && char.IsUpper(first)) is not { } capitalized) return null;
        return $"Names keep their case, as in {FileKey.Quote(capitalized)}. Indexes and increments need the exact name, "
            + "and the .NET client uses camel case by default.";
    }
}
