using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Items;

/// <summary>Divides large keys into pieces, so that no message and no buffer has to hold a whole key.</summary>
/// <remarks>
/// A piece is a range of paths. It never ends inside an element, a register or a counter, so it can be empty. A message has a maximum size,
/// and each copy of it takes memory. The pieces of a full transfer or a snapshot take effect together, because joining them one by one
/// would show halves of writes. So during a transfer, the receiver holds its old copy and the new one.
/// </remarks>
/// <param name="KeyBytesMax">A larger key is divided.</param>
/// <param name="PieceBytes">The approximate size of a piece.</param>
internal sealed record KeyPieces(long KeyBytesMax, long PieceBytes)
{
    /// <summary>True if each piece also has the notes and records that are needed to read its part of the value.</summary>
    /// <remarks>Such pieces overlap, so no replica can store them.</remarks>
    public bool AreReadable { get; init; }

    public bool Divides(ItemTree tree) =>
        tree.ByteCount > KeyBytesMax && tree.Root is ItemTree.Branch && !(AreReadable && ItemLayout.Of(tree.Type).Shape.PartsNeedEachOther);

    public int CountOf(ItemTree tree) => Divides(tree) ? (int)((tree.ByteCount + PieceBytes - 1) / PieceBytes) : 1;

    /// <summary>Writes a piece as <see cref="ItemCodec"/> writes a key. Returns false, and writes nothing, if it has no items.</summary>
    public bool TryWrite(WireWriter writer, Key key, ItemTree tree, int index, LocalIds ids)
    {
        var from = index == 0 ? [] : BoundAt(tree, index * PieceBytes);
        var to = index == CountOf(tree) - 1 ? null : BoundAt(tree, (index + 1) * PieceBytes);
        List<ItemView> items = [];
        if (AreReadable) AddReadable(items, tree, from, to);
        else Add(items, tree, from, to);
        if (items.Count == 0) return false;

        writer.WritePrefixed(key.Flat);
        writer.WriteCount(items.Count);
        foreach (var item in items) ItemCodec.WriteItem(writer, item, ids);
        return true;
    }

    /// <summary>The first path of the leaf that has this byte of the key, or the beginning of the datum that this path is in.</summary>
    private static byte[] BoundAt(ItemTree tree, long offset)
    {
        var node = tree.Root;
        while (node is ItemTree.Branch branch)
        {
            var child = 0;
            for (; offset >= ItemTree.BytesOf(branch.Children[child]); child++) offset -= ItemTree.BytesOf(branch.Children[child]);
            node = branch.Children[child];
        }

        var first = new ItemTree(node).GetEnumerator();
        first.MoveNext();
        var path = first.Current.Path;
        var lastNode = ItemPath.LastNodeOf(path, out var type);
        return ItemLayout.Of(type).Shape.HasParts || !ItemPath.IsOfValue(path) ? path.ToArray() : path[..lastNode].ToArray();
    }

    private static void AddReadable(List<ItemView> items, ItemTree tree, byte[] from, byte[]? to)
    {
        byte[] notes = [tree.RootByte, ItemPath.Removed];
        byte[] afterNotes = [tree.RootByte, ItemPath.Unseen];
        var endOfValue = to is not null && to.AsSpan().SequenceCompareTo(notes) < 0 ? to : null;
        Add(items, tree, from, endOfValue ?? notes);
        if (items.Count == 0) return;

        Add(items, tree, [.. notes, .. from.Skip(1)], endOfValue is null ? afterNotes : [.. notes, .. endOfValue.Skip(1)]);
        Add(items, tree, afterNotes, to: null);
    }

    private static void Add(List<ItemView> items, ItemTree tree, byte[] from, byte[]? to)
    {
        foreach (ref readonly var item in tree.From(from))
        {
            if (to is not null && item.Path.SequenceCompareTo(to) >= 0) return;
            items.Add(item);
        }
    }
}
