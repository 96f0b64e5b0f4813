using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>The durable state of a replica at one moment, to be sent or saved in chunks while the replica continues to change.</summary>
/// <remarks>
/// Freezing copies no keys (<see cref="KeyTable.Freeze"/>) and no items, because the trees of items are immutable. A chunk is identified by
/// the index of its first key, so an interrupted transfer can continue where it stopped while this object exists.
/// </remarks>
public sealed class FrozenReplica
{
    private const byte Version = 1;
    private readonly IReadOnlyList<IReadOnlyCollection<KeyValuePair<Key, ItemTree>>> _parts;
    private readonly ReplicaTable _table;

    // The buffer of the thread's last chunk, for its next one. Null while a chunk is being built, which may pause.
    [ThreadStatic]
    private static WireWriter? _spareBody;

    internal FrozenReplica(
        ulong transfer, DotSet clock, ReplicaTable table, IReadOnlyList<IReadOnlyCollection<KeyValuePair<Key, ItemTree>>> parts,
        IReadOnlyList<Record> idCompactions)
    {
        (Transfer, Clock, IdCompactions, _table, _parts) = (transfer, clock, idCompactions, table, parts);
        KeyCount = parts.Sum(part => part.Count);
    }

    /// <summary>The random number that identifies the transfer.</summary>
    public ulong Transfer { get; }

    /// <summary>The clock of the frozen state. The receiver has all of it when it has received all chunks.</summary>
    public DotSet Clock { get; }

    /// <summary>The number of keys to send.</summary>
    public int KeyCount { get; }

    /// <summary>The id compactions that are needed to understand the names of the dots.</summary>
    internal IReadOnlyList<Record> IdCompactions { get; }

    /// <summary>Builds a chunk of whole keys, starting at an index.</summary>
    /// <param name="from">0 to <see cref="KeyCount"/> - 1: where the previous chunk ended.</param>
    /// <param name="bytesMax">The size at which the chunk ends, in bytes. The last key may go beyond it.</param>
    /// <param name="slicer">Pauses inside keys that are larger than a slice.</param>
    /// <returns>The chunk, and the index where the next one starts: <see cref="KeyCount"/> after the last chunk.</returns>
    internal async Sliced<(Record Chunk, int Next)> Chunk(int from, int bytesMax, Slicer slicer)
    {
        (var body, _spareBody) = (_spareBody ?? new WireWriter(4 << 10), null);
        var (ids, next) = (new LocalIds(_table), from);
        foreach (var (key, tree) in EntriesFrom(from))
        {
            body.WritePrefixed(key.Flat);
            await ItemCodec.Write(body, tree, ids, slicer);
            next++;
            if (body.Length >= bytesMax) break;
        }

        var head = new WireWriter(64);
        head.WriteByte(Version);
        head.WriteUInt64(Transfer);
        head.WriteCount(from);
        ids.Write(head);
        head.WriteCount(next - from);
        byte[] bytes = [.. head.Written, .. body.Written];
        body.Clear();
        if (bytes.Length <= 2L * bytesMax) _spareBody = body;
        return (new Record(RecordKind.TransferChunk, bytes), next);
    }

    /// <summary>Builds the last record of the transfer, which puts all chunks into effect at once.</summary>
    public Record End()
    {
        var writer = new WireWriter(128);
        writer.WriteByte(Version);
        writer.WriteUInt64(Transfer);
        writer.WriteCount(KeyCount);
        Clock.Write(writer);
        writer.WriteCount(IdCompactions.Count);
        foreach (var idCompaction in IdCompactions) writer.WritePrefixed(idCompaction.Bytes.Span);
        return new Record(RecordKind.TransferEnd, writer.ToArray());
    }

    /// <summary>The keys of a chunk with their values and ends, for readers that have no replica. Empty if it is malformed.</summary>
    /// <remarks>Without an end: <see cref="DateTimeOffset.MaxValue"/> if the bucket type has a time to live, otherwise null.</remarks>
    public static IEnumerable<(Key Key, DataValue Value, DateTimeOffset? ExpiresAt)> ValuesOf(Record chunk)
    {
        var table = new ReplicaTable();
        if (ReadChunk(new WireCursor(chunk.Bytes), table, Slicer.Unlimited).GetResult() is not { } read) yield break;
        foreach (var (key, tree) in read.Entries)
        {
            if (ValueReader.Read(tree, table, now: 0) is not { } value) continue;
            var never = ItemPath.IsTimed(tree.RootByte) ? DateTimeOffset.MaxValue : (DateTimeOffset?)null;
            yield return (key, value, ValueReader.TimeOfEnd(tree, table, now: 0) ?? never);
        }
    }

    /// <summary>Returns null if the input is malformed. The cursor then has the error.</summary>
    internal static async Sliced<TransferChunk?> ReadChunk(WireCursor input, ReplicaTable table, Slicer slicer)
    {
        var head = input.Open();
        if (head.ReadByte() != Version) head.Fail("a transfer chunk of version 1");
        var (transfer, from, slots) = (head.ReadUInt64(), head.ReadInt(int.MaxValue, "the index of a key"), LocalIds.Read(ref head, table));
        var (entries, editor) = (new (Key, ItemTree)[head.ReadCount(2)], new KeyEditor());
        input.Save(ref head);
        for (var i = 0; i < entries.Length && input.Error is null; i++)
        {
            var reader = input.Open();
            var key = ItemCodec.ReadKey(ref reader);
            input.Save(ref reader);
            entries[i] = (key, await ItemCodec.Read(input, slots, table, editor, slicer));
        }

        return input.End("the end of a transfer chunk") ? new TransferChunk(transfer, from, entries) : null;
    }

    internal static (ulong Transfer, int Keys, DotSet Clock, List<IdCompaction> IdCompactions) ReadEnd(ref WireReader reader)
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

    /// <summary>The keys of each part are in the order of their hashes.</summary>
    /// <remarks>A part is unpacked again for each chunk. A node that keeps one for each of its transfers can run out of memory.</remarks>
    private IEnumerable<KeyValuePair<Key, ItemTree>> EntriesFrom(int index)
    {
        foreach (var part in _parts)
        {
            if (index < part.Count)
            {
                KeyValuePair<Key, ItemTree>[] sorted = [.. part];
                Array.Sort(Array.ConvertAll(sorted, entry => entry.Key.Hash), sorted);
                for (var place = index; place < sorted.Length; place++) yield return sorted[place];
            }

            index = Math.Max(0, index - part.Count);
        }
    }
}

/// <summary>Some keys of a full transfer.</summary>
/// <param name="Transfer">The number of the transfer.</param>
/// <param name="From">The index of the first key.</param>
/// <param name="Entries">The keys with their live items.</param>
internal sealed record TransferChunk(ulong Transfer, int From, (Key Key, ItemTree Items)[] Entries);
