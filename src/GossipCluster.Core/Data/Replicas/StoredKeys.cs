using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>Writes a frozen table of keys into a snapshot, as a transfer from the replica to itself.</summary>
/// <remarks>
/// <code>
/// page record := version(1) transfer(8) varint(bits) varint(depth) page
/// </code>
/// Small keys stay in their <see cref="KeyPage"/>s, so that a start need not pack them again. The other keys follow their page as
/// <see cref="TransferChunk"/>s. The hash tree, the times of expiry and the queues of the cleanup are not stored. A start computes them
/// from the items, so they cannot disagree with them.
/// </remarks>
internal sealed class StoredKeys(DurableState durable, ulong transfer, KeyBucket[] buckets)
{
    private const byte Version = 1;

    private int _placeCount;

    private KeyPieces Pieces => new(durable.Options.LargeKeyBytes, durable.Options.LargeKeyBytes);

    /// <summary>Reads a page record, and returns what adds its keys to a transfer.</summary>
    public static Action ReadPage(ref WireReader reader, IncomingTransfer incoming)
    {
        if (reader.ReadByte() != Version) reader.Fail("a page of version 1");
        var transfer = reader.ReadUInt64();
        var bits = reader.ReadInt((1 << KeyTable.DepthMax) - 1, "the bits of a range");
        var range = new HashRange((uint)bits, reader.ReadInt(KeyTable.DepthMax, "the depth of a range"));
        var page = KeyPage.Read(ref reader);
        return () => incoming.Keep(transfer, range, page);
    }

    /// <summary>The records with all keys. Null is a pause in a large key.</summary>
    public IEnumerable<Record?> InSlices(int bytesMax)
    {
        var slicer = new Slicer(durable.Options.SliceBytes);
        foreach (var (page, loose) in buckets.SelectMany(bucket => bucket.AsStored()))
        {
            yield return RecordOf(loose.Range, page);

            var others = new FrozenReplica(transfer, DotSet.Empty, durable.Table, [loose], Pieces, []) { PlacesBefore = _placeCount };
            for (var next = 0; next < others.PlaceCount;)
            {
                var work = others.Chunk(next, bytesMax, slicer.Reset());
                for (; slicer.IsPaused; slicer.RunSlice()) yield return null;
                (var chunk, next) = work.GetResult();
                yield return chunk;
            }

            _placeCount += others.PlaceCount;
        }
    }

    /// <summary>After all keys: the record that puts them into effect.</summary>
    public Record End(DotSet clock, IReadOnlyList<Record> idCompactions) =>
        new FrozenReplica(transfer, clock, durable.Table, [], Pieces, idCompactions) { PlacesBefore = _placeCount }.End();

    /// <summary>After all keys: a chunk without keys, which makes the reader expect this place next.</summary>
    public Record ContinueAt(int place) => TransferChunk.Write(transfer, _placeCount, place, new LocalIds(durable.Table), count: 0, []);

    private Record RecordOf(HashRange range, KeyPage page)
    {
        var writer = new WireWriter(page.ByteCount + (page.Count * sizeof(uint)) + 1024);
        writer.WriteByte(Version);
        writer.WriteUInt64(transfer);
        writer.WriteCount((int)range.Bits);
        writer.WriteCount(range.Depth);
        page.Write(writer);
        return new Record(RecordKind.Page, writer.From(0));
    }
}
