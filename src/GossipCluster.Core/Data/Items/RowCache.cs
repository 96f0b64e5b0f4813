namespace GossipCluster.Core.Data.Items;

/// <summary>The items of the cold keys that a shard has used last, by the numbers of their rows.</summary>
internal sealed class RowCache
{
    // Until the next trim, the cache may exceed its limit by so much. A row thus stays for the work that has loaded it.
    private const int SlackBytes = 1 << 20;
    private const int EntryBytes = 128;

    private readonly Dictionary<long, LinkedListNode<Cached>> _rows = [];

    // The most recently used row is the first.
    private readonly LinkedList<Cached> _order = new();
    private long _bytesMax;

    public long Bytes { get; private set; }

    /// <summary>The items of a row; null if the cache lacks them, or has them with other names of dots.</summary>
    /// <param name="row">The number of the row.</param>
    /// <param name="names">The <see cref="ReplicaTable.RenamingCount"/> of the reader.</param>
    public ItemTree? Find(long row, int names)
    {
        if (!_rows.TryGetValue(row, out var node) || node.Value.Names != names) return null;

        _order.Remove(node);
        _order.AddFirst(node);
        return node.Value.Items;
    }

    public void Add(long row, int names, ItemTree items)
    {
        Remove(row);
        _rows[row] = _order.AddFirst(new Cached(row, names, items));
        Bytes += items.ByteCount + EntryBytes;
        Shrink(_bytesMax + SlackBytes);
    }

    public void Remove(long row)
    {
        if (!_rows.Remove(row, out var node)) return;

        _order.Remove(node);
        Bytes -= node.Value.Items.ByteCount + EntryBytes;
    }

    /// <summary>Sets the limit, and keeps to it at once.</summary>
    public void Trim(long bytesMax)
    {
        _bytesMax = bytesMax;
        Shrink(bytesMax);
    }

    private void Shrink(long bytesMax)
    {
        while (Bytes > bytesMax && _order.Last is { } oldest) Remove(oldest.Value.Row);
    }

    private readonly record struct Cached(long Row, int Names, ItemTree Items);
}
