using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Documents.Indexes;

/// <summary>A set of byte strings in their order. It needs no object for an entry, and stores common prefixes once.</summary>
internal sealed class SortedEntries
{
    /// <summary>Enough for a bucket, a tuple and a key.</summary>
    public const int EntryBytesMax = 4200;

    private const int LeafBytesMax = 2048;
    private const int CountedLeavesMax = 64;

    // None is empty.
    private readonly List<SortedLeaf> _leaves = [];

    public long Count { get; private set; }

    /// <summary>Changes with each change of the set.</summary>
    public long Version { get; private set; }

    /// <summary>The approximate memory that the set takes.</summary>
    public long Bytes { get; private set; }

    public void Add(ReadOnlySpan<byte> entry)
    {
        if (_leaves.Count == 0) Insert(0, new SortedLeaf());
        var place = PlaceOf(entry);
        var leaf = _leaves[place];
        Bytes -= leaf.HeapBytes;
        Version++;
        if (leaf.Add(entry)) Count++;
        if (leaf.Length > LeafBytesMax && leaf.Split() is { } right) Insert(place + 1, right);
        Bytes += leaf.HeapBytes;
    }

    public void Remove(ReadOnlySpan<byte> entry)
    {
        if (_leaves.Count == 0) return;
        var place = PlaceOf(entry);
        var leaf = _leaves[place];
        Bytes -= leaf.HeapBytes;
        Version++;
        if (leaf.Remove(entry)) Count--;
        Bytes += leaf.HeapBytes;
        if (leaf.Length == 0) Drop(place);
        else if (leaf.Length < LeafBytesMax / 4 && !TryMerge(place)) TryMerge(place - 1);
    }

    /// <summary>The leaves as they are now. Copies no entries.</summary>
    public List<ReadOnlyMemory<byte>> Freeze() => _leaves.ConvertAll(leaf => leaf.Freeze());

    /// <summary>Adds the next leaf of <see cref="Freeze"/>.</summary>
    public void Load(byte[] entries)
    {
        var leaf = SortedLeaf.Of(entries);
        Insert(_leaves.Count, leaf);
        Count += leaf.Count;
        Version++;
    }

    /// <summary>The least entry that is not below a bound; null if there is none.</summary>
    public byte[]? From(ReadOnlySpan<byte> bound)
    {
        if (_leaves.Count == 0) return null;
        var place = PlaceOf(bound);
        return _leaves[place].From(bound) ?? (place + 1 < _leaves.Count ? _leaves[place + 1].First.ToArray() : null);
    }

    /// <summary>The greatest entry that is below a bound; null if there is none.</summary>
    public byte[]? Below(ReadOnlySpan<byte> bound)
    {
        if (_leaves.Count == 0) return null;
        var place = PlaceOf(bound);
        return _leaves[place].Below(bound) ?? (place > 0 ? _leaves[place - 1].Below(bound) : null);
    }

    /// <summary>True if <see cref="Between"/> has an entry.</summary>
    public bool HasBetween(ReadOnlySpan<byte> low, ReadOnlySpan<byte> high) => From(low) is { } first && high.SequenceCompareTo(first) > 0;

    /// <summary>The entries from one bound up to, but not including, another. The set may change between two steps.</summary>
    public IEnumerable<byte[]> Between(byte[] low, byte[] high, bool isDescending)
    {
        var place = PlaceOf(isDescending ? high : low);
        while (place >= 0 && place < _leaves.Count)
        {
            var version = Version;
            var leaf = _leaves[place];
            place += isDescending ? -1 : 1;
            foreach (var entry in isDescending ? leaf.AllBelow(high) : leaf.AllFrom(low))
            {
                if (isDescending ? entry.SequenceCompareTo(low) < 0 : entry.SequenceCompareTo(high) >= 0) yield break;
                yield return entry;
                if (version == Version) continue;

                if (isDescending) high = entry;
                else low = [.. entry, 0];
                place = PlaceOf(entry);
                break;
            }
        }
    }

    /// <summary>The number of entries in <see cref="Between"/>. It visits leaves instead of entries.</summary>
    public async Sliced<long> CountBetween(byte[] low, byte[] high, Slicer slicer)
    {
        var count = 0L;
        while (_leaves.Count > 0)
        {
            var first = PlaceOf(low);
            var last = PlaceOf(high);
            var end = Math.Min(last, first + CountedLeavesMax);
            count -= _leaves[first].CountBelow(low);
            for (var place = first; place < end; place++) count += _leaves[place].Count;
            if (end == last) return count + _leaves[last].CountBelow(high);

            low = _leaves[end].First.ToArray();
            await slicer.Visit(CountedLeavesMax * Slicer.LookupBytes);
        }

        return count;
    }

    /// <summary>Reports each entry. A leaf that splits or merges between two slices can repeat or skip some.</summary>
    public async Sliced Measure(EntrySize report, Slicer slicer)
    {
        for (var place = 0; place < _leaves.Count; place++)
        {
            _leaves[place].Measure(report);
            await slicer.Visit(LeafBytesMax);
        }
    }

    /// <summary>The last leaf that does not begin after an entry, or else the first leaf.</summary>
    private int PlaceOf(ReadOnlySpan<byte> entry)
    {
        var low = 0;
        var high = _leaves.Count - 1;
        while (low < high)
        {
            var middle = (low + high + 1) / 2;
            if (_leaves[middle].First.SequenceCompareTo(entry) <= 0) low = middle;
            else high = middle - 1;
        }

        return low;
    }

    /// <summary>Merges a leaf with the next one, if both are small.</summary>
    private bool TryMerge(int place)
    {
        if (place < 0 || place + 1 == _leaves.Count) return false;
        var leaf = _leaves[place];
        var next = _leaves[place + 1];
        if (leaf.Length + next.Length > LeafBytesMax * 3 / 4) return false;

        Bytes -= leaf.HeapBytes;
        leaf.Append(next);
        Bytes += leaf.HeapBytes;
        Drop(place + 1);
        return true;
    }

    private void Insert(int place, SortedLeaf leaf)
    {
        _leaves.Insert(place, leaf);
        Bytes += leaf.HeapBytes;
    }

    private void Drop(int place)
    {
        Bytes -= _leaves[place].HeapBytes;
        _leaves.RemoveAt(place);
    }
}
