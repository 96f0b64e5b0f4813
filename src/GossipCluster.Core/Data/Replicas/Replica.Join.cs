using System.Runtime.InteropServices;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Replicas;

public sealed partial class Replica
{
    /// <summary>Rule 3 (join): adds each item whose dot is new, removes each superseded item, and adds all dots of the delta to the clock.</summary>
    private void Join(Delta delta, ItemTree tree)
    {
        if (IsSeen(delta.WriterSlot, delta.First, delta.Last)) return;
        _edits.Clear();
        _newRanges.Clear();
        var items = delta.Items;
        for (var counter = delta.First; items.MoveNext(); counter++)
        {
            var (slot, present) = (delta.WriterSlot, counter);
            _table.Resolve(ref slot, ref present);
            if (!Seen(_table[slot], present, present)) _edits.Add(ItemEdit.Add(items.Path, slot, present, items.Payload));
        }

        var eventIsNew = delta.HasEvent && !IsSeen(delta.WriterSlot, delta.Last, delta.Last);
        TakeNew(delta.WriterSlot, delta.First, delta.Last);
        if (eventIsNew) DropSuperseded(delta, tree);
        Apply(delta.Key, tree);
        _gathering.LogEntries.Add(new LogEntry(delta.Key, delta, CollectionsMarshal.AsSpan(_newRanges)));
        _gathering.Add(new Record(RecordKind.Delta, delta.Bytes));
    }

    private void DropSuperseded(Delta delta, ItemTree tree)
    {
        var groups = delta.Groups;
        var isOnly = groups.Count == 1;
        HashSet<(int, long)>? dropped = null;
        Span<SlotRange> few = stackalloc SlotRange[8];
        while (groups.MoveNext())
        {
            // Usually a group has a few ranges, which are compared one by one. Only a large remove needs a set.
            var count = 0;
            DotSet.Builder? many = null;
            while (groups.MoveNextRun(out var index, out var ranges))
            {
                var slot = delta.Slots[index];
                long previous = -1;
                for (var i = 0; i < ranges; i++)
                {
                    var range = groups.ReadRange(ref previous);
                    foreach (ref readonly var present in Present(new SlotRange(slot, range.First, range.Last)))
                    {
                        TakePresent(present);
                        if (count < few.Length) few[count++] = present;
                        else (many ??= new DotSet.Builder()).Add(_table[present.Slot], present.First, present.Last);
                    }
                }
            }

            foreach (ref readonly var item in groups.IsBelow ? tree.Below(groups.Path) : tree.At(groups.Path))
            {
                var superseded = many is not null && many.Contains(_table[item.Slot], item.Counter);
                foreach (ref readonly var range in few[..count])
                {
                    superseded |= range.Slot == item.Slot && range.First <= item.Counter && item.Counter <= range.Last;
                }

                // If two groups contain the same dot, remove its item, and subtract it from the audit tree, only once.
                if (superseded && (isOnly || (dropped ??= []).Add((item.Slot, item.Counter)))) _edits.Add(ItemEdit.Drop(item));
            }
        }
    }

    /// <summary>Rule 3 (join) for several writes at once: adds each live item whose dot is new, removes items with dead dots, and adds all dots to the clock.</summary>
    private void Join(JoinedDelta delta, ItemTree tree)
    {
        if (IsSeen(delta)) return;
        _edits.Clear();
        _newRanges.Clear();
        var dead = new DotSet.Builder();
        var pieces = delta.Pieces;
        while (pieces.MoveNext())
        {
            if (!pieces.IsLive)
            {
                foreach (ref readonly var present in Present(new SlotRange(pieces.Slot, pieces.First, pieces.Last))) dead.Add(_table[present.Slot], present.First, present.Last);
                continue;
            }

            var (slot, counter) = (pieces.Slot, pieces.First);
            _table.Resolve(ref slot, ref counter);
            if (!Seen(_table[slot], counter, counter)) _edits.Add(ItemEdit.Add(pieces.Path, slot, counter, pieces.Payload));
        }

        // An item that is live under its old name and dead under its new one is dead.
        if (_table.HasRenamings) _edits.RemoveAll(edit => dead.Contains(_table[edit.Slot], edit.Counter));
        var ranges = delta.Ranges;
        while (ranges.MoveNext()) TakeNew(ranges.Slot, ranges.First, ranges.Last);
        if (!dead.IsEmpty) DropDead(delta, tree, dead);
        Apply(delta.Key, tree);
        _gathering.LogEntries.Add(new LogEntry(delta.Key, delta, CollectionsMarshal.AsSpan(_newRanges)));
        _gathering.Add(delta.ToRecord());
    }

    private void DropDead(JoinedDelta delta, ItemTree tree, DotSet.Builder dead)
    {
        var places = delta.Places;
        var isOnly = places.Count == 1;
        HashSet<(int, long)>? dropped = null;
        while (places.MoveNext())
        {
            foreach (ref readonly var item in places.IsBelow ? tree.Below(places.Path.Span) : tree.At(places.Path.Span))
            {
                // One place may be below another. Remove an item that is in both, and subtract it from the audit tree, only once.
                if (dead.Contains(_table[item.Slot], item.Counter) && (isOnly || (dropped ??= []).Add((item.Slot, item.Counter)))) _edits.Add(ItemEdit.Drop(item));
            }
        }
    }

    private bool IsSeen(JoinedDelta delta)
    {
        var ranges = delta.Ranges;
        while (ranges.MoveNext())
        {
            if (!IsSeen(ranges.Slot, ranges.First, ranges.Last)) return false;
        }

        return true;
    }

    /// <summary>Rule 4 (key state): joins the state that a peer has of one key.</summary>
    /// <param name="key">The key.</param>
    /// <param name="peerItems">The live items of the peer, sorted by path.</param>
    /// <param name="peerClock">The clock of the peer. An item of this replica whose dot is in it, and which is not live on the peer, is dead.</param>
    /// <param name="dots">The dots to add to this replica's clock: all dots of the key that it lacks.</param>
    /// <returns>True if anything changed.</returns>
    private bool JoinKey(Key key, ReadOnlySpan<ItemEdit> peerItems, DotSet peerClock, DotSet dots)
    {
        _edits.Clear();
        _newRanges.Clear();
        var tree = Staged(key);
        KeyStates.AddEdits(tree, _stagedClock, peerItems, peerClock, _table, _edits);
        Apply(key, tree);
        foreach (var range in dots) TakeNew(_table.SlotOf(range.Replica), range.First, range.Last);
        if (_newRanges.Count > 0) _gathering.LogEntries.Add(new LogEntry(key, null, CollectionsMarshal.AsSpan(_newRanges)));
        return _edits.Count > 0 || _newRanges.Count > 0;
    }

    private bool StageKeyStates(Record record, out WireError error)
    {
        if (!KeyStates.TryRead(record.Bytes, _table, out var states, out error)) return false;
        if (!MissingOf(states.Basis).IsEmpty)
        {
            error = new WireError("key states for a clock that this replica still has", 0);
            return false;
        }

        // An item can only become live if its dot is added to the clock: rule 2 (clock = effect). A state made for a reader lists no dots and is refused.
        foreach (var entry in states.Entries)
        {
            foreach (ref readonly var item in entry.Items.AsSpan())
            {
                var replica = _table[item.Slot];
                if (Seen(replica, item.Counter, item.Counter) || entry.Dots.Contains(replica, item.Counter)) continue;
                error = new WireError("key states that list the dot of every item that is new here", 0);
                return false;
            }
        }

        var changed = false;
        foreach (var entry in states.Entries) changed |= JoinKey(entry.Key, entry.Items, states.Clock, entry.Dots);
        if (changed) _gathering.Add(record);
        return true;
    }

    private void Apply(Key key, ItemTree tree)
    {
        if (_edits.Count == 0) return;
        var edits = ItemEdit.Sorted(_edits);
        tree = _editor.Apply(tree, edits);
        _gathering.Trees[key] = tree;
        _gathering.Audit.Add((key.Hash, StateHash.OfEdits(key, edits, _table)));
        NoteEdits(key, tree, edits);
    }

    /// <summary>Adds those of the dots that are new here to the staged clock, and remembers them.</summary>
    private void TakeNew(int slot, long first, long last)
    {
        foreach (ref readonly var present in Present(new SlotRange(slot, first, last))) TakePresent(present);
    }

    private void TakePresent(SlotRange dots)
    {
        var replica = _table[dots.Slot];
        if (!_stagedClock.ContainsAny(replica, dots.First, dots.Last))
        {
            Take(dots);
            return;
        }

        if (_stagedClock.ContainsAll(replica, dots.First, dots.Last)) return;
        foreach (var range in CounterRanges.Except([new CounterRange(dots.First, dots.Last)], _stagedClock.RangesOf(replica)))
        {
            Take(new SlotRange(dots.Slot, range.First, range.Last));
        }
    }

    /// <summary>Translates dots to their current names. The result is valid until the next call.</summary>
    private ReadOnlySpan<SlotRange> Present(SlotRange dots)
    {
        _present.Clear();
        if (_table.HasRenamings) _table.Resolve(dots, _present);
        else _present.Add(dots);
        return CollectionsMarshal.AsSpan(_present);
    }

    private bool IsSeen(int slot, long first, long last)
    {
        foreach (ref readonly var present in Present(new SlotRange(slot, first, last)))
        {
            if (!Seen(_table[present.Slot], present.First, present.Last)) return false;
        }

        return true;
    }

    private void Take(SlotRange range)
    {
        _newRanges.Add(range);
        _stagedClock.Add(_table[range.Slot], range.First, range.Last);

        // If a dot of this replica comes back, by any route, make sure that it is not assigned again.
        if (range.Slot == _self && range.Last >= _next) _next = range.Last + 1;
    }
}
