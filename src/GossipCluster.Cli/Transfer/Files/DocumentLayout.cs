using GossipCluster.Cli.DataTypes;

namespace GossipCluster.Cli.Transfer.Files;

/// <summary>How the rows or objects of an ordinary file become documents.</summary>
/// <param name="Key">The columns or members that have the key, as a <see cref="NameList"/>; null to generate keys.</param>
internal sealed record DocumentLayout(string? Key)
{
    public const string Datatype = "document";

    /// <summary>For a file that does not have the form of an export.</summary>
    public const string Advice =
        "To import each row or object as a document, name the column or member that has its key with --key NAME, or add --generate-keys.";

    /// <summary>For a file in which several documents have the same key.</summary>
    public const string DuplicateAdvice =
        "If these are different documents, combine columns as in --key order,line or use --generate-keys.";

    /// <summary>The columns whose cells are taken as they are, as a <see cref="NameList"/>.</summary>
    public string TextColumns { get; init; } = string.Empty;

    /// <summary>The only text that means a missing value; null to guess.</summary>
    public string? NullText { get; init; }

    /// <summary>True if the wrappers of <see cref="ExtendedJson"/> stay in the documents.</summary>
    public bool KeepsWrappers { get; init; }

    /// <summary>True for a key such as <c>/_id/$oid</c>. It shows that the application expects the wrappers.</summary>
    public bool KeyLeadsIntoWrapper => Key is not null && Key.Split(',', StringSplitOptions.TrimEntries).Any(ExtendedJson.LeadsIntoWrapper);

    /// <summary>A point or a comma; null to accept only numbers that have one meaning.</summary>
    public char? DecimalMark { get; init; }

    /// <summary>A warning if a name begins with a capital letter; otherwise null.</summary>
    public static string? NoteOnCapitals(IEnumerable<string> names)
    {
        if (names.FirstOrDefault(name => name is [var first, ..] && char.IsUpper(first)) is not { } capitalized) return null;
        return $"Names keep their case, as in {Excerpt.Quote(capitalized)}. Indexes need the exact name, "
            + "and the .NET client uses camel case by default.";
    }
}
