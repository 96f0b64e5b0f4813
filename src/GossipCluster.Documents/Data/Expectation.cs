namespace GossipCluster.Documents.Data;

/// <summary>A condition on a member, which must hold before an edit.</summary>
/// <param name="Path">The names, indexes and <see cref="ElementSelector.ToToken">selectors</see> that lead to the member.</param>
/// <param name="Json">Its value or hash; empty if it must be missing. Values are compared, so 1.0 equals 1.</param>
public sealed record Expectation(IReadOnlyList<ReadOnlyMemory<byte>> Path, ReadOnlyMemory<byte> Json)
{
    /// <summary>The size of a hash.</summary>
    public const int HashBytes = 16;

    /// <summary>The kind of comparison.</summary>
    public ExpectationKind Kind { get; init; }

    internal bool HasSelector => Path.Any(token => ElementSelector.Of(token) is not null);
}

/// <summary>The kinds of comparison of an <see cref="Expectation"/>.</summary>
public enum ExpectationKind : byte
{
    /// <summary>The value, or that there is none.</summary>
    Value,

    /// <summary>Only that the member exists.</summary>
    Presence,

    /// <summary>The first bytes of the SHA-256 of the text that a read returns.</summary>
    Hash,
}
