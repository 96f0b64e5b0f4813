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
    /// Returns the record that gives the dots of the retired ids new names under the current id. Stage it only if every ring member has the same dots of
    /// these ids, and no message with other ones is on its way. After the compaction, their shares of counters are part of the current id's
    /// share, and the next increment sums them into one. No share may be summed twice.
    /// </summary>
    /// <returns>Null if there is nothing to compact.</returns>
    public Record? CompactionOfRetiredIds()
    {
        var ids = new List<CompactedId>();
        var next = _next;
        foreach (var old in RetiredIds)
        {
            var count = Clock.LastOf(old);
            ids.Add(new CompactedId(old, 1, count, next));
            next += count;
        }

        return ids.Count == 0 ? null : new IdCompaction(Self, next, ids).ToRecord();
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

    /// <summary>Adds the event of an id compaction whose names are known.</summary>
    private void AddEvent(Record record, SlotRange happened)
    {
        if (_clock.Contains(_table[happened.Slot], happened.First)) return;
        _clock.Add(_table[happened.Slot], happened.First, happened.Last);
        _stagedClock.Add(_table[happened.Slot], happened.First, happened.Last);
        _log.Append(new CompactionEntry(record, happened), _table, _unlogged);
        _journal?.Add(default, _table[happened.Slot], happened.First, happened.Last);
    }

    /// <summary>Renames dots everywhere except in the items.</summary>
    private void Learn(NewNames names)
    {
        foreach (var (sent, here) in names.Events)
        {
            if (sent.Replica == Self) _next = Math.Max(_next, sent.Counter + 1);
            _compactionEvents[here.Slot] = Math.Max(here.First, _compactionEvents.GetValueOrDefault(here.Slot));
        }

        if (names.Steps.Count == 0) return;
        _journal?.Clear();
        foreach (var step in names.Steps)
        {
            _table.Rename(step.Renaming);
            _log.Rename(step.Renaming, _table, _unlogged);
        }

        foreach (var dots in (DotSet.Builder[])[_clock, _stagedClock, _unlogged, _stable])
        {
            var resolved = _table.Resolve(dots.ToSet());
            dots.Clear();
            dots.Add(resolved);
        }
    }
}
