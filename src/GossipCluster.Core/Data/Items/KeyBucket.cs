using System.Collections;
using System.Runtime.InteropServices;

namespace GossipCluster.Core.Data.Items;

/// <summary>The keys of one range of hashes: a <see cref="KeyPage"/>, and the <i>loose</i> keys, which are large or changed.</summary>
/// <remarks>A key is in one of the two, and the time when it expires is where the key is: in the page's ends, or in the queue.</remarks>
internal sealed class KeyBucket
{
    // Packing copies the page, so it waits until this part of the keys has changed. A few busy keys never cause it.
    private const int ChangedPart = 8;
    private const int ChangesMin = 16;

    // Some of these are in the form of PackedLeaf or Stub.
    private readonly Dictionary<Key, ItemTree> _loose;
    private readonly KeyPage _page;
    private readonly PackedEnds? _ends;

    // The places of the page whose keys are loose or deleted now; null if there are none.
    private BitArray? _vacated;
    private int _vacatedCount;
    private int _packedBytes;

    // The loose keys that are too large for a page, or have not fitted into this one.
    private int _unpackableCount;

    public KeyBucket(HashRange range = default)
        : this(range, KeyPage.Empty, ends: null)
    {
    }

    public KeyBucket(HashRange range, KeyPage page, PackedEnds? ends)
        : this(range, page, ends, new Dictionary<Key, ItemTree>(Key.Comparer.Instance)) => _packedBytes = page.ByteCount;

    private KeyBucket(HashRange range, KeyPage page, PackedEnds? ends, Dictionary<Key, ItemTree> loose)
    {
        Range = range;
        _page = page;
        _ends = ends;
        _loose = loose;
    }

    public HashRange Range { get; }

    public int Count => _loose.Count + PackedCount;

    /// <summary>The memory that the keys take. Vacated places are left out, because packing soon drops them.</summary>
    public long Bytes => LooseBytes + _packedBytes + (PackedCount * IndexBytes);

    /// <summary>True once a reader relies on this bucket not to change. A write then goes to a <see cref="Copy"/>.</summary>
    public bool IsFrozen { get; set; }

    /// <summary>About how many small keys were added, changed or deleted since the page was made.</summary>
    public int ChangedCount => Math.Max(_loose.Count - _unpackableCount, _vacatedCount);

    /// <summary>True if so many keys have changed that a new page is worth its cost.</summary>
    public bool ShouldPack => ChangedCount >= Math.Max(ChangesMin, Count / ChangedPart);

    /// <summary>True if one page may be too small for all small keys.</summary>
    public bool MayOverflow
    {
        get
        {
            var bytes = _packedBytes;
            foreach (var entry in _loose) bytes += IsSmall(entry) ? EntryBytesMax(entry) : 0;
            return bytes > KeyPage.BytesMax;
        }
    }

    private long LooseBytes { get; set; }

    private int PackedCount => _page.Count - _vacatedCount;

    private int IndexBytes => sizeof(uint) + (_ends is null ? 0 : PackedEnds.BytesPerKey);

    /// <summary>A key in the form of <see cref="KeyEntry.Kept"/>; empty if the bucket does not have it.</summary>
    public ItemTree this[Key key] =>
        _loose.TryGetValue(key, out var kept) ? kept : PlaceOf(key) is >= 0 and var place ? _page.TreeAt(place) : default;

    /// <summary>The items of the keys that have more than one leaf. All of them are loose.</summary>
    public IEnumerable<ItemTree> BranchedTrees => _loose.Values.Where(tree => tree.Root is ItemTree.Branch);

    /// <summary>Returns the bucket's own key with these flat bytes; null if it has no such loose key.</summary>
    public Key? FindLoose(ReadOnlySpan<byte> flat) =>
        _loose.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(flat, out var key, out _) ? key : null;

    /// <summary>The memory that a key takes; null if it is not packed.</summary>
    public int? PackedBytesOf(Key key) =>
        PlaceOf(key) is >= 0 and var place ? _page.EntryAt(place).Length + IndexBytes
        : _loose.TryGetValue(key, out var kept) && PackedLeaf.Is(kept) ? (int)KeyTable.BytesOf(key, kept)
        : null;

    /// <summary>Where the end of a key is kept; null if that is the queue.</summary>
    public (PackedEnds Ends, int Place)? PackedEndOf(Key key) =>
        _ends is not null && PlaceOf(key) is >= 0 and var place ? (_ends, place) : null;

    /// <summary>Sets the items of a key, or its stub. Returns the size of what it had.</summary>
    public KeySize Put(Key key, ItemTree tree, ExpiryQueue expiring)
    {
        tree = PackedLeaf.Pack(tree);
        ItemTree before;
        if (tree.IsEmpty)
        {
            _loose.Remove(key, out before);
        }
        else
        {
            ref var kept = ref CollectionsMarshal.GetValueRefOrAddDefault(_loose, key, out _);
            before = kept;
            kept = tree;
        }

        _unpackableCount += (IsLarge(tree) ? 1 : 0) - (IsLarge(before) ? 1 : 0);
        LooseBytes += KeyTable.BytesOf(key, tree) - KeyTable.BytesOf(key, before);
        return before.IsEmpty ? Vacate(key, expiring) : KeySize.Of(before);
    }

    public KeyBucket Copy() => CopyWith(_ends);

    /// <summary>Returns a copy for a reader, in which some keys have other items, a stub or nothing. Its keys have no ends.</summary>
    public KeyBucket With(IEnumerable<(Key Key, ItemTree Tree)> changes)
    {
        var copy = CopyWith(ends: null);
        var unused = new ExpiryQueue();
        foreach (var (key, tree) in changes) copy.Put(key, tree, unused);
        return copy.ShouldPack && !copy.MayOverflow ? copy.Packed(splits: false, unused)[0] : copy;
    }

    /// <summary>For a snapshot: the same keys as pages that have no vacated places, each with the loose keys of its range.</summary>
    public IEnumerable<(KeyPage Page, KeyBucket Loose)> AsStored()
    {
        var splits = Range.Depth < KeyTable.DepthMax && MayOverflow;
        if (splits || ChangedCount > 0)
            return CopyWith(ends: null).Packed(splits, new ExpiryQueue()).SelectMany(packed => packed.AsStored());

        return [(_page, new KeyBucket(Range, KeyPage.Empty, ends: null, _loose) { LooseBytes = LooseBytes })];
    }

    /// <summary>Returns a bucket with a new page, or one for each half of the range. Call <see cref="Retire"/> then.</summary>
    /// <remarks>This bucket stays readable.</remarks>
    public KeyBucket[] Packed(bool splits, ExpiryQueue expiring)
    {
        var ranges = splits ? Range.Halves() : [Range];
        var (inFirst, others) = DividePlaces(ranges[0]);
        var first = Packed(ranges[0], inFirst, expiring);
        return splits ? [first, Packed(ranges[1], others, expiring)] : [first];
    }

    /// <summary>Other buckets have taken over the keys and their ends.</summary>
    public void Retire() => _ends?.Clear();

    /// <summary>Reports each key, without an allocation.</summary>
    public void Measure(IKeySizes sizes)
    {
        foreach (var (key, tree) in _loose) sizes.Add(key.Flat, KeyTable.BytesOf(key, tree), KeySize.Of(tree).ItemBytes, Stub.Is(tree));

        Span<byte> room = stackalloc byte[Key.FlatBytesMax];
        for (var place = 0; place < _page.Count; place++)
        {
            if (_vacated?[place] == true) continue;

            var size = _page.SizeAt(place);
            sizes.Add(_page.FlatAt(place, room), _page.EntryAt(place).Length + IndexBytes, size.ItemBytes, isCold: size.OnDisk > 0);
        }
    }

    /// <summary>The keys, of which the loose ones come first.</summary>
    /// <param name="cold">Reads the cold ones; null if the caller takes them only from a <see cref="RowsAhead"/>.</param>
    /// <param name="skipped">So many keys are left out, and not unpacked.</param>
    public IEnumerable<KeyEntry> Entries(ColdRows? cold, int skipped = 0)
    {
        foreach (var (key, kept) in _loose)
        {
            if (skipped > 0) skipped--;
            else yield return new KeyEntry(key, kept, cold);
        }

        for (var place = 0; place < _page.Count; place++)
        {
            if (_vacated?[place] == true) continue;
            if (skipped > 0) skipped--;
            else yield return new KeyEntry(_page.KeyAt(place), _page.TreeAt(place), cold);
        }
    }

    /// <summary>The keys of a part of <see cref="Range"/>. The others are not unpacked.</summary>
    public IEnumerable<KeyEntry> In(HashRange range, ColdRows? cold)
    {
        foreach (var (key, kept) in _loose)
        {
            if (range.Contains(key)) yield return new KeyEntry(key, kept, cold);
        }

        foreach (var place in DividePlaces(range).Inside) yield return new KeyEntry(_page.KeyAt(place), _page.TreeAt(place), cold);
    }

    /// <summary>The keys in memory whose size fits a row.</summary>
    public IEnumerable<KeyEntry> Fitting(ColdRows cold)
    {
        foreach (var (key, kept) in _loose)
        {
            if (cold.Fits(KeySize.Of(kept).InMemory)) yield return new KeyEntry(key, kept, cold);
        }

        for (var place = 0; place < _page.Count; place++)
        {
            if (_vacated?[place] != true && cold.Fits(_page.SizeAt(place).InMemory))
                yield return new KeyEntry(_page.KeyAt(place), _page.TreeAt(place), cold);
        }
    }

    private static bool IsSmall(KeyValuePair<Key, ItemTree> entry) => !IsLarge(entry.Value);

    private static bool IsLarge(ItemTree kept) =>
        kept.Root is not (null or byte[] { Length: <= ItemTree.LeafBytesMax }) || PackedLeaf.Is(kept);

    private static int EntryBytesMax(KeyValuePair<Key, ItemTree> entry) =>
        entry.Key.Flat.Length + entry.Value.ByteCount + KeyPageBuilder.EntryOverheadMax;

    private int PlaceOf(Key key) => _page.Find(key) is >= 0 and var place && _vacated?[place] != true ? place : -1;

    /// <summary>Takes a key and its end out of the page. Returns its size; 0 if it was not there.</summary>
    private KeySize Vacate(Key key, ExpiryQueue expiring)
    {
        var place = PlaceOf(key);
        if (place < 0) return default;

        _vacated ??= new BitArray(_page.Count);
        _vacated[place] = true;
        _vacatedCount++;
        _packedBytes -= _page.EntryAt(place).Length;
        if (_ends is not null) expiring.Add(key, _ends.Take(place));
        return _page.SizeAt(place);
    }

    private KeyBucket CopyWith(PackedEnds? ends) => new(Range, _page, ends, new Dictionary<Key, ItemTree>(_loose, Key.Comparer.Instance))
    {
        _vacated = _vacated is null ? null : new BitArray(_vacated),
        _vacatedCount = _vacatedCount,
        _packedBytes = _packedBytes,
        _unpackableCount = _unpackableCount,
        LooseBytes = LooseBytes,
    };

    private KeyBucket Packed(HashRange range, List<int> kept, ExpiryQueue expiring)
    {
        var keptBytes = kept.Count == PackedCount ? _packedBytes : kept.Sum(place => _page.EntryAt(place).Length);
        var loose = new Dictionary<Key, ItemTree>(Key.Comparer.Instance);
        var added = SmallKeysIn(range, keptBytes, loose);
        var builder = KeyPageBuilder.OfThread;
        builder.Start(_page, added);

        var ends = new PackedEnds.Builder(kept.Count + added.Length);
        for (int old = 0, next = 0; old < kept.Count || next < added.Length;)
        {
            if (next == added.Length || (old < kept.Count && _page.TagAt(kept[old]) <= KeyPage.TagOf(added[next].Key.Hash)))
            {
                if (_ends is not null) ends.Set(builder.Count, _ends[kept[old]]);
                builder.Keep(_page, kept[old]);
                old++;
            }
            else
            {
                ends.Set(builder.Count, expiring.TakeForPage(added[next].Key));
                builder.Add(next, added[next].Key, added[next].Value);
                next++;
            }
        }

        var page = builder.Build();
        return new KeyBucket(range, page, ends.Build(page, expiring), loose)
        {
            _packedBytes = builder.ByteCount,
            _unpackableCount = loose.Count,
            LooseBytes = loose.Sum(entry => KeyTable.BytesOf(entry.Key, entry.Value)),
        };
    }

    private (List<int> Inside, List<int> Outside) DividePlaces(HashRange range)
    {
        var isWhole = range == Range;
        var inside = new List<int>(PackedCount);
        var outside = new List<int>();
        var buffer = isWhole ? [] : new byte[Key.FlatBytesMax];
        for (var place = 0; place < _page.Count; place++)
        {
            if (_vacated?[place] == true) continue;
            if (isWhole || range.Contains(Key.HashOf(_page.FlatAt(place, buffer)))) inside.Add(place);
            else outside.Add(place);
        }

        return (inside, outside);
    }

    /// <summary>Loose keys of a range that fit in a page beside so many bytes, by tag. Others go to <paramref name="rest"/>.</summary>
    private Span<KeyValuePair<Key, ItemTree>> SmallKeysIn(HashRange range, int bytes, Dictionary<Key, ItemTree> rest)
    {
        var small = new List<KeyValuePair<Key, ItemTree>>(_loose.Count);
        foreach (var entry in _loose)
        {
            if (!range.Contains(entry.Key)) continue;
            if (!IsSmall(entry) || bytes + EntryBytesMax(entry) > KeyPage.BytesMax)
            {
                rest.Add(entry.Key, entry.Value);
                continue;
            }

            bytes += EntryBytesMax(entry);
            small.Add(entry);
        }

        return SortedByTag(small);
    }

    /// <summary>Sorts numbers that hold a tag and an index, because they are much cheaper to move than the entries.</summary>
    private static KeyValuePair<Key, ItemTree>[] SortedByTag(List<KeyValuePair<Key, ItemTree>> entries)
    {
        var order = new long[entries.Count];
        for (var i = 0; i < order.Length; i++) order[i] = ((long)KeyPage.TagOf(entries[i].Key.Hash) << 32) + i;
        Array.Sort(order);

        var sorted = new KeyValuePair<Key, ItemTree>[order.Length];
        for (var i = 0; i < order.Length; i++) sorted[i] = entries[(int)order[i]];
        return sorted;
    }
}
