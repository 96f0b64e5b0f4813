using System.Collections;
using System.Numerics;

namespace GossipCluster.Core.Data.Items;

/// <summary>The keys of a replica with their items: a hash table made of small tables, so that it can be enumerated in steps while it changes.</summary>
/// <remarks>
/// Extendible hashing (R. Fagin et al., ACM TODS 1979) on the low bits of the key hash, the same bits that decide the audit's leaves. A table with
/// more than <see cref="BucketKeysMax"/> keys is split by the next bit, so an insert never moves more keys than that. The keys of a leaf are in one
/// table or a few. A walk in the order of the reversed bits visits every key that existed during the whole walk, because a split divides a range in
/// two and moves no key out of it.
/// <para>
/// Keys whose hashes have the same low <see cref="DepthMax"/> bits cannot be separated. A client that constructs such keys makes one table larger and does no other harm.
/// </para>
/// </remarks>
/// <param name="cold">Reads the cold keys; null if the table never has any.</param>
public sealed class KeyTable(ColdRows? cold = null) : IEnumerable<KeyEntry>
{
    /// <summary>A table with more keys than this is split.</summary>
    internal const int BucketKeysMax = 1024;

    /// <summary>The most bits by which keys are separated: 16 bits give 65,536 tables.</summary>
    internal const int DepthMax = 16;

    /// <summary>The position at which a walk ends.</summary>
    public const ulong WalkEnd = 1UL << 32;

    private const int LooseKeyBytes = 120;

    // So many changed keys cause no packing. They may be the busy ones, which would be unpacked again at once.
    private const int BusyKeysMax = 384;

    private KeyBucket[] _directory = [new KeyBucket()];
    private int _changedCount;
    private ulong _typeBits;
    private uint _loadedHash;

    /// <summary>The number of keys.</summary>
    public int Count { get; private set; }

    /// <summary>The approximate memory that all keys take.</summary>
    internal long Bytes { get; private set; }

    /// <summary>The sum of <see cref="BytesOf(Key, ItemTree)"/>. Unlike <see cref="Bytes"/>, it is never less than a snapshot.</summary>
    internal long UnpackedBytes { get; private set; }

    /// <summary>The number of cold keys.</summary>
    public int ColdCount { get; private set; }

    /// <summary>The size of their items.</summary>
    internal long ColdBytes { get; private set; }

    /// <summary>The size of the keys in memory that fit a row, by bucket type.</summary>
    internal TypeSums FittingBytes { get; } = new();

    /// <summary>False if no key has this type. It stays true after the last one is deleted.</summary>
    internal bool HasHad(DataType type) => (_typeBits >> (int)type & 1) != 0;

    /// <summary>The keys by the earliest time at which they may end. It may have staged keys that are not in the table yet.</summary>
    internal ExpiryQueue Expiring { get; } = new();

    // Several directory entries may lead to the same table. Only the first counts.
    private IEnumerable<KeyBucket> Buckets => _directory.Where((bucket, index) => index < 1 << bucket.Range.Depth);

    /// <summary>The items of a key; empty if the table does not have it. See <see cref="KeyEntry.Value"/> for a cold key.</summary>
    public ItemTree this[Key key] => EntryOf(key).Value;

    /// <summary>A key as it is now. This never reads the disk.</summary>
    public KeyEntry EntryOf(Key key) => new(key, BucketOf((uint)key.Hash)[key], cold);

    /// <summary>The memory that a key takes if it is not packed, with its place in the table and the object headers.</summary>
    public static long BytesOf(Key key, ItemTree tree) => BytesOf(key, tree.ByteCount);

    /// <summary>The memory that a key takes; null if it is not packed.</summary>
    public int? PackedBytesOf(Key key) => BucketOf((uint)key.Hash).PackedBytesOf(key);

    /// <summary>Sets the items of a key, or its stub. A key without items is removed.</summary>
    internal void Put(Key key, ItemTree tree)
    {
        var bucket = Set(key, tree);
        if (ShouldPack(bucket) || HasTooManyKeys(bucket)) Pack(bucket);
    }

    /// <summary>Like <see cref="Put"/>, for keys that come table by table. Each table is packed once, when the next one begins.</summary>
    internal void Load(Key key, ItemTree tree)
    {
        if (BucketOf(_loadedHash) != BucketOf((uint)key.Hash)) EndLoad();
        _loadedHash = (uint)key.Hash;
        var bucket = Set(key, tree);
        if (HasTooManyKeys(bucket)) Pack(bucket);
    }

    /// <summary>Adds a page of a snapshot as it is. Returns false if the table already has keys in that range.</summary>
    internal bool TryLoad(HashRange range, KeyPage page)
    {
        while (BucketOf(range.Bits) is { Count: 0, Range: var wider } && wider.Depth < range.Depth)
        {
            foreach (var half in wider.Halves()) Install(new KeyBucket(half));
        }

        if (BucketOf(range.Bits) is not { Count: 0 } empty || empty.Range != range) return false;

        var ends = new PackedEnds.Builder(page.Count);
        for (var place = 0; place < page.Count; place++)
        {
            var key = page.KeyAt(place);
            var kept = page.TreeAt(place);
            var stub = Stub.In(kept);
            CountChange(key, before: default, kept);
            if (stub is { Row: var row } && cold is not null) cold.HighestStored = Math.Max(cold.HighestStored, row);
            ends.Set(place, Expiring.ForPage(key, stub?.FirstEnd ?? kept.FirstEnd()));
        }

        var bucket = new KeyBucket(range, page, ends.Build(page, Expiring));
        Add(bucket);
        Install(bucket);
        return true;
    }

    /// <summary>Packs the table of the last key that was loaded.</summary>
    internal void EndLoad()
    {
        var bucket = BucketOf(_loadedHash);
        if (ShouldPack(bucket)) Pack(bucket);
    }

    /// <summary>For tests: packs all small keys now, however few have changed.</summary>
    internal void PackAll()
    {
        foreach (var bucket in Buckets.ToList()) Pack(bucket);
    }

    /// <summary>The time of a key in <see cref="Expiring"/>; <see cref="Lifespan.Never"/> if it has none.</summary>
    internal long EndOf(Key key) => BucketOf((uint)key.Hash).PackedEndOf(key) is var (ends, place)
        ? Math.Min(ends[place].Time, Expiring.TimeOf(key))
        : Expiring.TimeOf(key);

    /// <summary>Adds a key that is not changing to <see cref="Expiring"/>. If the key is packed, its time takes no more memory.</summary>
    internal void LookAgainAt(Key key, long time)
    {
        if (BucketOf((uint)key.Hash).PackedEndOf(key) is var (ends, place)) Expiring.AddPacked(key, time, ends, place);
        else Expiring.Add(key, time);
    }

    /// <summary>Returns the table's own key with these flat bytes, so that memory holds them only once. Otherwise a new key.</summary>
    internal Key Intern(ReadOnlySpan<byte> flat) => BucketOf((uint)Key.HashOf(flat)).FindLoose(flat) ?? Key.OfFlat(flat);

    /// <summary>Returns the keys as they are now, table by table. Copies nothing: a table is copied before it changes.</summary>
    internal KeyBucket[] Freeze()
    {
        KeyBucket[] buckets = [.. Buckets.Where(bucket => bucket.Count > 0)];
        foreach (var bucket in buckets) bucket.IsFrozen = true;
        return buckets;
    }

    /// <summary>Returns all keys, and frees each table after its last one. Nothing may use this object afterwards.</summary>
    internal IEnumerable<KeyEntry> Drain()
    {
        var buckets = new Queue<KeyBucket>(Buckets);
        _directory = [new KeyBucket()];
        Expiring.Clear();
        while (buckets.TryDequeue(out var bucket))
        {
            foreach (var entry in bucket.Entries(cold)) yield return entry;
        }
    }

    /// <summary>Returns the keys of one table as one step of a walk. There are at most <see cref="BucketKeysMax"/>, except if their hashes cannot be separated.</summary>
    /// <param name="position">0 for the first step, then the <paramref name="next"/> of the previous step, until <see cref="WalkEnd"/>.</param>
    /// <param name="range">The range of hashes that the step covers.</param>
    /// <param name="next">The position of the next step.</param>
    public IReadOnlyCollection<KeyEntry> Walk(ulong position, out HashRange range, out ulong next)
    {
        var bucket = BucketOf(Reverse((uint)position));
        range = bucket.Range;

        // If the walk began in another key table, it may be in the middle of a range.
        next = (position | ((WalkEnd >> range.Depth) - 1)) + 1;
        return new Step(bucket, cold);
    }

    /// <summary>A step of a <see cref="Walk"/> that reads only names and sizes. Returns the position of the next step.</summary>
    public ulong Measure(ulong position, IKeySizes sizes)
    {
        BucketOf(Reverse((uint)position)).Measure(sizes);
        Walk(position, out _, out var next);
        return next;
    }

    /// <summary>The position at which a <see cref="Walk"/> finds a key, in any table.</summary>
    public static ulong PositionOf(Key key) => Reverse((uint)key.Hash);

    /// <summary>Returns the keys whose hashes end in the given bits. Unpacks the items of no other key.</summary>
    internal IEnumerable<KeyEntry> Of(HashRange range)
    {
        for (ulong position = Reverse(range.Bits), end = position + (WalkEnd >> range.Depth); position < end;)
        {
            // A table may hold more than the range. The step then leads to the end of the table, which is not before the end of the range.
            var bucket = BucketOf(Reverse((uint)position));
            foreach (var entry in bucket.Range.Depth >= range.Depth ? bucket.Entries(cold) : bucket.In(range, cold)) yield return entry;
            position += WalkEnd >> bucket.Range.Depth;
        }
    }

    /// <summary>Goes through all keys with their items.</summary>
    public IEnumerator<KeyEntry> GetEnumerator() => Buckets.SelectMany(bucket => bucket.Entries(cold)).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private static uint Reverse(uint bits)
    {
        bits = ((bits >> 1) & 0x5555_5555) | ((bits & 0x5555_5555) << 1);
        bits = ((bits >> 2) & 0x3333_3333) | ((bits & 0x3333_3333) << 2);
        bits = ((bits >> 4) & 0x0F0F_0F0F) | ((bits & 0x0F0F_0F0F) << 4);
        bits = ((bits >> 8) & 0x00FF_00FF) | ((bits & 0x00FF_00FF) << 8);
        return BitOperations.RotateLeft(bits, 16);
    }

    private static long BytesOf(Key key, int itemBytes) => itemBytes == 0 ? 0 : itemBytes + key.Flat.Length + LooseKeyBytes;

    private static bool HasTooManyKeys(KeyBucket bucket) => bucket.Count > BucketKeysMax && bucket.Range.Depth < DepthMax;

    private static bool MustSplit(KeyBucket bucket) => HasTooManyKeys(bucket) || (bucket.Range.Depth < DepthMax && bucket.MayOverflow);

    private KeyBucket BucketOf(uint hash) => _directory[hash & (uint)(_directory.Length - 1)];

    private bool ShouldPack(KeyBucket bucket) => _changedCount > BusyKeysMax && bucket.ShouldPack;

    /// <summary>Returns the table that has the key.</summary>
    private KeyBucket Set(Key key, ItemTree tree)
    {
        var bucket = BucketOf((uint)key.Hash);
        if (bucket.IsFrozen)
        {
            bucket = bucket.Copy();
            Install(bucket);
        }

        Subtract(bucket);
        var before = bucket.Put(key, tree, Expiring);
        Add(bucket);
        CountChange(key, before, tree);
        return bucket;
    }

    private void CountChange(Key key, KeySize before, ItemTree kept)
    {
        var after = KeySize.Of(kept);
        UnpackedBytes += BytesOf(key, after.KeptBytes) - BytesOf(key, before.KeptBytes);
        Count += Math.Sign(after.ItemBytes) - Math.Sign(before.ItemBytes);
        ColdCount += Math.Sign(after.OnDisk) - Math.Sign(before.OnDisk);
        ColdBytes += after.OnDisk - before.OnDisk;
        FittingBytes.Add(key, FittingPartOf(after) - FittingPartOf(before));
        if (before.ItemBytes == 0 && !kept.IsEmpty) _typeBits |= 1UL << (int)(Stub.In(kept)?.Type ?? kept.Type);
    }

    private int FittingPartOf(KeySize size) => cold?.Fits(size.InMemory) == true ? size.InMemory : 0;

    /// <summary>Replaces a table by one with a new page, or by two.</summary>
    private void Pack(KeyBucket bucket)
    {
        var successors = bucket.Packed(splits: MustSplit(bucket), Expiring);
        bucket.Retire();
        Subtract(bucket);
        foreach (var successor in successors)
        {
            Add(successor);
            Install(successor);
        }

        foreach (var successor in successors.Where(MustSplit)) Pack(successor);
    }

    private void Add(KeyBucket bucket)
    {
        Bytes += bucket.Bytes;
        _changedCount += bucket.ChangedCount;
    }

    private void Subtract(KeyBucket bucket)
    {
        Bytes -= bucket.Bytes;
        _changedCount -= bucket.ChangedCount;
    }

    private void Install(KeyBucket bucket)
    {
        var step = 1 << bucket.Range.Depth;
        if (step > _directory.Length) _directory = [.. _directory, .. _directory];
        for (var place = (int)bucket.Range.Bits; place < _directory.Length; place += step) _directory[place] = bucket;
    }

    private sealed class Step(KeyBucket bucket, ColdRows? cold) : IReadOnlyCollection<KeyEntry>
    {
        public int Count => bucket.Count;

        public IEnumerator<KeyEntry> GetEnumerator() => bucket.Entries(cold).GetEnumerator();

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
    }
}

/// <summary>All hashes that end in the given bits.</summary>
/// <param name="Bits">The bits.</param>
/// <param name="Depth">The number of bits, 0 to 31.</param>
public readonly record struct HashRange(uint Bits, int Depth)
{
    internal bool Contains(Key key) => Contains(key.Hash);

    internal bool Contains(ulong hash) => ((uint)hash & ((1u << Depth) - 1)) == Bits;

    /// <summary>The two ranges that the next bit tells apart.</summary>
    internal HashRange[] Halves() => [new(Bits, Depth + 1), new(Bits | (1u << Depth), Depth + 1)];
}
