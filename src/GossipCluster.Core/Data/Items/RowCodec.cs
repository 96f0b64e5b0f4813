using System.Buffers.Binary;
using System.IO.Hashing;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Items;

/// <summary>The bytes of a row: the items of one key, which never change.</summary>
/// <remarks>
/// <code>
/// row := version(1) key(prefixed) ids items checksum(8)        XXH3, with the number of the row as its seed
/// </code>
/// The dots keep the names that they had when the row was written. A reader translates them.
/// </remarks>
internal static class RowCodec
{
    private const byte Version = 1;

    public static void Write(WireWriter writer, long number, Key key, ItemTree items, ReplicaTable table)
    {
        var ids = new LocalIds(table);
        foreach (ref readonly var item in items) ids.IndexOf(item.Slot);

        var start = writer.Length;
        writer.WriteByte(Version);
        writer.WritePrefixed(key.Flat);
        ids.Write(writer);
        ItemCodec.Write(writer, items, ids, Slicer.Unlimited).GetResult();
        writer.WriteUInt64(XxHash3.HashToUInt64(writer.Written[start..], seed: number));
    }

    /// <summary>Returns the items with the names of a table; null if the bytes are damaged, or belong to another row or key.</summary>
    public static ItemTree? Read(ReadOnlyMemory<byte> row, long number, Key key, ReplicaTable names)
    {
        if (row.Length <= sizeof(ulong)) return null;

        var body = row[..^sizeof(ulong)];
        if (XxHash3.HashToUInt64(body.Span, seed: number) != BinaryPrimitives.ReadUInt64LittleEndian(row.Span[body.Length..])) return null;

        var input = new WireCursor(body);
        var head = input.Open();
        if (head.ReadByte() != Version || !head.ReadPrefixed().SequenceEqual(key.Flat)) return null;

        var slots = LocalIds.Read(ref head, names);
        input.Save(ref head);
        var items = ItemCodec.Read(input, slots, names, new KeyEditor(), Slicer.Unlimited).GetResult();
        return input.End("the end of a row") && !items.IsEmpty ? items : null;
    }
}
