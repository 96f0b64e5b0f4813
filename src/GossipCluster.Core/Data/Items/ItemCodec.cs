using GossipCluster.Core.Causality;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Items;

/// <summary>The wire form of a key's items: varint count, then for each item its path, the number of its replica id, its counter and its payload.</summary>
internal static class ItemCodec
{
    public static void Write(WireWriter writer, ItemTree tree, LocalIds ids)
    {
        var count = 0;
        foreach (ref readonly var _ in tree) count++;
        writer.WriteCount(count);
        WriteItems(writer, tree, ids);
    }

    /// <summary>Writes a large key in slices.</summary>
    public static IEnumerable<Pause> Write(WireWriter writer, ItemTree tree, LocalIds ids, Slicer slicer)
    {
        // The index of an id may need more bytes than its slot, so reserve extra space.
        var (items, count) = (new WireWriter(tree.ByteCount + (tree.ByteCount / 8)), 0);
        foreach (var slice in tree.Slices(slicer.SliceBytes))
        {
            count += WriteItems(items, slice, ids);
            if (slicer.IsFullAfter(slice.ByteCount)) yield return default;
        }

        writer.WriteCount(count);
        writer.WriteBytes(items.Written);
    }

    /// <summary>Writes items without their count, and returns it.</summary>
    private static int WriteItems(WireWriter writer, ItemTree tree, LocalIds ids)
    {
        var count = 0;
        foreach (ref readonly var item in tree)
        {
            count++;
            writer.WritePrefixed(item.Path);
            writer.WriteCount(ids.IndexOf(item.Slot));
            writer.WriteVarint((ulong)item.Counter);
            writer.WritePrefixed(item.StoredPayload.Span);
        }

        return count;
    }

    /// <summary>Reads items as edits that add them, sorted by path, with the current names of their dots. The edits share the memory of the input.</summary>
    public static ItemEdit[] Read(ref WireReader reader, ReadOnlyMemory<byte> input, int[] slots, ReplicaTable table)
    {
        var items = new ItemEdit[reader.ReadCount(4)];
        for (var i = 0; i < items.Length && !reader.Failed; i++) items[i] = ReadOne(ref reader, input, slots, table, i == 0 ? [] : items[i - 1].Path.Span);
        return reader.Failed ? [] : items;
    }

    /// <summary>Reads the item after the one with the path <paramref name="before"/>.</summary>
    public static ItemEdit ReadOne(ref WireReader reader, ReadOnlyMemory<byte> input, int[] slots, ReplicaTable table, scoped ReadOnlySpan<byte> before)
    {
        var path = Slice(input, reader.ReadPrefixed(OperationLimits.PathBytesMax).Length, reader.Position);
        var slot = slots.Length == 0 ? -1 : slots[reader.ReadInt(slots.Length - 1, "the number of a replica id of this message")];
        var counter = reader.ReadLong();
        var payload = Slice(input, reader.ReadPrefixed().Length, reader.Position);
        if (slot < 0 || counter is < 1 or > DotSet.CounterMax) reader.Fail("an item with a valid dot");
        if (!reader.Failed && !ItemPath.IsValid(path.Span, payload.Span)) reader.Fail("an item with a path and payload of this version");
        if (before.SequenceCompareTo(path.Span) > 0) reader.Fail("items in the order of their paths");
        if (!reader.Failed) table.Resolve(ref slot, ref counter);
        return ItemEdit.Add(path, slot, counter, payload);
    }

    public static Key ReadKey(ref WireReader reader)
    {
        var flat = reader.ReadPrefixed(Key.FlatBytesMax);
        if (!reader.Failed && !Key.IsFlat(flat)) reader.Fail("the flat form of a key");
        return reader.Failed ? default : Key.OfFlat(flat);
    }

    private static ReadOnlyMemory<byte> Slice(ReadOnlyMemory<byte> input, int length, int end) => input.Slice(end - length, length);
}
