using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;
using GossipCluster.Documents.Indexes;

namespace GossipCluster.Documents.Devices;

/// <summary>The durable keys of one bucket type, ordered by bucket. With it, one walk of a replica serves all its buckets.</summary>
internal sealed class SortedKeys(Key anyOfType) : IKeySizes
{
    private readonly SortedEntries _entries = new();
    private ulong _walkedUpTo;
    private int _visitedCount;

    public bool IsComplete => _walkedUpTo == KeyTable.WalkEnd;

    /// <inheritdoc cref="SortedEntries.Bytes"/>
    public long Bytes => _entries.Bytes;

    public bool IsFor(Key key) => key.TypeBytes.SequenceEqual(anyOfType.TypeBytes);

    /// <summary>Adds the keys in the next table of the replica. Returns how many keys it has visited.</summary>
    public int WalkOn(KeyTable keys)
    {
        _visitedCount = 0;
        _walkedUpTo = keys.Measure(_walkedUpTo, this);
        return _visitedCount;
    }

    public void Update(Key key, bool hasItems)
    {
        if (hasItems) _entries.Add(key.Flat);
        else _entries.Remove(key.Flat);
    }

    /// <summary>Reports the flat form of each key, with its share of <see cref="Bytes"/>.</summary>
    public Sliced Measure(EntrySize report, Slicer slicer) => _entries.Measure(report, slicer);

    /// <summary>The keys of a bucket from one name up to, but not including, another. They may change between two steps.</summary>
    public IEnumerable<Key> Between(Key bucket, ReadOnlySpan<byte> low, ReadOnlySpan<byte> high)
    {
        var start = bucket.AtomicSibling([]).Flat;
        return _entries.Between([.. start, .. low], [.. start, .. high], isDescending: false).Select(flat => Key.OfFlat(flat));
    }

    void IKeySizes.Add(ReadOnlySpan<byte> flat, long heldBytes, int itemBytes, bool isCold)
    {
        _visitedCount++;
        var reader = new WireReader(flat);
        if (!reader.ReadPrefixed().SequenceEqual(anyOfType.TypeBytes)) return;

        reader.ReadPrefixed();
        if (!Key.IsHiddenName(flat[reader.Position..])) _entries.Add(flat);
    }
}
