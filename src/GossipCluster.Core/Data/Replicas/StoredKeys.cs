using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>Writes a frozen table of keys into a snapshot, as a transfer from the replica to itself.</summary>
/// <remarks>
/// <code>
/// page record := version(1) transfer(8) own(1) varint(bits) varint(depth) page
/// </code>
/// Small keys stay in their <see cref="KeyPage"/>s, so that a start need not pack them again. The other keys follow their page as
/// <see cref="TransferChunk"/>s. The hash tree, the times of expiry and the queues of the cleanup are not stored. A start computes them
/// from the items, so they cannot disagree with them.
/// </remarks>
internal sealed class StoredKeys(DurableState durable, ReplicaTable names, ulong transfer, KeyBucket[] buckets)
{
    private const byte Version = 1;

    private int _placeCount;

    private KeyPieces Pieces => new(durable.Options.LargeKeyBytes, durable.Options.LargeKeyBytes);

    /// <summary>True for the keys of the replica, and false for those of a transfer that it is receiving.</summary>
    public required bool IsOwnState { get; init; }

    /// <summary>Reads a page record, and returns what adds its keys to a transfer.</summary>
    public static Action ReadPage(ref WireReader reader, IncomingTransfer incoming)
    {
        if (reader.ReadByte() != Version) reader.Fail("a page of version 1");
        var transfer = reader.ReadUInt64();
        var isOwnState = reader.ReadByte() != 0;
        var bits = reader.ReadInt((1 << KeyTable.DepthMax) - 1, "the bits of a range");
        var range = new HashRange((uint)bits, reader.ReadInt(KeyTable.DepthMax, "the depth of a range"));
        var page = KeyPage.Read(ref reader);
        return () => incoming.Keep(transfer, range, page, isOwnState);
    }

    /// <summary>The records with all keys, and the new rows before their stubs. Null is a pause in a large key.</summary>
    public IEnumerable<Record?> InSlices(int bytesMax, SnapshotRows? rows)
    {
        foreach (var bucket in buckets)
        {
            List<(Key, ItemTree)> stubs = [];
            foreach (var entry in rows is { Cools: true } ? bucket.Fitting(durable.Cold) : [])
            {
                if (rows!.TryAdd(entry, names) is not { } stub) continue;

                stubs.Add((entry.Key, stub.ToKept()));
                yield return RowOf(entry, stub);
            }

            foreach (var (page, loose) in (stubs.Count == 0 ? bucket : bucket.With(stubs)).AsStored())
            {
                if (rows is not null) page.AddRows(rows.Needed);
                yield return RecordOf(loose.Range, page);
                foreach (var chunk in ChunksOf(loose, bytesMax, rows)) yield return chunk;
            }
        }
    }

    /// <summary>After all keys: the record that puts them into effect.</summary>
    public Record End(DotSet clock, IReadOnlyList<Record> idCompactions) =>
        new FrozenReplica(transfer, clock, names, [], Pieces, idCompactions) { PlacesBefore = _placeCount }.End();

    /// <summary>After all keys: a chunk without keys, which makes the reader expect this place next.</summary>
    public Record ContinueAt(int place) => TransferChunk.Write(transfer, _placeCount, place, new LocalIds(durable.Table), count: 0, []);

    /// <summary>A stub stays loose only if its page is full and cannot be split. The snapshot then has its items.</summary>
    private IEnumerable<Record?> ChunksOf(KeyBucket loose, int bytesMax, SnapshotRows? rows)
    {
        rows?.Needed.AddRange(loose.Entries(cold: null).Where(entry => entry.IsCold).Select(entry => entry.Stub!.Value.Row));

        var slicer = new Slicer(durable.Options.SliceBytes);
        var others = new FrozenReplica(transfer, DotSet.Empty, names, [loose], Pieces, [])
        {
            PlacesBefore = _placeCount,
            Cold = durable.Cold,
        };
        for (var next = 0; next < others.PlaceCount;)
        {
            var work = others.Chunk(next, bytesMax, slicer.Reset());
            for (; slicer.IsPaused; slicer.RunSlice()) yield return null;
            (var chunk, next) = work.GetResult();
            yield return chunk;
        }

        _placeCount += others.PlaceCount;
    }

    private Record RowOf(KeyEntry entry, Stub stub)
    {
        var writer = new WireWriter(stub.ItemBytes + entry.Key.Flat.Length + 256);
        writer.WriteUInt64((ulong)stub.Row);
        RowCodec.Write(writer, stub.Row, entry.Key, entry.Value, durable.Table);
        return new Record(RecordKind.Row, writer.From(0));
    }

    private Record RecordOf(HashRange range, KeyPage page)
    {
        var writer = new WireWriter(page.ByteCount + (page.Count * sizeof(uint)) + 1024);
        writer.WriteByte(Version);
        writer.WriteUInt64(transfer);
        writer.WriteByte(IsOwnState ? (byte)1 : (byte)0);
        writer.WriteCount((int)range.Bits);
        writer.WriteCount(range.Depth);
        page.Write(writer);
        return new Record(RecordKind.Page, writer.From(0));
    }
}
