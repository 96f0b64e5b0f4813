using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>The content of the delta log in a snapshot, in parts.</summary>
/// <remarks>
/// <code>
/// version(1) stable dots, varint count, each entry, oldest first: 0 key, 1 delta or 2 joined delta; its bytes(prefixed); its dots
/// </code>
/// </remarks>
internal static class LogState
{
    private const byte Version = 1;

    // So many copied entries stay off the large object heap.
    private const int SegmentEntries = 512;

    /// <summary>Returns the records of the log as it is now. Copies only references, and encodes a record when it is requested.</summary>
    public static IEnumerable<Record> Of(DurableState durable, int bytesMax)
    {
        var segments = durable.Log.OldestFirst().Select(Entry.Of).Chunk(SegmentEntries).ToList();
        return Encode(segments.SelectMany(segment => segment), durable.Log.Stable.ToSet(), durable.Table, bytesMax);
    }

    /// <summary>Reads one record, and returns what adds it to the log.</summary>
    public static Action Read(ref WireReader reader, DurableState durable)
    {
        if (reader.ReadByte() != Version) reader.Fail("a log state of version 1");
        var (table, stable, entries, logged) = (durable.Table, DotSet.Read(ref reader), new List<LogEntry>(), new DotSet.Builder());
        var count = reader.ReadCount(3);
        for (var i = 0; i < count && !reader.Failed; i++)
        {
            var kind = reader.ReadByte();
            var bytes = reader.ReadPrefixed();
            var delta = kind == 0 ? null : ReadDelta(kind, LargeBytes.CopyOf(bytes), durable);
            if (kind > 0 && delta is null) reader.Fail("a delta");
            if (kind == 0 && !Key.IsFlat(bytes)) reader.Fail("the flat form of a key");
            var dots = table.Resolve(DotSet.Read(ref reader));
            if (reader.Failed) break;
            logged.Add(dots);
            var ranges = dots.Select(range => new SlotRange(table.SlotOf(range.Replica), range.First, range.Last)).ToArray();
            entries.Add(new LogEntry(delta?.Key ?? durable.Keys.Intern(bytes), delta, ranges));
        }

        return () =>
        {
            // Remove the dots before the entries are appended, because entries that do not fit into the log make them unlogged again.
            durable.Log.Unlogged.Remove(logged.ToSet());
            entries.ForEach(durable.Log.Append);
            durable.Log.Stable.Add(table.Resolve(stable));
        };
    }

    private static IEnumerable<Record> Encode(IEnumerable<Entry> entries, DotSet stable, ReplicaTable table, int bytesMax)
    {
        var (body, count) = (new WireWriter(4 << 10), 0);
        foreach (var (key, delta, only, several) in entries)
        {
            if (count > 0 && body.Length >= bytesMax) yield return Take();
            body.WriteByte(delta switch { null => 0, Delta => 1, _ => 2 });
            body.WritePrefixed(delta is null ? key.Flat : delta.Bytes.Span);
            if (several is null) DotSet.WriteOne(body, new DotRange(table[only.Slot], only.First, only.Last));
            else SetOf(several, table).Write(body);
            count++;
        }

        yield return Take();

        Record Take()
        {
            var head = new WireWriter(128);
            head.WriteByte(Version);
            stable.Write(head);
            head.WriteCount(count);
            var bytes = LargeBytes.Join(head.Written, body.Written);
            body.Clear();
            (stable, count) = (DotSet.Empty, 0);
            return new Record(RecordKind.LogState, bytes);
        }
    }

    private static DotSet SetOf(SlotRange[] ranges, ReplicaTable table)
    {
        var dots = new DotSet.Builder();
        foreach (var range in ranges) dots.Add(table[range.Slot], range.First, range.Last);
        return dots.ToSet();
    }

    private static LoggedDelta? ReadDelta(byte kind, byte[] bytes, DurableState durable) => kind switch
    {
        1 => Delta.TryRead(bytes, durable.Table, durable.Keys, out var delta, out _) ? delta : null,
        2 => JoinedDelta.TryRead(bytes, durable.Table, durable.Keys, out var joined, out _) ? joined : null,
        _ => null,
    };

    /// <summary>A copy of what may change in a <see cref="LogEntry"/>.</summary>
    private readonly record struct Entry(Key Key, LoggedDelta? Delta, SlotRange Only, SlotRange[]? Several)
    {
        public static Entry Of(LogEntry entry) =>
            entry.Ranges is [var only] ? new(entry.Key, entry.Delta, only, null) : new(entry.Key, entry.Delta, default, [.. entry.Ranges]);
    }
}
