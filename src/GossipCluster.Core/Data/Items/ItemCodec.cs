using GossipCluster.Core.Causality;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Items;

/// <summary>The wire form of a key's items: varint count, then for each item its path, the number of its replica id, its counter and its payload.</summary>
internal static class ItemCodec
{
    /// <summary>The most bytes that the lengths and the dot of an item take.</summary>
    public const int OverheadBytesMax = 18;

    [field: ThreadStatic]
    private static WireWriter Scratch => field ??= new WireWriter(ItemTree.PackedLeafBytesMax);

    /// <summary>Writes the items. Pauses only inside a key that is larger than a slice.</summary>
    public static Sliced Write(WireWriter writer, ItemTree tree, LocalIds ids, Slicer slicer)
    {
        if (tree.ByteCount > slicer.SliceBytes) return WriteInSlices(writer, tree, ids, slicer);
        WriteCount(writer, tree.Count(), tree);
        WriteItems(writer, tree, ids);
        return default;
    }

    /// <summary>Reads items, with the current names of their dots. If the input is malformed, the result is incomplete and the cursor has the error.</summary>
    public static async Sliced<ItemTree> Read(WireCursor input, int[] slots, ReplicaTable table, KeyEditor editor, Slicer slicer)
    {
        if (TryReadLastLeaf(input, slots, table) is { } leaf)
        {
            await slicer.Visit(leaf.ByteCount);
            return leaf;
        }

        editor.Start(ItemTree.Empty, slicer);
        var (left, last) = (-1, default(ItemEdit));
        while (left != 0 && input.Error is null)
        {
            var reader = input.Open();
            var start = reader.Position;
            if (left < 0) left = reader.ReadCount(4);
            for (; left > 0 && !reader.Failed && reader.Position - start <= slicer.SliceBytes; left--)
            {
                var item = ReadItem(ref reader, slots, table, last.Path.Span);
                if (reader.Failed) break;

                last = ItemEdit.Add(PartOf(input.Bytes, item.Path), item.Slot, item.Counter, PartOf(input.Bytes, item.Payload));
                editor.Add(last);
            }

            var bytes = input.Save(ref reader);
            await editor.Visit(bytes);
        }

        return editor.Apply();
    }

    /// <summary>Reads items straight into one leaf. Returns null, and leaves the reader alone, if they need more or are malformed.</summary>
    public static ItemTree? TryReadLeaf(ref WireReader input, int[] slots, ReplicaTable table, WireWriter leaf)
    {
        var reader = input;
        var before = ReadOnlySpan<byte>.Empty;
        leaf.Clear();
        for (var left = reader.ReadCount(4); left > 0; left--)
        {
            var item = ReadItem(ref reader, slots, table, before);
            if (reader.Failed || leaf.Length + item.Path.Length + item.Payload.Length > ItemTree.OnlyLeafBytesMax(item.Path)) return null;

            ItemView.Write(leaf, item.Path, item.Slot, item.Counter, item.Payload);
            before = item.Path;
        }

        if (leaf.Length == 0 || leaf.Length > ItemTree.OnlyLeafBytesMax(before)) return null;

        input = reader;
        return new ItemTree(leaf.ToArray());
    }

    public static void WriteItem(WireWriter writer, in ItemView item, LocalIds ids)
    {
        writer.WritePrefixed(item.Path);
        writer.WriteCount(ids.IndexOf(item.Slot));
        writer.WriteVarint((ulong)item.Counter);
        writer.WritePrefixed(item.StoredPayload.Span);
    }

    /// <summary>Tries only near the end of the input, as in the answer to a read. A failed try would read a large key twice.</summary>
    private static ItemTree? TryReadLastLeaf(WireCursor input, int[] slots, ReplicaTable table)
    {
        var reader = input.Open();
        if (input.Error is not null || reader.Remaining > ItemTree.PackedLeafBytesMax) return null;

        var leaf = TryReadLeaf(ref reader, slots, table, Scratch);
        if (leaf is not null) input.Save(ref reader);
        return leaf;
    }

    private static async Sliced WriteInSlices(WireWriter writer, ItemTree tree, LocalIds ids, Slicer slicer)
    {
        var count = 0;
        foreach (var slice in tree.Slices(slicer.SliceBytes))
        {
            count += slice.Count();
            await slicer.Visit(slice.ByteCount / 4);
        }

        WriteCount(writer, count, tree);
        foreach (var slice in tree.Slices(slicer.SliceBytes))
        {
            WriteItems(writer, slice, ids);
            await slicer.Visit(slice.ByteCount);
        }
    }

    private static void WriteCount(WireWriter writer, int count, ItemTree tree)
    {
        // Grow the buffer only once. The number of an id may need one byte more than its slot.
        writer.WriteCount(count);
        writer.GetSpan(tree.ByteCount + count + 16);
    }

    private static void WriteItems(WireWriter writer, ItemTree items, LocalIds ids)
    {
        foreach (ref readonly var item in items) WriteItem(writer, item, ids);
    }

    /// <summary>Reads the item after the one with the path <paramref name="before"/>.</summary>
    private static WireItem ReadItem(scoped ref WireReader reader, int[] slots, ReplicaTable table, scoped ReadOnlySpan<byte> before)
    {
        var path = reader.ReadPrefixed(OperationLimits.PathBytesMax);
        var slot = slots.Length == 0 ? -1 : slots[reader.ReadInt(slots.Length - 1, "the number of a replica id of this message")];
        var counter = reader.ReadLong();
        var payload = reader.ReadPrefixed();
        if (slot < 0 || counter is < 1 or > DotSet.CounterMax) reader.Fail("an item with a valid dot");
        if (!reader.Failed && !ItemPath.IsValid(path, payload)) reader.Fail("an item with a path and payload of this version");
        if (before.SequenceCompareTo(path) > 0) reader.Fail("items in the order of their paths");
        if (!reader.Failed) table.Resolve(ref slot, ref counter);
        return new WireItem { Path = path, Slot = slot, Counter = counter, Payload = payload };
    }

    public static Key ReadKey(ref WireReader reader)
    {
        var flat = reader.ReadPrefixed(Key.FlatBytesMax);
        if (!reader.Failed && !Key.IsFlat(flat)) reader.Fail("the flat form of a key");
        return reader.Failed ? default : Key.OfFlat(flat);
    }

    private static ReadOnlyMemory<byte> PartOf(ReadOnlyMemory<byte> input, ReadOnlySpan<byte> part) =>
        input.Span.Overlaps(part, out var offset) ? input.Slice(offset, part.Length) : ReadOnlyMemory<byte>.Empty;

    private readonly ref struct WireItem
    {
        public ReadOnlySpan<byte> Path { get; init; }

        public int Slot { get; init; }

        public long Counter { get; init; }

        public ReadOnlySpan<byte> Payload { get; init; }
    }
}
