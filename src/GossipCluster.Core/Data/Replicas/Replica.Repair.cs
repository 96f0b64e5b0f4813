using System.Runtime.InteropServices;
using GossipCluster.Core.Data.Items;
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
    /// <param name="error">Why a state was refused.</param>
    /// <returns>A record for <see cref="StageRepair"/> on this and other replicas; null if a state is malformed.</returns>
    /// <remarks>
    /// If one dot has two payloads and there is no majority, nobody can tell which is right. The payload that is greater byte by byte then wins, so
    /// that every replica decides the same. An item whose dot is not in this replica's clock is ignored, because its dot is corrupted.
    /// </remarks>
    public Record? RepairOf(Key key, IReadOnlyList<Record> states, out WireError error)
    {
        ArgumentNullException.ThrowIfNull(states);
        error = default;
        var live = new Dictionary<(int Slot, long Counter), ItemEdit>();
        foreach (var state in states)
        {
            if (!KeyStates.TryRead(state.Bytes, _table, out var read, out error)) return null;
            if (read.Entries.Length != 1 || read.Entries[0].Key != key)
            {
                error = new WireError("the state of the key that is repaired", 0);
                return null;
            }

            foreach (var item in read.Entries[0].Items)
            {
                if (!_clock.Contains(_table[item.Slot], item.Counter)) continue;
                ref var kept = ref CollectionsMarshal.GetValueRefOrAddDefault(live, (item.Slot, item.Counter), out var exists);
                if (!exists || Order(item, kept) > 0) kept = item;
            }
        }

        var items = live.Values.ToList();
        items.Sort(Order);
        var tree = _editor.Apply(ItemTree.Empty, CollectionsMarshal.AsSpan(items));
        var ids = new LocalIds(_table);
        var body = new WireWriter(256);
        body.WritePrefixed(key.Flat);
        ItemCodec.Write(body, tree, ids);
        var whole = new WireWriter(body.Length + 64);
        whole.WriteByte(Version);
        ids.Write(whole);
        whole.WriteBytes(body.Written);
        return new Record(RecordKind.AuditRepair, whole.ToArray());
    }

    /// <summary>Stages a repair if the key has not changed since it was compared.</summary>
    /// <param name="repair">The result of <see cref="RepairOf(Key, IReadOnlyList{Record}, out WireError)"/>, on this replica or a peer.</param>
    /// <param name="expected">The state hash that the key had when it was compared.</param>
    public RepairResult StageRepair(Record repair, UInt128 expected)
    {
        RequireNothingAlone();
        if (repair.Kind != RecordKind.AuditRepair || !TryReadRepair(repair, out var key, out var items, out _)) return RepairResult.Refused;
        var present = StateHash.Of(key, Staged(key), _table);

        // The same repair was applied before.
        if (present == HashOf(key, items)) return RepairResult.Staged;
        if (present != expected) return RepairResult.Changed;
        Replace(repair, key, items);
        return RepairResult.Staged;
    }

    private UInt128 HashOf(Key key, ItemEdit[] items)
    {
        UInt128 sum = 0;
        foreach (var item in items) sum = unchecked(sum + StateHash.OfItem(key, item.Path.Span, _table[item.Slot], item.Counter, item.Payload.Span));
        return sum;
    }

    /// <summary>Reads the key of a repair; returns false if the record is malformed.</summary>
    public bool TryReadRepaired(Record repair, out Key key) => TryReadRepair(repair, out key, out _, out _);

    private bool StageRepairAgain(Record record, out WireError error)
    {
        if (!TryReadRepair(record, out var key, out var items, out error)) return false;
        Replace(record, key, items);
        return true;
    }

    private void Replace(Record record, Key key, ItemEdit[] items)
    {
        var tree = Staged(key);
        var wanted = items.ToDictionary(item => (item.Slot, item.Counter));
        _edits.Clear();
        foreach (ref readonly var item in tree)
        {
            if (wanted.TryGetValue((item.Slot, item.Counter), out var same) && same.Path.Span.SequenceEqual(item.Path) && same.Payload.Span.SequenceEqual(item.StoredPayload.Span)) wanted.Remove((item.Slot, item.Counter));
            else _edits.Add(ItemEdit.Drop(item));
        }

        // If a dot has two payloads under one path, it is removed and added at the same path. The editor removes the old item first.
        _edits.AddRange(wanted.Values);
        if (_edits.Count == 0) return;
        Apply(key, tree);
        _gathering.Add(record);
    }

    private bool TryReadRepair(Record record, out Key key, out ItemEdit[] items, out WireError error)
    {
        var reader = new WireReader(record.Bytes.Span);
        ReadVersion(ref reader);
        var slots = LocalIds.Read(ref reader, _table);
        key = ItemCodec.ReadKey(ref reader);
        items = ItemCodec.Read(ref reader, record.Bytes, slots, _table);
        if (!reader.Failed && reader.Remaining > 0) reader.Fail("the end of a repair");
        var dots = new HashSet<(int, long)>();
        foreach (var item in items)
        {
            if (!Seen(_table[item.Slot], item.Counter, item.Counter)) reader.Fail("items that were seen here before");
            if (!dots.Add((item.Slot, item.Counter))) reader.Fail("no dot twice");
        }

        error = reader.Error;
        return !reader.Failed;
    }

    private static int Order(ItemEdit left, ItemEdit right)
    {
        var paths = left.Path.Span.SequenceCompareTo(right.Path.Span);
        return paths != 0 ? paths : left.Payload.Span.SequenceCompareTo(right.Payload.Span);
    }
}
