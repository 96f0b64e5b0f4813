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

/// <summary>Repairs what an audit has found by replacing the items of a key. Clocks and logs are not involved, because according to them nothing was missing.</summary>
public sealed partial class Replica
{
    /// <summary>
    /// Computes the state that a key must have, from the states of one or several replicas with the same clock. If there are several states, the
    /// result contains every item that is live in any of them.
    /// </summary>
    /// <param name="key">The key.</param>
    /// <param name="states">The states that <see cref="AuditView.StateOf"/> returned.</param>
    /// <param name="slicer">Pauses inside a large key.</param>
    /// <returns>A record for <see cref="StageRepair"/> on this and other replicas; null if all states are malformed.</returns>
    /// <remarks>
    /// If one dot has two payloads and there is no majority, nobody can tell which is right. The payload that is greater byte by byte then wins, so
    /// that every replica decides the same. An item whose dot is not in this replica's clock is ignored, because its dot is corrupted. A state
    /// that cannot be read is too damaged to repair from.
    /// </remarks>
    internal async Sliced<Record?> RepairOf(Key key, IReadOnlyList<Record> states, Slicer slicer)
    {
        ItemUnion? union = null;
        foreach (var state in states)
        {
            if (await KeyStates.Read(new WireCursor(state.Bytes), _table, slicer) is not { Entries: [var only] } || only.Key != key) continue;
            await (union ??= new ItemUnion(slicer)).Add(only.Items, (slot, counter) => _clock.Contains(_table[slot], counter));
        }

        if (union is null) return null;
        var (ids, body, head) = (new LocalIds(_table), new WireWriter(256), new WireWriter(64));
        body.WritePrefixed(key.Flat);
        await ItemCodec.Write(body, await union.ToTree(), ids, slicer);
        head.WriteByte(Version);
        ids.Write(head);
        return new Record(RecordKind.AuditRepair, (byte[])[.. head.Written, .. body.Written]);
    }

    /// <summary>Stages a repair if the key has not changed since it was compared.</summary>
    /// <param name="repair">The result of <see cref="RepairOf(Key, IReadOnlyList{Record}, Slicer)"/>, on this replica or a peer.</param>
    /// <param name="expected">The state hash that the key had when it was compared; null to repair it in any case.</param>
    /// <param name="slicer">Pauses inside a large key.</param>
    internal async Sliced<RepairResult> StageRepair(Record repair, UInt128? expected, Slicer slicer)
    {
        RequireNothingAlone();
        var input = new WireCursor(repair.Bytes);
        var key = ReadRepairHead(input, out var slots);
        var items = await ItemCodec.Read(input, slots, _table, new KeyEditor(), slicer);
        if (repair.Kind != RecordKind.AuditRepair || !input.End("the end of a repair") || !await HasOnlySeenDots(items, slicer)) return RepairResult.Refused;
        var (present, wanted) = (await StateHash.Of(key, Staged(key), _table, slicer), await StateHash.Of(key, items, _table, slicer));

        // The same repair was applied before.
        if (present == wanted) return RepairResult.Staged;
        if (present != (expected ?? present)) return RepairResult.Changed;
        List<ItemEdit> added = [];
        foreach (var slice in items.Slices(slicer.SliceBytes))
        {
            added.Clear();
            foreach (ref readonly var item in slice) added.Add(ItemEdit.Add(item));
            if (added.Count > 0) NoteEdits(key, items, ItemEdit.Sorted(added));
            await slicer.Visit(slice.ByteCount);
        }

        _gathering.Trees[key] = items;
        _gathering.Audit.Add((key.Hash, unchecked(wanted - present)));
        _gathering.Add(repair);
        return RepairResult.Staged;
    }

    /// <summary>Reads the key of a repair; the default key if the record is malformed.</summary>
    internal Key KeyOfRepair(Record repair) => ReadRepairHead(new WireCursor(repair.Bytes), out _);

    private async Sliced<WireError?> StageRepairAgain(Record record, Slicer slicer) =>
        await StageRepair(record, expected: null, slicer) == RepairResult.Refused ? new WireError("a repair whose items were seen here before, each once", 0) : null;

    private Key ReadRepairHead(WireCursor input, out int[] slots)
    {
        var reader = input.Open();
        ReadVersion(ref reader);
        slots = LocalIds.Read(ref reader, _table);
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
                if (!Seen(_table[item.Slot], item.Counter, item.Counter) || !dots.Add(item.Slot, item.Counter)) return false;
            }

            await slicer.Visit(slice.ByteCount);
        }

        return true;
    }
}
