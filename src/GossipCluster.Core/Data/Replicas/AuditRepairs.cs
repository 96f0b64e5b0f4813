using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>The result of a repair after an audit.</summary>
public enum RepairResult
{
    /// <summary>The repair is staged, or nothing had to be changed.</summary>
    Staged = 1,

    /// <summary>The key has changed since it was compared, so the difference may no longer exist. The next audit checks it again.</summary>
    Changed = 2,

    /// <summary>The record is malformed, or contains items that this replica has never seen.</summary>
    Refused = 3,
}

/// <summary>Repairs what an audit has found by replacing the items of a key. Clock and log stay: by them, nothing was missing.</summary>
internal sealed class AuditRepairs(DurableState durable, PendingChanges pending, CleanupQueues queues)
{
    private const byte Version = 1;

    private ReplicaTable Table => durable.Table;

    /// <summary>Computes the state that a key must have: every item that is live in any of the states.</summary>
    /// <param name="key">The key.</param>
    /// <param name="states">The states that <see cref="AuditView.StateOf"/> returned on replicas with the same clock.</param>
    /// <param name="slicer">Pauses inside a large key.</param>
    /// <returns>A record for <see cref="Stage"/> on this and other replicas; null if all states are malformed.</returns>
    /// <remarks>
    /// If one dot has two payloads and there is no majority, nobody can tell which is right. The payload that is greater byte by byte then
    /// wins, so that every replica decides the same. An item whose dot is not in this replica's clock is ignored, because its dot is
    /// corrupted. A state that cannot be read is too damaged to repair from.
    /// </remarks>
    public async Sliced<Record?> Of(Key key, IReadOnlyList<Record> states, Slicer slicer)
    {
        ItemUnion? union = null;
        foreach (var state in states)
        {
            var read = await KeyStates.Read(new WireCursor(state.Bytes), Table, slicer);
            if (read is not { Entries: [var only] } || only.Key != key) continue;
            await (union ??= new ItemUnion(slicer)).Add(only.Items, (slot, counter) => durable.Clock.Contains(Table[slot], counter));
        }

        if (union is null) return null;
        var (ids, body, head) = (new LocalIds(Table), new WireWriter(256), new WireWriter(64));
        body.WritePrefixed(key.Flat);
        await ItemCodec.Write(body, await union.ToTree(), ids, slicer);
        head.WriteByte(Version);
        ids.Write(head);
        return new Record(RecordKind.AuditRepair, LargeBytes.Join(head.Written, body.Written));
    }

    /// <summary>Stages a repair if the key has not changed since it was compared.</summary>
    /// <param name="repair">The result of <see cref="Of"/>, on this replica or a peer.</param>
    /// <param name="expected">The state hash that the key had when it was compared; null to repair it in any case.</param>
    /// <param name="slicer">Pauses inside a large key.</param>
    public async Sliced<RepairResult> Stage(Record repair, UInt128? expected, Slicer slicer)
    {
        pending.RequireOpen();
        var input = new WireCursor(repair.Bytes);
        var key = ReadHead(input, out var slots);
        var items = await ItemCodec.Read(input, slots, Table, new KeyEditor(), slicer);
        var isRead = repair.Kind == RecordKind.AuditRepair && input.End("the end of a repair");
        if (!isRead || !await HasOnlySeenDots(items, slicer)) return RepairResult.Refused;
        if (await pending.Load(key, slicer) is not { } before) return RepairResult.Refused;

        var present = await StateHash.Of(key, before, Table, slicer);
        var wanted = await StateHash.Of(key, items, Table, slicer);

        // The same repair was applied before.
        if (present == wanted) return RepairResult.Staged;
        if (present != (expected ?? present)) return RepairResult.Changed;
        List<ItemEdit> added = [];
        foreach (var slice in items.Slices(slicer.SliceBytes))
        {
            added.Clear();
            foreach (ref readonly var item in slice) added.Add(ItemEdit.Add(item));
            if (added.Count > 0) queues.NoteEdits(durable.Keys, key, items, ItemEdit.Sorted(added));
            await slicer.Visit(slice.ByteCount);
        }

        pending.Gathering.Change(key, before, items, unchecked(wanted - present));
        pending.Gathering.Add(repair);
        return RepairResult.Staged;
    }

    /// <summary>Stages a repair from the replica's own log. Returns null, or why it is refused.</summary>
    public async Sliced<WireError?> Replay(Record repair, Slicer slicer) =>
        await Stage(repair, expected: null, slicer) != RepairResult.Refused ? null
        : new WireError("a repair whose items were seen here before, each once", 0);

    /// <summary>Reads the key of a repair; the default key if the record is malformed.</summary>
    public Key KeyOf(Record repair) => ReadHead(new WireCursor(repair.Bytes), out _);

    private Key ReadHead(WireCursor input, out int[] slots)
    {
        var reader = input.Open();
        if (reader.ReadByte() != Version) reader.Fail("a record of version 1");
        slots = LocalIds.Read(ref reader, Table);
        var key = ItemCodec.ReadKey(ref reader);
        input.Save(ref reader);
        return key;
    }

    /// <summary>False if an item is new here, or if two items have the same dot.</summary>
    private async Sliced<bool> HasOnlySeenDots(ItemTree items, Slicer slicer)
    {
        var dots = new DotBitmap();
        foreach (var slice in items.Slices(slicer.SliceBytes))
        {
            foreach (ref readonly var item in slice)
            {
                if (!pending.HasSeen(item.Slot, item.Counter) || !dots.Add(item.Slot, item.Counter)) return false;
            }

            await slicer.Visit(slice.ByteCount);
        }

        return true;
    }
}
