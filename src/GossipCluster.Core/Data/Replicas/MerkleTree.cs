using System.Buffers.Binary;
using System.IO.Hashing;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>
/// A hash tree over the live items of a replica. Equal trees have equal items, with a negligible chance of error. Different trees lead to the keys that differ.
/// </summary>
/// <remarks>
/// <para>
/// A leaf holds the set hash of the items of all keys whose hash selects it: the sum of their <see cref="ItemHash"/>es modulo 2^128 (MSet-Add-Hash,
/// without its key, in D. Clarke, S. Devadas, M. van Dijk, B. Gassend and G. E. Suh, "Incremental Multiset Hash Functions and Their Application to
/// Memory Integrity Checking", ASIACRYPT 2003). A write adds the hashes of new items and subtracts those of removed ones. That takes O(1) for each
/// item, works in any order and reads nothing. Inner nodes hash their children (R. Merkle, CRYPTO '87). They are computed when they are read, the
/// root in a few microseconds.
/// </para>
/// <para>
/// The hashes are summed, not combined with XOR. With XOR, two equal hashes cancel each other out: an item that a faulty join added twice would look
/// like one that was never added, and an item removed twice like one that still exists.
/// </para>
/// <para>
/// The tree detects corruption, lost or repeated effects, and divergence caused by a bug. It misses each with a probability of about 2^-128. The tree
/// contains what was written. An item that is corrupted later, on disk or in memory, is detected when the tree is computed again from the items (at
/// start, or by an audit), or when the item is removed, because the subtracted hash then differs from the added one.
/// </para>
/// <para>
/// The tree does not protect against attacks. The item hash is neither keyed nor collision-resistant, and sums of 128 bits are open to Wagner's
/// generalised birthday attack. A client that can write to a key can find values that hide a difference in that key. This affects only data that the
/// client could change anyway. The tree also does not compare superseded items: two replicas with the same items and different clocks have equal
/// trees. The clocks show that difference.
/// </para>
/// </remarks>
public sealed class MerkleTree
{
    /// <summary>The number of children of each inner node.</summary>
    public const int FanOut = 32;

    /// <summary>The level of the leaves. The root has level 0.</summary>
    public const int LeafLevel = 2;

    /// <summary>The number of leaves. With a million keys in a partition, the tree narrows a difference to a thousand keys.</summary>
    public const int LeafCount = FanOut * FanOut;

    private static readonly UInt128[] NoLeaves = new UInt128[LeafCount];

    // Empty replicas share their 16 KiB of leaves.
    private UInt128[] _leaves = NoLeaves;
    private UInt128? _root;

    /// <summary>The hash of the whole tree.</summary>
    public UInt128 Root => _root ??= Node(0, 0);

    /// <summary>The set hashes of all leaves. A leaf without items has 0.</summary>
    public ReadOnlySpan<UInt128> Leaves => _leaves;

    /// <summary>
    /// The leaf of a key: the low bits of its hash. The high bits decide the partition and are therefore the same for all keys of a replica.
    /// </summary>
    /// <param name="keyHash">The result of <see cref="Core.Cluster.Placement.KeyHash"/>.</param>
    public static int LeafOf(ulong keyHash) => (int)(keyHash % LeafCount);

    /// <summary>Returns true if every tree has this node.</summary>
    public static bool HasNode(int level, int index) => index >= 0 && index < level switch { 0 => 1, 1 => FanOut, LeafLevel => LeafCount, _ => 0 };

    /// <summary>Adds an item of a key. O(1). To remove the item, add the negative hash.</summary>
    /// <param name="keyHash">The result of <see cref="Core.Cluster.Placement.KeyHash"/>.</param>
    /// <param name="itemHash">The result of <see cref="ItemHash"/>.</param>
    public void Add(ulong keyHash, UInt128 itemHash)
    {
        if (_leaves == NoLeaves) _leaves = new UInt128[LeafCount];
        _root = null;
        ref var leaf = ref _leaves[LeafOf(keyHash)];
        leaf = unchecked(leaf + itemHash);
    }

    /// <summary>The hash of a node. For a leaf, this is its set hash.</summary>
    /// <exception cref="IndexOutOfRangeException">There is no such node (<see cref="HasNode"/>): a programming error.</exception>
    public UInt128 Node(int level, int index)
    {
        if (level == LeafLevel) return _leaves[index];
        Span<byte> children = stackalloc byte[FanOut * 16];
        for (var child = 0; child < FanOut; child++)
            BinaryPrimitives.WriteUInt128LittleEndian(children[(child * 16)..], Node(level + 1, (index * FanOut) + child));
        return XxHash128.HashToUInt128(children);
    }
}
