using GossipCluster.Core.Data.Items;

namespace GossipCluster.Documents.Queries.Scans;

/// <summary>A match of a scan, with the items that it had.</summary>
internal sealed record ScannedRow(byte[] Position, Key Key, ItemTree Tree, Moment Source)
{
    public int Bytes => Position.Length + Key.Flat.Length;
}

/// <summary>Keeps the first matches after a cursor, in whichever order they are found. Its memory is bounded by the page.</summary>
internal sealed class FirstRows(SearchTask task)
{
    private const int BytesMax = 2 << 20;

    private readonly IComparer<byte[]> _order = task.Plan.Path.Order;
    private readonly SortedSet<ScannedRow> _rows = new(ByPosition(task.Plan.Path.Order));
    private long _bytes;

    /// <summary>The first position of a match that did not fit; null if all did.</summary>
    public byte[]? Cut { get; private set; }

    public IReadOnlyCollection<ScannedRow> Rows => _rows;

    public bool Takes(byte[] position) =>
        (task.After is null || _order.Compare(position, task.After) > 0) && (Cut is null || _order.Compare(position, Cut) < 0);

    /// <summary>The same match can be added again.</summary>
    public void Add(ScannedRow row)
    {
        if (_rows.Add(row)) _bytes += row.Bytes;
        while (_rows.Count > task.Limit || _bytes > BytesMax)
        {
            var last = _rows.Max!;
            _rows.Remove(last);
            _bytes -= last.Bytes;
            Cut = last.Position;
        }
    }

    private static Comparer<ScannedRow> ByPosition(IComparer<byte[]> order) =>
        Comparer<ScannedRow>.Create((one, other) => order.Compare(one.Position, other.Position));
}
