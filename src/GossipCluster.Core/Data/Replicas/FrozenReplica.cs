using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>The durable state of a replica at one moment, to be sent or saved in chunks while the replica continues to change.</summary>
/// <remarks>
/// Freezing copies no keys (<see cref="KeyTable.Freeze"/>) and no items, because the trees of items are immutable. Each key has one
/// <i>place</i>, or one for each of its <see cref="KeyPieces"/>. A chunk is identified by its first place, so an interrupted transfer can
/// continue where it stopped while this object exists.
/// </remarks>
public sealed class FrozenReplica
{
    private const byte Version = 1;
    private readonly KeyBucket[] _buckets;
    private readonly int[] _placesOfBucket;
    private readonly KeyPieces _pieces;
    private readonly ReplicaTable _table;

    // The buffer of the thread's last chunk, for its next one. Null while a chunk is being built, which may pause.
    [ThreadStatic]
    private static WireWriter? _spareBody;

    internal FrozenReplica(
        ulong transfer, DotSet clock, ReplicaTable table, KeyBucket[] buckets, KeyPieces pieces, IReadOnlyList<Record> idCompactions)
    {
        Transfer = transfer;
        Clock = clock;
        IdCompactions = idCompactions;
        _table = table;
        _buckets = buckets;
        _pieces = pieces;
        _placesOfBucket = Array.ConvertAll(buckets, PlacesOf);
        KeyCount = buckets.Sum(bucket => bucket.Count);
        PlaceCount = _placesOfBucket.Sum();
    }

    /// <summary>The random number that identifies the transfer.</summary>
    public ulong Transfer { get; }

    /// <summary>The clock of the frozen state. The receiver has all of it when it has received all chunks.</summary>
    public DotSet Clock { get; }

    /// <summary>The number of keys to send.</summary>
    public int KeyCount { get; }

    /// <summary>The number of places: that of the keys, unless some are divided.</summary>
    public int PlaceCount { get; }

    /// <summary>Reads the cold keys; null if there are none. Their rows must stay while this object is in use.</summary>
    internal ColdRows? Cold { get; init; }

    /// <summary>In a backup: the time at which the items of a cold key must be visible. The other keys have only such items.</summary>
    internal long? VisibleAt { get; init; }

    /// <summary>In a snapshot: how many places the keys before these have taken. The records count from there.</summary>
    internal int PlacesBefore { get; init; }

    /// <summary>In a backup: how many of the keys are hidden. They are the last ones.</summary>
    internal int RecordCount { get; init; }

    /// <summary>The id compactions that are needed to understand the names of the dots.</summary>
    internal IReadOnlyList<Record> IdCompactions { get; }

    /// <summary>In a backup: a larger key that is not divided begins a chunk, for <see cref="LargeKeyAt"/>.</summary>
    internal long LargeBytesMin { get; init; } = long.MaxValue;

    /// <summary>The rows that it needs.</summary>
    internal IEnumerable<long> Rows => Entries.Where(entry => entry.IsCold).Select(entry => entry.Stub!.Value.Row);

    private IEnumerable<KeyEntry> Entries => _buckets.SelectMany(bucket => bucket.Entries(cold: null));

    /// <summary>Like <see cref="Chunk"/>. Returns null if the disk has not delivered a row.</summary>
    internal async Sliced<(Record Chunk, int Next)?> TryChunk(int from, int bytesMax, Slicer slicer)
    {
        try
        {
            return await Chunk(from, bytesMax, slicer);
        }
        catch (RowUnavailableException)
        {
            return null;
        }
    }

    /// <summary>Builds a chunk that has whole keys, or one piece of a key.</summary>
    /// <param name="from">0 to <see cref="PlaceCount"/> - 1: where the previous chunk ended.</param>
    /// <param name="bytesMax">The size at which the chunk ends, in bytes. The last key or the piece may go beyond it.</param>
    /// <param name="slicer">Pauses inside whole keys that are larger than a slice.</param>
    /// <returns>The chunk, and the place where the next one starts: <see cref="PlaceCount"/> after the last chunk.</returns>
    internal async Sliced<(Record Chunk, int Next)> Chunk(int from, int bytesMax, Slicer slicer)
    {
        (var body, _spareBody) = (_spareBody ?? new WireWriter(4 << 10), null);
        var ids = new LocalIds(_table);
        var next = from;
        var count = 0;
        RowsAhead? rows = null;
        foreach (var (entry, piece) in PlacesFrom(from))
        {
            if (entry.IsCold) rows ??= PlanRows(next, bytesMax - body.Length);

            var key = entry.Key;
            var tree = entry.IsCold ? await Load(entry, rows!, slicer) : entry.Value;
            if (piece is { } index)
            {
                if (count > 0) break;
                next++;
                if (_pieces.TryWrite(body, key, tree, index, ids)) count++;
                await slicer.Visit(body.Length);
                if (count > 0 || index == _pieces.CountOf(tree) - 1) break;
                continue;
            }

            if (count > 0 && tree.ByteCount > LargeBytesMin) break;

            body.WritePrefixed(key.Flat);
            await ItemCodec.Write(body, tree, ids, slicer);
            next++;
            count++;
            if (body.Length >= bytesMax) break;
        }

        var chunk = TransferChunk.Write(Transfer, PlacesBefore + from, PlacesBefore + next, ids, count, body.Written);
        body.Clear();
        if (chunk.Bytes.Length <= 2L * bytesMax) _spareBody = body;
        return (chunk, next);
    }

    /// <summary>True if the chunk that starts at this place has a piece of a key.</summary>
    internal bool IsPieceAt(int place) => PlaceCount > KeyCount && PlacesFrom(place).FirstOrDefault().Piece is not null;

    /// <summary>A large key that is not divided, without a copy of its items. Any thread may read it. Null for other places.</summary>
    internal (Key Key, ItemTree Tree, ReplicaTable Table)? LargeKeyAt(int place) =>
        PlacesFrom(place).FirstOrDefault() is (var entry, Piece: null) && entry.InMemory.ByteCount > LargeBytesMin
            ? (entry.Key, entry.Value, new ReplicaTable(_table))
            : null;

    /// <summary>Builds the last record of the transfer, which puts all chunks into effect at once.</summary>
    public Record End()
    {
        var writer = new WireWriter(128);
        writer.WriteByte(Version);
        writer.WriteUInt64(Transfer);
        writer.WriteCount(PlacesBefore + PlaceCount);
        Clock.Write(writer);
        writer.WriteCount(IdCompactions.Count);
        foreach (var idCompaction in IdCompactions) writer.WritePrefixed(idCompaction.Bytes.Span);
        return new Record(RecordKind.TransferEnd, writer.ToArray());
    }

    internal static (ulong Transfer, int Places, DotSet Clock, List<IdCompaction> IdCompactions) ReadEnd(ref WireReader reader)
    {
        if (reader.ReadByte() != Version) reader.Fail("the end of a transfer, version 1");
        var end = (reader.ReadUInt64(), reader.ReadInt(int.MaxValue, "a count of keys"), DotSet.Read(ref reader), IdCompactions: new List<IdCompaction>());
        var count = reader.ReadCount(ReplicaId.WireBytesMin);
        for (var i = 0; i < count && !reader.Failed; i++)
        {
            var inner = new WireReader(reader.ReadPrefixed());
            end.IdCompactions.Add(IdCompaction.Read(ref inner));
            if (!inner.AtEnd) reader.Fail("an id compaction");
        }

        return end;
    }

    private RowsAhead PlanRows(int place, int bytesMax)
    {
        var bytes = 0L;
        var rows = new RowsAhead(Cold!, _table);
        rows.Plan(PlacesFrom(place).Select(next => next.Entry).TakeWhile(entry => (bytes += entry.ByteCount) - entry.ByteCount < bytesMax));
        return rows;
    }

    private async Sliced<ItemTree> Load(KeyEntry entry, RowsAhead rows, Slicer slicer)
    {
        var items = await rows.ItemsOf(entry, slicer) ?? throw new RowUnavailableException(entry.Key);
        return VisibleAt is { } time ? await KeyScan.VisibleOf(items, _table, time, slicer) : items;
    }

    private int PlacesOf(KeyBucket bucket)
    {
        var places = bucket.Count;
        if (bucket.Bytes <= _pieces.KeyBytesMax) return places;
        foreach (var tree in bucket.BranchedTrees) places += _pieces.CountOf(tree) - 1;
        return places;
    }

    /// <summary>The piece is null for a whole key.</summary>
    private IEnumerable<(KeyEntry Entry, int? Piece)> PlacesFrom(int place)
    {
        for (var i = 0; i < _buckets.Length; i++)
        {
            if (place >= _placesOfBucket[i])
            {
                place -= _placesOfBucket[i];
                continue;
            }

            // Without pieces, a place is a key. The keys of earlier chunks then need not be unpacked again.
            var skipped = _placesOfBucket[i] == _buckets[i].Count ? place : 0;
            place -= skipped;
            foreach (var entry in _buckets[i].Entries(cold: null, skipped))
            {
                var count = _pieces.CountOf(entry.Kept);
                for (var piece = place; piece < count; piece++) yield return (entry, _pieces.Divides(entry.Kept) ? piece : null);
                place = Math.Max(0, place - count);
            }
        }
    }
}
