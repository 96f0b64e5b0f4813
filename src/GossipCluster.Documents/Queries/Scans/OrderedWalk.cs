using GossipCluster.Documents.Indexes;

namespace GossipCluster.Documents.Queries.Scans;

/// <summary>Reads an index that begins with the order of a scan, so that the scan can end as soon as its page is full.</summary>
/// <param name="source">The index.</param>
/// <param name="order">The path of the scan.</param>
internal sealed class OrderedWalk(SearchedIndex source, IndexPath order)
{
    private readonly bool _isExact = source.Index.Shape.Parts.Count == order.Shape.Parts.Count || !source.Index.Rules.ReadsAllTies;

    public SearchedIndex Source => source;

    public IndexPath Path { get; } = new(source.Index.Shape, lists: [], range: null)
    {
        IsDescending = order.IsDescending,
        Defaults = order.Defaults,
    };

    public static bool Fits(IndexShape index, IndexShape order) => order.Parts.Count == 0
        ? index.Parts.Count == 0
        : index.Parts.Count >= order.Parts.Count && order.Parts.Zip(index.Parts).All(AreSame);

    /// <summary>The runs without the entries that certainly lie before a position of the scan.</summary>
    public IEnumerable<IndexRun> RunsFrom(byte[]? after)
    {
        if (after is null) return Path.Runs;

        var start = SharedPartOf(after);
        (byte[] Low, byte[] High) rest = Path.IsDescending ? ([], [.. start, byte.MaxValue]) : (start, [byte.MaxValue]);
        return Path.Runs.Select(run => run with { Positions = run.Positions.Within(rest.Low, rest.High) });
    }

    /// <summary>True if an entry, and each later one, certainly follows a position of the scan.</summary>
    public bool IsBeyond(byte[] ofEntry, byte[] ofScan) => Path.Order.Compare(SharedPartOf(ofEntry), SharedPartOf(ofScan)) > 0;

    private static bool AreSame((IndexPart Wanted, IndexPart Indexed) pair) =>
        pair.Wanted.IsDescending == pair.Indexed.IsDescending && pair.Wanted.Operand.IsSameAs(pair.Indexed.Operand);

    /// <summary>The start of a position that means the same in both.</summary>
    private byte[] SharedPartOf(byte[] position) =>
        _isExact ? position : position[..^order.Shape.Skip(position, order.Shape.Parts.Count).Length];
}
