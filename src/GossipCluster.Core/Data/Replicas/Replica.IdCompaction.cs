using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>Compaction of retired ids. Every start takes a new id (rule 6, replica ids); compaction keeps clocks, tokens and counters from growing with each restart.</summary>
public sealed partial class Replica
{
    // For each id that has compacted others, the counter of the event of its latest compaction.
    private readonly Dictionary<int, long> _compactionEvents = [];
    private readonly HashSet<int> _usedNames = [];

    /// <summary>The retired ids of this node that the clock still contains.</summary>
    public IReadOnlyList<ReplicaId> RetiredIds => [.. Clock.Replicas.Where(replica => replica.Node == Self.Node && replica != Self)];

    /// <summary>
    /// Gives the dots of the retired ids new names under the current id. The caller must have made sure that every ring member has the same dots of
    /// these ids, and that no message with other ones is on its way. After the compaction, their shares of counters are part of the current id's
    /// share, and the next increment sums them into one. No share may be summed twice.
    /// </summary>
    /// <returns>False if there is nothing to compact.</returns>
    public bool TryStageCompaction()
    {
        var ids = new List<CompactedId>();
        var next = _next;
        foreach (var old in RetiredIds)
        {
            var count = Clock.LastOf(old);
            ids.Add(new CompactedId(old, 1, count, next));
            next += count;
        }

        if (ids.Count == 0) return false;
        var record = new IdCompaction(Self, next, ids).ToRecord();
        return StageAlone(record, out _);
    }

    /// <summary>Translates dots to their current names on this replica. Dots from other replicas may have older names.</summary>
    public DotSet Resolve(DotSet dots) => _table.Resolve(dots);

    /// <summary>True if everything in the clock of another replica is durable here.</summary>
    public bool HasAll(DotSet clock) => Clock.Dominates(Resolve(clock));

    /// <summary>True if this replica knows the id compaction in the record, or if the record is malformed.</summary>
    internal bool KnowsCompaction(Record record)
    {
        var reader = new Wire.WireReader(record.Bytes.Span);
        var idCompaction = IdCompaction.Read(ref reader);
        return reader.Failed || IsSeen(_table.SlotOf(idCompaction.By), idCompaction.Event, idCompaction.Event);
    }

    /// <summary>
    /// All renamings as id compactions, one for each id that has compacted others, however many compactions it has made. A reader needs them to join
    /// the state of a key with states of replicas that this one does not know (<see cref="KeyReader.TryLearn"/>).
    /// </summary>
    public IReadOnlyList<Record> AllCompactions() => _table.HasRenamings ? CompactionsOf(_ => true) : Array.Empty<Record>();

    /// <summary>
    /// The id compactions that a reader needs to understand the clock of another replica, which may not know them yet: those of the old ids in that clock.
    /// </summary>
    public IReadOnlyList<Record> CompactionsFor(DotSet clock) => _table.HasRenamings ? CompactionsOf(compacted => compacted.Any(id => !clock.RangesOf(id.Old).IsEmpty)) : [];

    /// <summary>The renamings that a peer with this clock has not learned.</summary>
    public IReadOnlyList<Record> CompactionsUnknownTo(DotSet known) =>
        _table.HasRenamings ? CompactionsOf(compacted => !known.Contains(_table[compacted.Key], _compactionEvents.GetValueOrDefault(compacted.Key))) : [];

    private List<Record> CompactionsOf(Func<IGrouping<int, CompactedId>, bool> wanted) =>
    [
        .. from renaming in _table.Renamings
           where renaming.From != renaming.To
           group new CompactedId(_table[renaming.From], renaming.First, renaming.Last - renaming.First + 1, renaming.ToFirst) by renaming.To into compacted

           // Include a compaction as a whole or not at all: a replica that has the event must know every name that came with it.
           where wanted(compacted)
           let happened = Math.Max(_compactionEvents.GetValueOrDefault(compacted.Key), compacted.Max(id => id.FirstNew + id.Count))
           select new IdCompaction(_table[compacted.Key], happened, [.. compacted]).ToRecord(),
    ];

    /// <summary>
    /// Adds the id compactions whose new names the run or a delta of its key uses for superseded dots. A receiver that does not know such a name
    /// would keep the item under its old one.
    /// </summary>
    /// <remarks>
    /// They are added even if the receiver is known to have them, because it may have restarted from an older disk when the message arrives. Few
    /// deltas need one, because each dot is superseded only once.
    /// </remarks>
    private void AddCompactions(Delta? delta, List<Record> records)
    {
        if (!_table.HasRenamings) return;
        _usedNames.Clear();
        foreach (var entry in _run) NoteNames(entry.Delta!);
        if (delta is not null) NoteNames(delta);
        if (_usedNames.Count > 0) records.AddRange(CompactionsOf(compacted => _usedNames.Contains(compacted.Key)));
    }

    private void NoteNames(LoggedDelta logged)
    {
        if (logged is JoinedDelta joined)
        {
            var ranges = joined.Ranges;
            while (ranges.MoveNext()) NoteNames(new SlotRange(ranges.Slot, ranges.First, ranges.Last));
            return;
        }

        var groups = ((Delta)logged).Groups;
        while (groups.MoveNext())
        {
            while (groups.MoveNextRun(out var index, out var count))
            {
                long previous = -1;
                for (var i = 0; i < count; i++)
                {
                    var range = groups.ReadRange(ref previous);
                    NoteNames(new SlotRange(logged.Slots[index], range.First, range.Last));
                }
            }
        }
    }

    /// <summary>Notes the ids whose dots were renamed. New names have counters below the event of their compaction.</summary>
    private void NoteNames(SlotRange dots)
    {
        foreach (ref readonly var present in Present(dots))
        {
            if (present.First < _compactionEvents.GetValueOrDefault(present.Slot)) _usedNames.Add(present.Slot);
        }
    }

    /// <summary>Applies an id compaction: its names and its event.</summary>
    private void Apply(IdCompaction idCompaction, Record record)
    {
        var happened = Learn(idCompaction);
        if (_clock.Contains(_table[happened.Slot], happened.First)) return;
        _clock.Add(_table[happened.Slot], happened.First, happened.Last);
        _stagedClock.Add(_table[happened.Slot], happened.First, happened.Last);
        _log.Append(new CompactionEntry(record, happened), _table, _unlogged);
        _journal?.Add(default, _table[happened.Slot], happened.First, happened.Last);
    }

    /// <summary>Learns the names of an id compaction, and returns its event under its current name.</summary>
    private SlotRange Learn(IdCompaction idCompaction)
    {
        var by = _table.SlotOf(idCompaction.By);

        // Ids that are present names here come first. Older ids lead to them, and then lead on to the new names: taken first, they would look as if two incarnations
        // had compacted them without knowing of each other (seed 545).
        foreach (var id in idCompaction.Ids.OrderBy(id => _table.Find(_table.SlotOf(id.Old), id.First) is not null))
        {
            // The compacting id may itself have been compacted since. Its new names then have newer ones, which need not be consecutive.
            var old = _table.SlotOf(id.Old);
            var parts = new List<SlotRange>();
            _table.Resolve(new SlotRange(by, id.FirstNew, id.FirstNew + id.Count - 1), parts);

            // Ignore names that lead back to themselves. Following them would never end.
            if (parts.Exists(part => part.Slot == old)) continue;
            var next = id.First;
            foreach (var part in parts)
            {
                var count = part.Last - part.First + 1;
                Rename(new Renaming(old, next, next + count - 1, part.Slot, part.First));
                next += count;
            }
        }

        if (by == _self) _next = Math.Max(_next, idCompaction.Event + 1);
        var (slot, happened) = (by, idCompaction.Event);
        _table.Resolve(ref slot, ref happened);
        _compactionEvents[slot] = Math.Max(happened, _compactionEvents.GetValueOrDefault(slot));
        return new SlotRange(slot, happened, happened);
    }

    private void Rename(Renaming renaming)
    {
        // Two incarnations that did not know of each other have compacted the same dots. The lesser of the two new names stays, and the other becomes an old name for it.
        if (_table.Find(renaming.From, renaming.First) is { } earlier)
        {
            if (renaming.Last > earlier.Last) Rename(renaming with { First = earlier.Last + 1, ToFirst = renaming.NewNameOf(earlier.Last + 1) });
            var length = Math.Min(earlier.Last, renaming.Last) - renaming.First;
            var mine = new SlotRange(earlier.To, earlier.NewNameOf(renaming.First), earlier.NewNameOf(renaming.First) + length);
            var other = new SlotRange(renaming.To, renaming.ToFirst, renaming.ToFirst + length);
            if (mine == other || other.Slot == renaming.From || _table.Find(other.Slot, other.First) is not null) return;
            var keep = new Dot(_table[mine.Slot], mine.First) < new Dot(_table[other.Slot], other.First);
            var (winner, loser) = keep ? (mine, other) : (other, mine);
            renaming = new Renaming(loser.Slot, loser.First, loser.Last, winner.Slot, winner.First);
            if (_table.Find(renaming.From, renaming.First) is not null) return;
        }

        var clock = Clock;
        var seenOld = clock.Intersect(DotSet.Of(_table[renaming.From], renaming.First, renaming.Last));
        var seenNew = clock.Intersect(DotSet.Of(_table[renaming.To], renaming.ToFirst, renaming.NewNameOf(renaming.Last)));
        RenameItems(renaming, seenOld, seenNew);
        _table.Rename(renaming);
        _journal?.Clear();
        _log.Rename(renaming, _table, _unlogged);
        foreach (var dots in (DotSet.Builder[])[_clock, _stagedClock, _unlogged, _stable])
        {
            var resolved = _table.Resolve(dots.ToSet());
            dots.Clear();
            dots.Add(resolved);
        }

        if (_incoming is null) return;
        foreach (var key in _incoming.Keys.ToArray()) _incoming[key] = [.. _incoming[key].Select(Resolved)];
    }

    /// <summary>
    /// Renames the items. If the compaction arrived late, a dot may be known under both names. It is then one dot, and its item is live only if it is live under both.
    /// </summary>
    private void RenameItems(Renaming renaming, DotSet seenOld, DotSet seenNew)
    {
        if (seenOld.IsEmpty && seenNew.IsEmpty) return;
        var back = renaming.Inverse;
        _gathering = new Batch(_gathering.Number, new BatchContents());
        foreach (var (key, tree) in _trees)
        {
            _edits.Clear();
            HashSet<long>? liveOld = null;
            foreach (ref readonly var item in tree)
            {
                if (item.Slot != renaming.From || !renaming.Contains(item.Counter)) continue;
                (liveOld ??= []).Add(item.Counter);
                _edits.Add(ItemEdit.Drop(item));
                var present = renaming.NewNameOf(item.Counter);
                if (!seenNew.Contains(_table[renaming.To], present)) _edits.Add(ItemEdit.Add(item.PathMemory, renaming.To, present, item.StoredPayload));
            }

            foreach (ref readonly var item in tree)
            {
                if (item.Slot != renaming.To || !back.Contains(item.Counter)) continue;
                var former = back.NewNameOf(item.Counter);
                if (seenOld.Contains(_table[renaming.From], former) && liveOld?.Contains(former) != true) _edits.Add(ItemEdit.Drop(item));
            }

            Apply(key, tree, sorted: false);
        }

        var done = _gathering;
        _gathering = new Batch(done.Number, new BatchContents());
        ApplyTrees(done);
    }

    private ItemEdit Resolved(ItemEdit item)
    {
        var (slot, counter) = (item.Slot, item.Counter);
        _table.Resolve(ref slot, ref counter);
        return ItemEdit.Add(item.Path, slot, counter, item.Payload);
    }
}
