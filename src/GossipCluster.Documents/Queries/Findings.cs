using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Wire;
using GossipCluster.Documents.Indexes;
using static GossipCluster.Core.Wire.Forms;

namespace GossipCluster.Documents.Queries;

/// <summary>How a search has ended.</summary>
internal enum SearchOutcome
{
    Found,

    /// <summary>A replica lacks the built index, or changes that it had before.</summary>
    NotReady,

    /// <summary>The documents with too many values for the index are too large to read.</summary>
    TooManyLongArrays,

    /// <summary>The summed member of the only row is no number.</summary>
    NotANumber,

    /// <summary>The only row is too large for so many tests.</summary>
    TooManyTests,

    /// <summary>The heap has no room for the value of a match. A node of 0.6 cannot read this outcome.</summary>
    NoMemory,

    /// <summary>A scan would read more documents than it may.</summary>
    OverBudget,

    /// <summary>The groups of a scan are too many, or their values too large.</summary>
    TooManyGroups,
}

/// <summary>A match. Its JSON is empty if the query wants only keys.</summary>
internal readonly record struct FoundRow(byte[] Position, Key Key, ReadOnlyMemory<byte> Json)
{
    /// <summary>The size of its value. If the JSON is empty all the same, the value was too large to be sent in vain.</summary>
    public int Bytes { get; init; } = Json.Length;
}

/// <summary>How many entries of indexes and how many values a query has read.</summary>
public readonly record struct QueryCost(long Entries, long Reads)
{
    internal QueryCost Plus(QueryCost other) => new(Entries + other.Entries, Reads + other.Reads);
}

/// <summary>The result of a <see cref="SearchTask"/>.</summary>
/// <param name="Outcome">How it has ended.</param>
/// <param name="Rows">The matches in order; none for a total.</param>
/// <param name="Reached">The position up to which it has searched; null if nothing follows.</param>
/// <param name="Total">The total of the matches, if the plan has one.</param>
/// <param name="Cost">What it has read.</param>
internal sealed record Findings(
    SearchOutcome Outcome, IReadOnlyList<FoundRow> Rows, byte[]? Reached = null, Total Total = default, QueryCost Cost = default)
    : OperationResult
{
    private static readonly Form<FoundRow> Row = Fields(
        IndexPosition.Form, Key.Form, Bytes(int.MaxValue), Number(0, int.MaxValue, "a size"),
        (position, key, json, bytes) => new FoundRow(position, key, json) { Bytes = bytes },
        row => (row.Position, row.Key, row.Json, row.Bytes));

    public static readonly Form<Findings> Form = Fields(
        Number(0, (int)SearchOutcome.TooManyGroups, "the outcome of a search"), ListOf(Row, SearchTask.ScannedKeysMax),
        Optional(IndexPosition.Form), Total.Form, Long, Long,
        (outcome, rows, reached, total, entries, reads) => new Findings((SearchOutcome)outcome, rows, reached, total, new(entries, reads)),
        found => ((int)found.Outcome, found.Rows, found.Reached, found.Total, found.Cost.Entries, found.Cost.Reads));

    /// <summary>The totals of a scan by their values. Only <see cref="Shards.ScanReply"/> carries them.</summary>
    public IReadOnlyList<KeyValuePair<byte[], Total>> Groups { get; init; } = [];

    public static Findings NotReady { get; } = new(SearchOutcome.NotReady, []);

    public override long Size => Rows.Sum(row => (long)row.Position.Length + row.Key.Flat.Length + row.Json.Length);

    public override bool HasData => true;

    public override void Write(WireWriter writer) => Form.Write(writer, this);
}
