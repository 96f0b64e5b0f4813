using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>Some keys of a full transfer or a snapshot, or one piece of a key.</summary>
/// <remarks>
/// <code>
/// version(1) transfer(8) varint(from) [varint(next)] ids varint(count), each: key(prefixed) items
/// </code>
/// Only version 2 has <c>next</c>. In version 1, each entry takes one place.
/// </remarks>
/// <param name="Transfer">The number of the transfer.</param>
/// <param name="From">The place at which it starts, see <see cref="FrozenReplica"/>.</param>
/// <param name="Next">The place at which the next chunk starts.</param>
/// <param name="Entries">The keys with their live items.</param>
internal sealed record TransferChunk(ulong Transfer, int From, int Next, (Key Key, ItemTree Items)[] Entries)
{
    private const byte FirstVersion = 1;
    private const byte VersionWithNext = 2;

    public static Record Write(ulong transfer, int from, int next, LocalIds ids, int count, ReadOnlySpan<byte> entries)
    {
        var hasNext = next != from + count;
        var head = new WireWriter(64);
        head.WriteByte(hasNext ? VersionWithNext : FirstVersion);
        head.WriteUInt64(transfer);
        head.WriteCount(from);
        if (hasNext) head.WriteCount(next);
        ids.Write(head);
        head.WriteCount(count);
        return new Record(RecordKind.TransferChunk, LargeBytes.Join(head.Written, entries));
    }

    /// <summary>Returns null if the input is malformed. The cursor then has the error.</summary>
    public static async Sliced<TransferChunk?> Read(WireCursor input, ReplicaTable table, Slicer slicer)
    {
        var head = input.Open();
        var version = head.ReadByte();
        if (version is not (FirstVersion or VersionWithNext)) head.Fail("a transfer chunk of version 1 or 2");
        var transfer = head.ReadUInt64();
        var from = head.ReadInt(int.MaxValue, "the index of a key");
        int? next = version == VersionWithNext ? head.ReadInt(int.MaxValue, "the index of a key") : null;
        var slots = LocalIds.Read(ref head, table);
        var entries = new (Key, ItemTree)[head.ReadCount(2)];
        input.Save(ref head);

        var editor = new KeyEditor();
        var leaf = new WireWriter(ItemTree.LeafBytesMax);
        for (var i = 0; i < entries.Length && input.Error is null; i++)
        {
            var reader = input.Open();
            var key = ItemCodec.ReadKey(ref reader);
            var small = ItemCodec.TryReadLeaf(ref reader, slots, table, leaf);
            input.Save(ref reader);
            entries[i] = (key, small ?? await ItemCodec.Read(input, slots, table, editor, slicer));
            await slicer.Visit(small?.ByteCount ?? 0);
        }

        if (!input.End("the end of a transfer chunk")) return null;

        return new TransferChunk(transfer, from, next ?? (from + entries.Length), entries);
    }
}
