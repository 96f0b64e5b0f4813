using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace GossipCluster.Core.Data.Items;

/// <summary>The live items of one key: an immutable B+ tree, ordered by path, whose leaves are packed bytes.</summary>
/// <remarks>
/// A small key is a single leaf, and a leaf is a plain array: a counter with three shares takes about 50 bytes. A set of 100,000 elements has four
/// levels. An edit copies one leaf and the branches above it: O(log n). Because a tree is immutable, staged batches, frozen transfers and readers can
/// share it without locks or copies.
/// <para>
/// Leaf: items one after another, each as varint path length, path, varint slot, varint counter, varint payload length, payload. The slot is the
/// index of the replica id in the <see cref="ReplicaTable"/> of the replica, so a tree cannot be used in another replica. Items with the same path
/// are in no particular order and may continue in the next leaf.
/// </para>
/// <para>
/// Branch: children with separators. Every path below child i is at least separator i and at most separator i + 1. It can equal separator i + 1 only
/// if items with that path are in both children.
/// </para>
/// </remarks>
public readonly struct ItemTree
{
    /// <summary>A leaf is split when it exceeds this many bytes. A single item may be larger and then has its own leaf.</summary>
    internal const int LeafBytesMax = 768;

    /// <summary>The largest <see cref="PackedLeaf"/>. A branch and its leaves would add a fifth to a key of this size.</summary>
    public const int PackedLeafBytesMax = 2048;

    /// <summary>A branch is split when it has more children than this.</summary>
    internal const int FanOutMax = 32;

    private readonly object? _root;

    internal ItemTree(object? root) => _root = root;

    /// <summary>The empty tree: the key does not exist.</summary>
    public static ItemTree Empty => default;

    /// <summary>True for a key without items.</summary>
    public bool IsEmpty => _root is null;

    /// <summary>The data type of the key. The tree must not be empty.</summary>
    public DataType Type => ItemPath.TypeOf(RootByte);

    /// <summary>The first byte of all paths. The tree must not be empty.</summary>
    public byte RootByte
    {
        get
        {
            // The length of a short path takes one byte.
            if (_root is byte[] and [< 0x80, var root, ..]) return root;

            var items = GetEnumerator();
            items.MoveNext();
            return items.Current.Path[0];
        }
    }

    /// <summary>True if items of the key can expire. The tree must not be empty.</summary>
    public bool CanExpire => RootByte is var root && (ItemPath.IsTimed(root) || LastNodeBelow(root) >= ItemPath.Life);

    /// <summary>The total size of all leaves, in bytes.</summary>
    public int ByteCount => BytesOf(_root);

    /// <summary>The bytes of its only leaf, or a <see cref="Branch"/>. Null if it is empty.</summary>
    public object? Root => _root;

    /// <summary>Enumerates all items, ordered by path.</summary>
    public Enumerator GetEnumerator() => new(_root, [], Match.From);

    /// <summary>Divides the items into trees of at most this size, in order. A single leaf may be larger.</summary>
    /// <param name="bytesMax">The size.</param>
    /// <param name="prefix">Trees that cannot have a path with this prefix are left out. The others may also have other paths.</param>
    public SliceEnumerator Slices(int bytesMax, ReadOnlySpan<byte> prefix = default)
    {
        if (_root is not Branch branch || branch.Bytes <= bytesMax) return new SliceEnumerator(this, null);
        List<ItemTree> slices = [];
        AddSlices(branch, bytesMax, prefix, slices);
        return new SliceEnumerator(default, slices);
    }

    /// <summary>Enumerates the branches whose children are leaves, or the only leaf. Unlike <see cref="Slices"/>, it is lazy.</summary>
    /// <param name="prefix">Trees that cannot have a path with this prefix are left out.</param>
    /// <param name="fromEnd">True for the reverse order.</param>
    public IEnumerable<ItemTree> LowestBranches(byte[] prefix, bool fromEnd)
    {
        if (_root is not Branch { Children: [Branch, ..] } branch) return [this];

        var first = branch.FirstFor(prefix);
        var count = 1;
        while (first + count < branch.Children.Length && branch.Separators[first + count].AsSpan().StartsWith(prefix)) count++;
        var children = branch.Children.Skip(first).Take(count);
        return (fromEnd ? children.Reverse() : children).SelectMany(child => new ItemTree(child).LowestBranches(prefix, fromEnd));
    }

    /// <summary>Enumerates the items that have exactly this path.</summary>
    public Enumerator At(ReadOnlySpan<byte> path) => new(_root, path, Match.Exact);

    /// <summary>Enumerates the items whose path starts with this prefix.</summary>
    public Enumerator Below(ReadOnlySpan<byte> prefix) => new(_root, prefix, Match.Prefix);

    /// <summary>Enumerates the items that have this path or a greater one.</summary>
    public Enumerator From(ReadOnlySpan<byte> path) => new(_root, path, Match.From);

    /// <summary>The number of items. O(n).</summary>
    internal int Count()
    {
        var count = 0;
        foreach (ref readonly var _ in this) count++;
        return count;
    }

    /// <summary>The earliest time that any item names as its end; <see cref="Lifespan.Never"/> if there is none. O(n).</summary>
    internal long FirstEnd()
    {
        var end = Lifespan.Never;
        foreach (ref readonly var item in this)
        {
            if (item.HasLifespan) end = Math.Min(end, item.Lifespan.Until);
        }

        return end;
    }

    /// <summary>True if an item has exactly this path.</summary>
    public bool AnyAt(ReadOnlySpan<byte> path) => At(path).MoveNext();

    /// <summary>The second byte of the last path that begins with <see cref="RootByte"/>. Notes and records come last.</summary>
    internal byte LastNodeBelow(byte root)
    {
        if (_root is not byte[] leaf) return PathBefore([root, byte.MaxValue])[1];

        byte node = 0;
        for (var offset = 0; offset < leaf.Length;)
        {
            var path = ItemView.Skip(leaf, ref offset);
            if (path[0] == root) node = path[1];
        }

        return node;
    }

    /// <summary>The greatest path that is less than this one; empty if there is none. O(log n).</summary>
    public ReadOnlySpan<byte> PathBefore(scoped ReadOnlySpan<byte> path)
    {
        ReadOnlyMemory<byte> last = default;
        if (_root is not Branch branch)
        {
            foreach (ref readonly var item in this)
            {
                if (item.Path.SequenceCompareTo(path) < 0) last = item.PathMemory;
            }

            return last.Span;
        }

        for (var child = branch.FirstFor(path); child >= 0; child--)
        {
            if (new ItemTree(branch.Children[child]).PathBefore(path) is { IsEmpty: false } found) return found;
        }

        return default;
    }

    /// <summary>The size of the items whose path is less than this one, in bytes. O(log n).</summary>
    public int BytesBefore(ReadOnlySpan<byte> path)
    {
        var bytes = 0;
        var node = _root;
        while (node is Branch branch)
        {
            var child = branch.FirstFor(path);
            for (var i = 0; i < child; i++) bytes += BytesOf(branch.Children[i]);
            node = branch.Children[child];
        }

        var leaf = (byte[]?)node ?? [];
        for (var offset = 0; offset < leaf.Length;)
        {
            var start = offset;
            ItemView.Read(leaf, ref offset, out var item);
            if (item.Path.SequenceCompareTo(path) >= 0) return bytes + start;
        }

        return bytes + leaf.Length;
    }

    /// <summary>Adds up increments with ids, whether a note hides them or not. O(log n), see <see cref="IdTally"/>.</summary>
    /// <param name="pathFrom">The least path. It begins with the place of one counter and <see cref="ItemPath.Write"/>.</param>
    /// <param name="pathTo">The least path that is left out: at most that place and the byte after <see cref="ItemPath.Write"/>.</param>
    /// <param name="table">The replica ids of the slots. If the amounts of one id differ, the least dot counts.</param>
    internal IdSum SumOfIds(ReadOnlySpan<byte> pathFrom, ReadOnlySpan<byte> pathTo, ReplicaTable table) =>
        IdTally.Of(this, pathFrom, pathTo, table).Sum;

    /// <summary>True if both are the same tree in memory, or equal single leaves. If false, the items may still be the same.</summary>
    /// <remarks>A read of a packed key can make a new leaf.</remarks>
    public bool IsSameAs(ItemTree other) => ReferenceEquals(_root, other._root)
        || (_root is byte[] { Length: <= PackedLeafBytesMax } leaf && other._root is byte[] bytes && leaf.AsSpan().SequenceEqual(bytes));

    /// <summary>Up to which size the key of an item is one leaf.</summary>
    internal static int OnlyLeafBytesMax(ReadOnlySpan<byte> path) =>
        !path.IsEmpty && ItemLayout.OfKey(path).Shape.IsPacked ? PackedLeafBytesMax : LeafBytesMax;

    internal static int BytesOf(object? node) => node switch
    {
        null => 0,
        byte[] leaf => leaf.Length,
        Branch branch => branch.Bytes,
        _ => throw new System.Diagnostics.UnreachableException(),
    };

    private static void AddSlices(Branch branch, int bytesMax, ReadOnlySpan<byte> prefix, List<ItemTree> slices)
    {
        var first = branch.FirstFor(prefix);
        for (var i = first; i < branch.Children.Length && (i == first || branch.Separators[i].AsSpan().StartsWith(prefix)); i++)
        {
            if (branch.Children[i] is Branch child && child.Bytes > bytesMax) AddSlices(child, bytesMax, prefix, slices);
            else slices.Add(new ItemTree(branch.Children[i]));
        }
    }

    /// <summary>Enumerates the slices of a tree. For a small tree it allocates nothing.</summary>
    public struct SliceEnumerator(ItemTree only, List<ItemTree>? several)
    {
        private int _count;

        /// <summary>The current slice.</summary>
        public readonly ItemTree Current => several?[_count - 1] ?? only;

        /// <summary>For <c>foreach</c>.</summary>
        public readonly SliceEnumerator GetEnumerator() => this;

        /// <summary>Goes to the next slice. Returns false after the last one.</summary>
        public bool MoveNext() => ++_count <= (several?.Count ?? 1);
    }

    /// <summary>An inner node. <c>Separators[0]</c> is null, because the first child needs no lower bound.</summary>
    public sealed class Branch
    {
        internal readonly object[] Children;
        internal readonly byte[]?[] Separators;
        internal readonly int Bytes;

        internal Branch(object[] children, byte[]?[] separators)
            : this(children, separators, 0)
        {
            foreach (var child in children) Bytes += BytesOf(child);
        }

        private Branch(object[] children, byte[]?[] separators, int bytes) => (Children, Separators, Bytes) = (children, separators, bytes);

        /// <summary>The tally of a branch that has only increments of one counter; null until a reader has needed it.</summary>
        internal IdTally? Ids { get; set; }

        /// <summary>The sum of the hashes of all items below; null until a reader has needed it.</summary>
        internal StrongBox<UInt128>? Digest { get; set; }

        /// <summary>Returns this branch with one child replaced. Does not read the other children, because in a large tree each read is a cache miss.</summary>
        internal Branch With(int index, object child)
        {
            object[] children = [.. Children];
            children[index] = child;
            return new Branch(children, Separators, Bytes - BytesOf(Children[index]) + BytesOf(child));
        }

        /// <summary>The index of the first child that may contain the path: the last one whose separator is less than the path.</summary>
        internal int FirstFor(ReadOnlySpan<byte> path)
        {
            if (path.IsEmpty) return 0;
            int low = 0, high = Children.Length - 1;
            while (low < high)
            {
                var middle = (low + high + 1) >>> 1;
                if (Separators[middle].AsSpan().SequenceCompareTo(path) < 0) low = middle;
                else high = middle - 1;
            }

            return low;
        }

        /// <summary>The index of the last child that may contain the path: the last one whose separator is at most the path. Not less than
        /// <paramref name="first"/>.</summary>
        internal int LastFor(ReadOnlySpan<byte> path, int first)
        {
            // Fast path: it is nearly always the first child too.
            if (first == Children.Length - 1 || Separators[first + 1].AsSpan().SequenceCompareTo(path) > 0) return first;
            int low = first + 1, high = Children.Length - 1;
            while (low < high)
            {
                var middle = (low + high + 1) >>> 1;
                if (Separators[middle].AsSpan().SequenceCompareTo(path) <= 0) low = middle;
                else high = middle - 1;
            }

            return low;
        }
    }

    /// <summary>Which items an enumerator returns for its path.</summary>
    internal enum Match { Exact, Prefix, From }

    /// <summary>Enumerates the items of a range, ordered by path.</summary>
    [SuppressMessage("Performance", "CA1815", Justification = "An enumerator is not compared.")]
    public ref struct Enumerator
    {
        private readonly object? _root;
        private readonly ReadOnlySpan<byte> _path;
        private readonly Match _match;

        // The branches above the current leaf. Created only when the enumeration continues in a second leaf, which is rare when it looks for one path.
        private (Branch Node, int Child)[]? _stack;
        private int _depth;
        private byte[]? _leaf;
        private int _next;
        private ItemView _current;

        internal Enumerator(object? root, ReadOnlySpan<byte> path, Match match)
        {
            _root = root;
            _path = path;
            _match = match;
            while (root is Branch branch) root = branch.Children[branch.FirstFor(path)];
            _leaf = (byte[]?)root;
            if (_leaf is null || path.Length < 2) return;

            _next = path.Length < sizeof(uint) ? OffsetOfNode(_leaf, path[0], path[1]) : OffsetOfStart(_leaf, path);
        }

        /// <summary>For <c>foreach</c>.</summary>
        public readonly Enumerator GetEnumerator() => this;

        /// <summary>The current item. It is valid until the next step.</summary>
        public readonly ref readonly ItemView Current => ref Unsafe.AsRef(in _current);

        /// <summary>Goes to the next item. Returns false after the last one.</summary>
        public bool MoveNext()
        {
            while (_leaf is not null)
            {
                while (_next < _leaf.Length)
                {
                    ItemView.Read(_leaf, ref _next, out _current);
                    if (_path.IsEmpty && _match != Match.Exact) return true;
                    var path = _current.Path;
                    if (_match == Match.Prefix && path.StartsWith(_path)) return true;
                    var order = path.SequenceCompareTo(_path);
                    if (order < 0) continue;
                    if (order == 0 || _match == Match.From) return true;
                    _leaf = null;
                    return false;
                }

                NextLeaf();
            }

            return false;
        }

        /// <summary>Skips the items that two bytes show to be less. Most searches are for notes, which follow the whole value.</summary>
        private static int OffsetOfNode(byte[] leaf, byte root, byte node)
        {
            for (var offset = 0; offset < leaf.Length;)
            {
                var start = offset;
                if (ItemView.Skip(leaf, ref offset) is not [var first, var second, ..] || first != root || second >= node) return start;
            }

            return leaf.Length;
        }

        /// <summary>The same with four bytes, which include the length of a field's name.</summary>
        private static int OffsetOfStart(byte[] leaf, ReadOnlySpan<byte> wanted)
        {
            var least = BinaryPrimitives.ReadUInt32BigEndian(wanted);
            for (var offset = 0; offset < leaf.Length;)
            {
                var start = offset;
                var path = ItemView.Skip(leaf, ref offset);
                var isLess = BinaryPrimitives.TryReadUInt32BigEndian(path, out var own) ? own < least : path.SequenceCompareTo(wanted) < 0;
                if (!isLess) return start;
            }

            return leaf.Length;
        }

        private void Descend(object node, bool leftmost)
        {
            while (node is Branch branch)
            {
                var child = leftmost ? 0 : branch.FirstFor(_path);
                _stack![_depth++] = (branch, child);
                node = branch.Children[child];
            }

            _leaf = (byte[])node;
            _next = 0;
        }

        private void NextLeaf()
        {
            _leaf = null;
            if (_stack is null)
            {
                if (_root is not Branch) return;

                // 16 levels are enough: such a tree with 32 children per branch has more leaves than fit in memory.
                _stack = new (Branch, int)[16];
                Descend(_root, leftmost: false);
                _leaf = null;
            }

            while (_depth > 0)
            {
                ref var frame = ref _stack![_depth - 1];
                if (++frame.Child < frame.Node.Children.Length)
                {
                    Descend(frame.Node.Children[frame.Child], leftmost: true);
                    return;
                }

                _depth--;
            }
        }
    }
}
