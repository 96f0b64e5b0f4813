using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Redis.Streams;

/// <summary>The <see cref="GroupRows"/> of all groups of a stream, as they were when this was created. A search takes O(log n).</summary>
internal readonly struct GroupTable(KeyDraft key)
{
    public static readonly FieldName Field = FieldName.Of(DataType.Set, "groups");
    public static readonly byte[] Path = KeyView.PathsOf([KeyView.Root], [Field])[0];

    private const int PageRowsMax = 256;

    // So little that one command can visit the longest pending list. See KeyDraft.Work.
    private const int WorkPerRow = 2;

    // Well within the limits of one operation.
    private const int RowsAtOnce = 20_000;
    private const int BytesAtOnce = 2 << 20;

    private static readonly byte[] Start = [.. Path, ItemPath.Element];
    private static readonly byte[] End = [.. Path, ItemPath.Element + 1];

    private readonly KeyView _view = key.As(DataType.List);

    public long ByteCount => _view.Tree.BytesBefore(End) - _view.Tree.BytesBefore(Start);

    /// <summary>The size of the rows from one key up to another.</summary>
    public long BytesBetween(byte[] from, byte[] to) =>
        _view.Tree.BytesBefore([.. Start, .. to]) - _view.Tree.BytesBefore([.. Start, .. from]);

    /// <summary>The row with this key; null if there is none.</summary>
    public ReadOnlyMemory<byte>? Find(ReadOnlySpan<byte> rowKey)
    {
        foreach (ref readonly var item in _view.Tree.Below((byte[])[.. Start, .. rowKey]))
        {
            if (_view.Counts(item)) return item.PathMemory[Start.Length..];
        }

        return null;
    }

    /// <summary>The last row with a prefix, whose last byte is below 255; null if there is none.</summary>
    public ReadOnlyMemory<byte>? FindLast(byte[] prefix)
    {
        byte[] first = [.. Start, .. prefix];
        byte[] after = [.. first];
        after[^1]++;
        for (var path = _view.Tree.PathBefore(after); path.StartsWith(first); path = _view.Tree.PathBefore(path))
        {
            if (Find(path[Start.Length..]) is { } row) return row;
        }

        return null;
    }

    /// <summary>The rows with a prefix, in order, from a key on.</summary>
    public IEnumerable<ReadOnlyMemory<byte>> Scan(byte[] prefix, byte[]? from = null)
    {
        byte[] wanted = [.. Start, .. prefix];
        byte[] next = [.. Start, .. from ?? prefix];
        for (var count = 2; ; count = Math.Min(2 * count, PageRowsMax))
        {
            var page = ReadPage(wanted, next, count);
            foreach (var row in page) yield return row;
            if (page.Count < count) yield break;

            next = [.. Start, .. page[^1].Span, 0];
        }
    }

    /// <summary>Adds rows to the key and removes others. A full key takes them, because groups have their own limit.</summary>
    public async Sliced Apply(IEnumerable<(ReadOnlyMemory<byte> Row, bool IsAdded)> changes)
    {
        foreach (var some in changes.InChunks(RowsAtOnce, BytesAtOnce, change => change.Row.Length))
        {
            List<ReadOnlyMemory<byte>> added = [];
            List<ReadOnlyMemory<byte>> removed = [];
            foreach (var (row, isAdded) in some) (isAdded ? added : removed).Add(row);

            var update = new FieldUpdate(Field, new Operation.UpdateSet(added, removed));
            await key.Apply(new Operation.UpdateMap([update], []), fitsFullKey: true);
        }
    }

    /// <summary>An enumerator of the tree cannot outlast a pause, so a scan reads pages.</summary>
    private List<ReadOnlyMemory<byte>> ReadPage(byte[] prefix, byte[] from, int count)
    {
        List<ReadOnlyMemory<byte>> page = [];
        foreach (ref readonly var item in _view.Tree.From(from))
        {
            if (page.Count == count || !item.Path.StartsWith(prefix)) break;

            var row = item.PathMemory[Start.Length..];
            var isRepeated = page is [.., var last] && last.Span.SequenceEqual(row.Span);
            if (_view.Counts(item) && !isRepeated) page.Add(row);
        }

        key.Work += page.Count * WorkPerRow;
        return page;
    }
}
