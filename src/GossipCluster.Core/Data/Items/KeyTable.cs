using System.Collections;
using System.Numerics;
using System.Runtime.InteropServices;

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
internal sealed class KeyTable : IEnumerable<KeyValuePair<Key, ItemTree>>
{
    /// <summary>A table with more keys than this is split.</summary>
    public const int BucketKeysMax = 1024;

    /// <summary>The most bits by which keys are separated: 16 bits give 65,536 tables.</summary>
    public const int DepthMax = 16;

    /// <summary>The position at which a walk ends.</summary>
    public const ulong WalkEnd = 1UL << 32;

    private Bucket[] _directory = [new Bucket(0, 0)];

    public int Count { get; private set; }

    /// <summary>The memory that all keys take, see <see cref="BytesOf"/>.</summary>
    public long Bytes { get; private set; }

    /// <summary>True once the table has had a limit.</summary>
    public bool HasHadLimits { get; private set; }

    // Several directory entries may lead to the same table. Only the first counts.
    private IEnumerable<Bucket> Buckets => _directory.Where((bucket, index) => index < 1 << bucket.Depth);

    /// <summary>The items of a key; empty if the table does not have it.</summary>
    public ItemTree this[Key key] => BucketOf((uint)key.Hash).Trees.TryGetValue(key, out var tree) ? tree : default;

    /// <summary>The memory that a key takes. 120 bytes are for its place in the table and the object headers.</summary>
    public static long BytesOf(Key key, ItemTree tree) => tree.IsEmpty ? 0 : tree.ByteCount + key.Flat.Length + 120;

    /// <summary>Sets the items of a key, and returns those that it had. A key without items is removed.</summary>
    public ItemTree Put(Key key, ItemTree tree)
    {
        var hash = (uint)key.Hash;
        var bucket = BucketOf(hash);
        bucket.BeforeChange();
        ItemTree before;
        if (tree.IsEmpty) bucket.Trees.Remove(key, out before);
        else
        {
            ref var kept = ref CollectionsMarshal.GetValueRefOrAddDefault(bucket.Trees, key, out _);
            (before, kept) = (kept, tree);
        }

        if (before.IsEmpty && !tree.IsEmpty) HasHadLimits |= tree.Type == DataType.Limit;
        Count += (tree.IsEmpty ? 0 : 1) - (before.IsEmpty ? 0 : 1);
        Bytes += tree.IsEmpty || before.IsEmpty ? BytesOf(key, tree) - BytesOf(key, before) : tree.ByteCount - before.ByteCount;
        for (; bucket.Trees.Count > BucketKeysMax && bucket.Depth < DepthMax; bucket = BucketOf(hash)) Split(bucket, hash);
        return before;
    }

    /// <summary>Returns the table's own key with these flat bytes, so that memory holds them only once. Otherwise a new key.</summary>
    public Key Intern(ReadOnlySpan<byte> flat) =>
        BucketOf((uint)Key.HashOf(flat)).ByBytes.TryGetValue(flat, out var key, out _) ? key : Key.OfFlat(flat);

    /// <summary>Returns the keys as they are now, table by table. Copies nothing yet: O(tables).</summary>
    public FrozenKeys[] Freeze() => [.. Buckets.Where(bucket => bucket.Trees.Count > 0).Select(bucket => bucket.Frozen ??= new FrozenKeys(bucket.Trees))];

    /// <summary>Returns the keys of one table as one step of a walk. There are at most <see cref="BucketKeysMax"/>, except if their hashes cannot be separated.</summary>
    /// <param name="position">0 for the first step, then the <paramref name="next"/> of the previous step, until <see cref="WalkEnd"/>.</param>
    /// <param name="range">The range of hashes that the step covers.</param>
    /// <param name="next">The position of the next step.</param>
    public IReadOnlyDictionary<Key, ItemTree> Walk(ulong position, out HashRange range, out ulong next)
    {
        var bucket = BucketOf(Reverse((uint)position));
        range = new HashRange(bucket.Bits, bucket.Depth);

        // If the walk began in another key table, it may be in the middle of a range.
        next = (position | ((WalkEnd >> bucket.Depth) - 1)) + 1;
        return bucket.Trees;
    }

    /// <summary>Returns the keys whose hashes end in the given bits. Reads no other keys than those in the same tables.</summary>
    public IEnumerable<KeyValuePair<Key, ItemTree>> Of(HashRange range)
    {
        for (ulong position = Reverse(range.Bits), end = position + (WalkEnd >> range.Depth); position < end;)
        {
            // A table may hold more than the range. The step then leads to the end of the table, which is not before the end of the range.
            var bucket = BucketOf(Reverse((uint)position));
            foreach (var entry in bucket.Trees)
            {
                if (bucket.Depth >= range.Depth || range.Contains(entry.Key)) yield return entry;
            }

            position += WalkEnd >> bucket.Depth;
        }
    }

    public IEnumerator<KeyValuePair<Key, ItemTree>> GetEnumerator() => Buckets.SelectMany(bucket => bucket.Trees).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private static uint Reverse(uint bits)
    {
        bits = ((bits >> 1) & 0x5555_5555) | ((bits & 0x5555_5555) << 1);
        bits = ((bits >> 2) & 0x3333_3333) | ((bits & 0x3333_3333) << 2);
        bits = ((bits >> 4) & 0x0F0F_0F0F) | ((bits & 0x0F0F_0F0F) << 4);
        bits = ((bits >> 8) & 0x00FF_00FF) | ((bits & 0x00FF_00FF) << 8);
        return BitOperations.RotateLeft(bits, 16);
    }

    private Bucket BucketOf(uint hash) => _directory[hash & (uint)(_directory.Length - 1)];

    private void Split(Bucket bucket, uint hash)
    {
        if (1 << bucket.Depth == _directory.Length) _directory = [.. _directory, .. _directory];
        var depth = bucket.Depth + 1;
        var (low, high) = (new Bucket(bucket.Bits, depth), new Bucket(bucket.Bits | (1u << bucket.Depth), depth));
        foreach (var (key, tree) in bucket.Trees) (high.Contains((uint)key.Hash) ? high : low).Trees.Add(key, tree);
        for (var place = (int)(hash & ((1u << bucket.Depth) - 1)); place < _directory.Length; place += 1 << bucket.Depth)
        {
            _directory[place] = high.Contains((uint)place) ? high : low;
        }
    }

    private sealed class Bucket
    {
        public readonly uint Bits;
        public readonly int Depth;
        public readonly Dictionary<Key, ItemTree> Trees;
        public readonly Dictionary<Key, ItemTree>.AlternateLookup<ReadOnlySpan<byte>> ByBytes;

        public Bucket(uint bits, int depth)
        {
            (Bits, Depth) = (bits, depth);
            Trees = new Dictionary<Key, ItemTree>(depth == 0 ? 0 : BucketKeysMax + 1, Key.Comparer.Instance);
            ByBytes = Trees.GetAlternateLookup<ReadOnlySpan<byte>>();
        }

        public FrozenKeys? Frozen { get; set; }

        public void BeforeChange()
        {
            if (Frozen is null) return;
            Frozen.Detach();
            Frozen = null;
        }

        public bool Contains(uint hash) => (hash & ((1u << Depth) - 1)) == Bits;
    }
}

/// <summary>All hashes that end in the given bits.</summary>
/// <param name="Bits">The bits.</param>
/// <param name="Depth">The number of bits, 0 to 31.</param>
internal readonly record struct HashRange(uint Bits, int Depth)
{
    public bool Contains(Key key) => ((uint)key.Hash & ((1u << Depth) - 1)) == Bits;
}
