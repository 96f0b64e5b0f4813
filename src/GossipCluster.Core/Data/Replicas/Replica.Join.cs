using System.Runtime.InteropServices;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Replicas;

public sealed partial class Replica
{
    /// <inheritdoc cref="ShareGaps.MaySkipShare"/>
    internal bool MaySkipShare(Record record) => ShareGaps.MaySkipShare(record, _table, dots => IsSeen(dots.Slot, dots.First, dots.Last));

    /// <summary>Rule 3 (join): adds each item whose dot is new, removes each superseded item, and adds all dots of the delta to the clock.</summary>
    /// <returns>Always null: a valid delta is never refused.</returns>
    private async Sliced<WireError?> Join(Delta delta, ItemTree tree, Slicer slicer)
    {
        if (IsSeen(delta.WriterSlot, delta.First, delta.Last)) return null;
        StartChange(delta.Key, tree, slicer, delta.PlaceCount);
        var items = delta.Items;
        for (var counter = delta.First; items.MoveNext(); counter++)
        {
            var (slot, present) = (delta.WriterSlot, counter);
            _table.Resolve(ref slot, ref present);
            if (!Seen(_table[slot], present, present)) _change.Add(ItemEdit.Add(items.Path, slot, present, items.Payload));
            await _change.Visit(Slicer.LookupBytes + items.Path.Length + items.Payload.Length);
        }

        var eventIsNew = delta.HasEvent && !IsSeen(delta.WriterSlot, delta.Last, delta.Last);
        TakeNew(delta.WriterSlot, delta.First, delta.Last);
        if (eventIsNew) await DropSuperseded(delta, tree);
        await _change.ApplyInSlices();
        EndChange();
        _gathering.LogEntries.Add(new LogEntry(delta.Key, delta, CollectionsMarshal.AsSpan(_newRanges)));
        _gathering.Add(new Record(RecordKind.Delta, delta.Bytes));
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
                    foreach (ref readonly var present in Present(new SlotRange(delta.Slots[index], range.First, range.Last)))
                    {
                        TakePresent(present);
                        _dead.Add(present);
                    }

                    await _change.Visit(Delta.RangeBytes);
                }
            }

            await DropDead(tree, groups.PathMemory, groups.IsBelow, dropped);
        }
    }

    /// <summary>Rule 3 (join) for several writes at once: adds each live item whose dot is new, removes items with dead dots, and adds all dots to the clock.</summary>
    private async Sliced<WireError?> Join(JoinedDelta delta, ItemTree tree, Slicer slicer)
    {
        if (IsSeen(delta)) return null;
        StartChange(delta.Key, tree, slicer);
        AddLive(delta);
        var places = delta.Places;
        var dropped = places.Count <= 1 ? null : new DotBitmap();
        while (!_dead.IsEmpty && places.MoveNext()) await DropDead(tree, places.Path, places.IsBelow, dropped);
        EndChange();
        _gathering.LogEntries.Add(new LogEntry(delta.Key, delta, CollectionsMarshal.AsSpan(_newRanges)));
        _gathering.Add(delta.ToRecord());
        return null;
    }

    /// <summary>Adds the new items and all dots of a joined delta, and collects its dead dots. One step, because such a delta is small.</summary>
    private void AddLive(JoinedDelta delta)
    {
        _dead.Clear();
        for (var pieces = delta.Pieces; pieces.MoveNext();)
        {
            foreach (ref readonly var present in pieces.IsLive ? [] : Present(new SlotRange(pieces.Slot, pieces.First, pieces.Last))) _dead.Add(present);
        }

        for (var pieces = delta.Pieces; pieces.MoveNext();)
        {
            if (!pieces.IsLive) continue;
            var (slot, counter) = (pieces.Slot, pieces.First);
            _table.Resolve(ref slot, ref counter);

            // An item that is live under its old name and dead under its new one is dead.
            if (!Seen(_table[slot], counter, counter) && !_dead.Contains(slot, counter)) _change.Add(ItemEdit.Add(pieces.Path, slot, counter, pieces.Payload));
        }

        for (var ranges = delta.Ranges; ranges.MoveNext();) TakeNew(ranges.Slot, ranges.First, ranges.Last);
    }

    /// <summary>Removes the items with dead dots at a place.</summary>
    /// <param name="tree">The items before the change.</param>
    /// <param name="path">The place.</param>
    /// <param name="isBelow">True to include everything below the place.</param>
    /// <param name="dropped">What was removed at other places; null if there are none. An item must be subtracted from the audit tree only once.</param>
    private async Sliced DropDead(ItemTree tree, ReadOnlyMemory<byte> path, bool isBelow, DotBitmap? dropped)
    {
        foreach (var slice in tree.Slices(isBelow ? _change.Slicer.SliceBytes : int.MaxValue, path.Span))
        {
            var bytes = Slicer.LookupBytes;
            foreach (ref readonly var item in isBelow ? slice.Below(path.Span) : slice.At(path.Span))
            {
                bytes += item.ByteCount;
                if (_dead.Contains(item.Slot, item.Counter) && dropped?.Add(item.Slot, item.Counter) != false) _change.Add(ItemEdit.Drop(item));
            }

            await _change.Visit(bytes);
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

    /// <summary>Rule 4 (key state): joins the states that a peer has of some keys.</summary>
    private async Sliced<WireError?> StageKeyStates(Record record, Slicer slicer)
    {
        var input = new WireCursor(record.Bytes);
        if (await KeyStates.Read(input, _table, slicer) is not { } states) return input.Error;
        if (!MissingOf(states.Basis).IsEmpty) return new WireError("key states for a clock that this replica still has", 0);
        foreach (var entry in states.Entries)
        {
            if (!await ListsNewDots(entry, slicer)) return new WireError("key states that list the dot of every item that is new here", 0);
        }

        var changed = false;
        foreach (var (key, dots, items) in states.Entries)
        {
            StartChange(key, Staged(key), slicer);
            await KeyStates.Join(_change, _stagedClock, items, states.Clock, _table);
            EndChange();
            foreach (var range in dots) TakeNew(_table.SlotOf(range.Replica), range.First, range.Last);
            if (_newRanges.Count > 0) _gathering.LogEntries.Add(new LogEntry(key, null, CollectionsMarshal.AsSpan(_newRanges)));
            changed |= _change.HasEdits || _newRanges.Count > 0;
        }

        if (changed) _gathering.Add(record);
        return null;
    }

    /// <summary>An item can only become live if its dot is added to the clock: rule 2 (clock = effect). A state made for a reader lists no dots and is refused.</summary>
    private async Sliced<bool> ListsNewDots(KeyStates.Entry entry, Slicer slicer)
    {
        foreach (var slice in entry.Items.Slices(slicer.SliceBytes))
        {
            foreach (ref readonly var item in slice)
            {
                if (!Seen(_table[item.Slot], item.Counter, item.Counter) && !entry.Dots.Contains(_table[item.Slot], item.Counter)) return false;
            }

            await slicer.Visit(slice.ByteCount);
        }

        return true;
    }

    private void StartChange(Key key, ItemTree tree, Slicer slicer, int places = 0)
    {
        _changedKey = key;
        _change.Start(tree, slicer, places);
        _newRanges.Clear();
    }

    private void Edited(ItemTree tree, ReadOnlySpan<ItemEdit> edits)
    {
        _gathering.Audit.Add((_changedKey.Hash, StateHash.OfEdits(_changedKey, edits, _table)));
        NoteEdits(_changedKey, tree, edits);
    }

    /// <summary>Stages the new items of the key. Before this call, other code sees none of the edits.</summary>
    private void EndChange()
    {
        if (_change.HasEdits) _gathering.Trees[_changedKey] = _change.Apply();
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
