using System.Runtime.InteropServices;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>Joins deltas and key states into the staged state, one key at a time: rule 3 (join) and rule 4 (key state).</summary>
internal sealed class KeyJoin
{
    /// <summary>Why a record is refused whose key is cold and cannot be read now.</summary>
    public static readonly WireError Unreadable = new("a key whose row can be read", 0);

    private readonly ReplicaTable _table;
    private readonly PendingChanges _pending;
    private readonly CleanupQueues? _queues;
    private readonly KeyEditor _editor;
    private readonly DeadDots _dead;
    private readonly List<SlotRange> _newDots = [];
    private Key _key;
    private ItemTree _before;
    private UInt128 _hashDifference;

    /// <summary>Drafts have no <paramref name="queues"/>, because their changes are joined again when they are chosen.</summary>
    public KeyJoin(ReplicaTable table, PendingChanges pending, CleanupQueues? queues) =>
        (_table, _pending, _queues, _editor, _dead) = (table, pending, queues, new KeyEditor(Edited), new DeadDots(table));

    /// <summary>Joins a delta into what its key has here. Returns null, or <see cref="Unreadable"/>.</summary>
    public Sliced<WireError?> Join(Delta delta, Slicer slicer) =>
        _pending.EntryOf(delta.Key) is { IsCold: false } entry ? Join(delta, entry.Value, slicer) : JoinCold(delta, slicer);

    /// <summary>Adds each item whose dot is new, removes each superseded item, and adds all dots of the delta to the clock.</summary>
    /// <returns>Always null: a valid delta is never refused.</returns>
    public async Sliced<WireError?> Join(Delta delta, ItemTree tree, Slicer slicer)
    {
        var dots = new SlotRange(delta.WriterSlot, delta.First, delta.Last);
        if (_pending.HasSeenAll(dots)) return null;
        Start(delta.Key, tree, slicer, delta.PlaceCount);
        var items = delta.Items;
        for (var counter = delta.First; items.MoveNext(); counter++)
        {
            var (slot, present) = (dots.Slot, counter);
            _table.Resolve(ref slot, ref present);
            if (!_pending.HasSeen(slot, present)) _editor.Add(ItemEdit.Add(items.Path, slot, present, items.Payload));
            await _editor.Visit(Slicer.LookupBytes + items.Path.Length + items.Payload.Length);
        }

        var eventIsNew = delta.HasEvent && !_pending.HasSeenAll(dots with { First = dots.Last });
        TakeNew(dots);
        if (eventIsNew) await DropSuperseded(delta, tree);
        await _editor.ApplyInSlices();
        End(delta);
        _pending.Gathering.Add(delta.ToRecord());
        return null;
    }

    /// <summary>Joins several writes at once: adds each live item whose dot is new, removes items with dead dots, adds all dots.</summary>
    public async Sliced<WireError?> Join(JoinedDelta delta, Slicer slicer)
    {
        if (HasSeen(delta)) return null;
        if (await _pending.Load(delta.Key, slicer) is not { } tree) return Unreadable;

        Start(delta.Key, tree, slicer);
        AddLive(delta);
        var places = delta.Places;
        var dropped = places.Count <= 1 ? null : new DotBitmap();
        while (!_dead.IsEmpty && places.MoveNext()) await DropDead(tree, places.Path, places.IsBelow, dropped);
        End(delta);
        _pending.Gathering.Add(delta.ToRecord());
        return null;
    }

    /// <summary>Joins the states that a peer has of some keys. Returns null, or why the record is refused.</summary>
    public async Sliced<WireError?> JoinStates(Record record, Slicer slicer)
    {
        var input = new WireCursor(record.Bytes);
        if (await KeyStates.Read(input, _table, slicer) is not { } states) return input.Error;
        if (await WhyRefused(states, slicer) is { } refusal) return refusal;

        // The record is written as a whole, so all its keys must be at hand before the first one changes.
        List<ItemTree> trees = new(states.Entries.Length);
        foreach (var entry in states.Entries)
        {
            if (await _pending.Load(entry.Key, slicer) is not { } tree) return Unreadable;
            trees.Add(tree);
        }

        var changed = false;
        foreach (var (entry, loaded) in states.Entries.Zip(trees))
        {
            var present = _pending.EntryOf(entry.Key);
            Start(entry.Key, present.IsCold ? loaded : present.Value, slicer);
            await KeyStates.Join(_editor, _pending.Clock, entry.Items, states.Clock, _table, entry.Kept);
            TakeNew(entry.Dots);
            End(delta: null);
            changed |= _editor.HasEdits || _newDots.Count > 0;
        }

        if (changed) _pending.Gathering.Add(record);
        return null;
    }

    /// <summary>Gives a key the state of a peer, without a look at its row. Returns null, or why the record is refused.</summary>
    /// <remarks>If the peer has all changes that the row had, a join would have the same result: rule 2 (clock = effect).</remarks>
    public async Sliced<WireError?> ReplaceRow(Record record, Slicer slicer)
    {
        var input = new WireCursor(record.Bytes);
        if (await KeyStates.Read(input, _table, slicer) is not { } states) return input.Error;
        if (states.Entries is not [{ Kept: null } entry]) return new WireError("the whole state of one key", 0);
        if (await WhyRefused(states, slicer) is { } refusal) return refusal;

        var before = _pending.EntryOf(entry.Key).InMemory;
        var removed = await StateHash.Of(entry.Key, before, _table, slicer);
        Start(entry.Key, ItemTree.Empty, slicer);
        await KeyStates.Join(_editor, new DotSet.Builder(), entry.Items, states.Clock, _table);
        TakeNew(entry.Dots);
        _pending.Gathering.Change(entry.Key, before, ItemTree.Empty, unchecked(UInt128.Zero - removed));
        End(delta: null);
        _pending.Gathering.Add(record);
        return null;
    }

    private async Sliced<WireError?> JoinCold(Delta delta, Slicer slicer)
    {
        if (_pending.HasSeenAll(new SlotRange(delta.WriterSlot, delta.First, delta.Last))) return null;
        return await _pending.Load(delta.Key, slicer) is { } tree ? await Join(delta, tree, slicer) : Unreadable;
    }

    private async Sliced<WireError?> WhyRefused(KeyStates states, Slicer slicer)
    {
        if (!_pending.Clock.Dominates(states.Basis)) return new WireError("key states for a clock that this replica still has", 0);
        foreach (var entry in states.Entries)
        {
            if (!await ListsNewDots(entry, slicer)) return new WireError("key states that list the dot of every item that is new here", 0);
        }

        return null;
    }

    private async Sliced DropSuperseded(Delta delta, ItemTree tree)
    {
        var groups = delta.Groups;
        var dropped = groups.Count == 1 ? null : new DotBitmap();
        while (groups.MoveNext())
        {
            _dead.Clear();
            while (groups.MoveNextRun(out var index, out var ranges))
            {
                for (long previous = -1; ranges > 0; ranges--)
                {
                    var range = groups.ReadRange(ref previous);
                    var dots = new SlotRange(delta.Slots[index], range.First, range.Last);
                    TakeNew(dots);
                    _dead.Add(dots);
                    await _editor.Visit(Delta.RangeBytes);
                }
            }

            await DropDead(tree, groups.PathMemory, groups.IsBelow, dropped);
        }
    }

    /// <summary>Adds the new items and all dots of a joined delta, and collects its dead dots. One step, because it is small.</summary>
    private void AddLive(JoinedDelta delta)
    {
        _dead.Clear();
        for (var pieces = delta.Pieces; pieces.MoveNext();)
        {
            if (!pieces.IsLive) _dead.Add(new SlotRange(pieces.Slot, pieces.First, pieces.Last));
        }

        for (var pieces = delta.Pieces; pieces.MoveNext();)
        {
            if (!pieces.IsLive) continue;
            var (slot, counter) = (pieces.Slot, pieces.First);
            _table.Resolve(ref slot, ref counter);

            // An item that is live under its old name and dead under its new one is dead.
            if (_pending.HasSeen(slot, counter) || _dead.Contains(slot, counter)) continue;
            _editor.Add(ItemEdit.Add(pieces.Path, slot, counter, pieces.Payload));
        }

        for (var ranges = delta.Ranges; ranges.MoveNext();) TakeNew(new SlotRange(ranges.Slot, ranges.First, ranges.Last));
    }

    /// <summary>Removes the items with dead dots at a place.</summary>
    /// <param name="tree">The items before the change.</param>
    /// <param name="path">The place.</param>
    /// <param name="isBelow">True to include everything below the place.</param>
    /// <param name="dropped">What was removed at other places; null if there are none. The hash tree must lose an item only once.</param>
    private async Sliced DropDead(ItemTree tree, ReadOnlyMemory<byte> path, bool isBelow, DotBitmap? dropped)
    {
        foreach (var slice in tree.Slices(isBelow ? _editor.Slicer.SliceBytes : int.MaxValue, path.Span))
        {
            var bytes = Slicer.LookupBytes;
            foreach (ref readonly var item in isBelow ? slice.Below(path.Span) : slice.At(path.Span))
            {
                bytes += item.ByteCount;
                var isDead = _dead.Contains(item.Slot, item.Counter);
                if (isDead && dropped?.Add(item.Slot, item.Counter) != false) _editor.Add(ItemEdit.Drop(item));
            }

            await _editor.Visit(bytes);
        }
    }

    private bool HasSeen(JoinedDelta delta)
    {
        for (var ranges = delta.Ranges; ranges.MoveNext();)
        {
            if (!_pending.HasSeenAll(new SlotRange(ranges.Slot, ranges.First, ranges.Last))) return false;
        }

        return true;
    }

    /// <summary>An item can only become live with its dot: rule 2 (clock = effect). A state for a reader lists no dots.</summary>
    private async Sliced<bool> ListsNewDots(KeyStates.Entry entry, Slicer slicer)
    {
        foreach (var slice in entry.Items.Slices(slicer.SliceBytes))
        {
            foreach (ref readonly var item in slice)
            {
                if (!_pending.HasSeen(item.Slot, item.Counter) && !entry.Dots.Contains(_table[item.Slot], item.Counter)) return false;
            }

            await slicer.Visit(slice.ByteCount);
        }

        return true;
    }

    private void Start(Key key, ItemTree tree, Slicer slicer, int places = 0)
    {
        (_key, _hashDifference) = (key, 0);
        _before = tree;
        _editor.Start(tree, slicer, places);
        _newDots.Clear();
    }

    private void Edited(ItemTree tree, ReadOnlySpan<ItemEdit> edits)
    {
        _hashDifference = unchecked(_hashDifference + StateHash.OfEdits(_key, edits, _table));
        _queues?.NoteEdits(_pending.Durable.Keys, _key, tree, edits);
    }

    /// <summary>Stages the new items and dots of the key. Before this call, other code sees none of the edits.</summary>
    private void End(LoggedDelta? delta)
    {
        if (_editor.HasEdits) _pending.Gathering.Change(_key, _before, _editor.Apply(), _hashDifference);
        _before = default;
        if (_newDots.Count > 0) _pending.Gathering.LogEntries.Add(new LogEntry(_key, delta, CollectionsMarshal.AsSpan(_newDots)));
    }

    private void TakeNew(DotSet dots)
    {
        foreach (var range in dots) TakeNew(new SlotRange(_table.SlotOf(range.Replica), range.First, range.Last));
    }

    /// <summary>Adds those of the dots that are new here to the staged clock, and remembers them.</summary>
    private void TakeNew(SlotRange dots)
    {
        foreach (var (slot, first, last) in _table.Present(dots))
        {
            var seen = _pending.Clock.RangesOf(_table[slot]);
            if (CounterRanges.ContainsAll(seen, first, last)) continue;
            if (!CounterRanges.ContainsAny(seen, first, last)) Take(slot, first, last);
            else foreach (var range in CounterRanges.Except([new CounterRange(first, last)], seen)) Take(slot, range.First, range.Last);
        }
    }

    private void Take(int slot, long first, long last)
    {
        _newDots.Add(new SlotRange(slot, first, last));
        _pending.Clock.Add(_table[slot], first, last);

        // A dot of this replica may come back, by any route.
        if (slot == _pending.Own.Slot) _pending.Own.Use(last);
    }
}
