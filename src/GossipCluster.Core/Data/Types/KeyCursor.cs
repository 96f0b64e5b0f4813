using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Types;

/// <summary>Reads a key while a write is staged. It is always at one place of the key, such as a field or an element.</summary>
public sealed class KeyCursor(ReplicaTable table)
{
    // From this size on, expired increments are superseded.
    private const int ExpiredBytesMax = 64 << 10;

    private readonly ItemPath.Builder _path = new();

    /// <summary>The items of the key, without the fields that the write has removed.</summary>
    public ItemTree Tree { get; set; }

    /// <summary>The items before the write.</summary>
    public ItemTree Original { get; private set; }

    /// <summary>Says which items of the key do not count; null if all do.</summary>
    public KeyNotes? Notes { get; private set; }

    /// <summary>The first byte of all paths.</summary>
    public byte Root { get; private set; }

    /// <summary>The replica ids of the slots.</summary>
    public ReplicaTable Table => table;

    /// <summary>Gives the write its dots.</summary>
    public DotSource Self { get; private set; }

    /// <summary>The current id of this replica.</summary>
    public ReplicaId SelfId => table[Self.Slot];

    /// <summary>The place of the cursor inside its key.</summary>
    public ReadOnlySpan<byte> Path => _path.Bytes;

    /// <summary>Disposing the result returns to this place.</summary>
    public Place Here => new(_path);

    /// <summary>The live items at this place.</summary>
    public ItemTree.Enumerator Items => Tree.At(Path);

    /// <summary>The live items at this place and below it.</summary>
    public ItemTree.Enumerator ItemsBelow => Tree.Below(Path);

    /// <summary>True if an item at this place counts.</summary>
    internal bool Exists
    {
        get
        {
            foreach (ref readonly var item in Items)
            {
                if (!IsRemoved(item)) return true;
            }

            return false;
        }
    }

    /// <summary>True if the key has a value.</summary>
    public bool HasValue => ValueReader.Exists(Tree, Notes);

    /// <summary>The value of the whole key; null if it has none.</summary>
    internal async Sliced<DataValue?> ReadValue(Slicer slicer)
    {
        ValueBuilder? value = null;
        foreach (var slice in Tree.Slices(slicer.SliceBytes))
        {
            var isEnd = false;
            foreach (ref readonly var item in slice)
            {
                isEnd = item.Path[0] != Root || !ItemPath.IsOfValue(item.Path);
                if (isEnd) break;
                ValueReader.Take(item, table, Notes, ref value);
            }

            if (isEnd) break;
            await slicer.Visit(slice.ByteCount);
        }

        return value is { HasValue: true } ? await value.ToValue(slicer) : null;
    }

    /// <summary>Begins at the top of a key.</summary>
    internal void Start(ItemTree tree, KeyNotes? notes, byte root, DotSource self)
    {
        (Tree, Notes, Root, Self) = (tree, notes, root, self);
        Original = tree;
        _path.Start(root);
    }

    /// <summary>Forgets the last key, which may be large and deleted.</summary>
    internal void Release()
    {
        Tree = default;
        Original = default;
        Notes = null;
    }

    /// <summary>Goes to a place below this one. Disposing the result returns.</summary>
    public Place Enter(byte node, ReadOnlySpan<byte> rest = default)
    {
        var place = new Place(_path);
        _path.Append(node);
        _path.Append(rest);
        return place;
    }

    /// <summary>Goes to a field of this map. Disposing the result returns.</summary>
    public Place Enter(FieldName field)
    {
        var place = new Place(_path);
        _path.EnterField(field);
        return place;
    }

    /// <summary>Goes from the top to the empty path, which is above the items of all types. Disposing the result returns.</summary>
    internal Place LeaveType()
    {
        var place = new Place(_path);
        _path.Truncate(0);
        return place;
    }

    /// <summary>Goes to any place of the key. The caller must move back before it disposes a <see cref="Place"/>.</summary>
    public void MoveTo(ReadOnlySpan<byte> path)
    {
        _path.Truncate(0);
        _path.Append(path);
    }

    /// <summary>The replica id in the dot of an item.</summary>
    public ReplicaId WriterOf(in ItemView item) => table[item.Slot];

    /// <summary>True if a live item does not count: a client removed it before it arrived here, or it has expired.</summary>
    public bool IsRemoved(in ItemView item) => Notes?.Has(item) == true;

    internal bool HasExpired(in ItemView item) => Notes?.HasExpired(item) == true;

    /// <summary>True if an expired item stays, because the key may have been renewed elsewhere (docs/design.md#time-and-expiry).</summary>
    internal bool IsKept(in ItemView item) => Tree.ByteCount <= ExpiredBytesMax && HasExpired(item);

    /// <summary>True if the item is part of the counter share of this replica, which only this replica replaces.</summary>
    /// <remarks>
    /// The shares of retired ids that were compacted into the current id are part of it. A share from before the replica was last emptied
    /// is not: the replica handed it off, and later shares already include it. It can only have come back in a late message.
    /// </remarks>
    internal bool IsOwnShare(in ItemView item) => item.Slot == Self.Slot && item.Counter > Self.OwnSince && !IsKept(item);

    /// <summary>Returns to the place before.</summary>
    public readonly struct Place(ItemPath.Builder path) : IDisposable
    {
        private readonly int _length = path.Length;

        /// <summary>Moves the cursor back to where it was.</summary>
        public void Dispose() => path.Truncate(_length);
    }
}

/// <summary>The dots of the replica that stages a write.</summary>
/// <param name="Slot">The slot of its current id.</param>
/// <param name="OwnSince">Its items up to this counter were made before it was last emptied or dropped hints.</param>
/// <param name="Next">The counter of the first dot that the write gets.</param>
public readonly record struct DotSource(int Slot, long OwnSince, long Next);
