using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>Makes, learns and passes on each <see cref="IdCompaction"/>, so that clocks and counters do not grow with restarts.</summary>
internal sealed class Compactions(DurableState durable, PendingChanges pending, Ballots ballots, ReplicaFeed feed)
{
    private readonly HashSet<int> _usedNames = [];

    /// <summary>The retired ids of this node that the clock still contains.</summary>
    public IReadOnlyList<ReplicaId> RetiredIds => [.. durable.Clock.ToSet().Replicas.Where(IsRetired)];

    private ReplicaTable Table => durable.Table;

    private ReplicaId Self => pending.Own.Id;

    /// <summary>True for an id of this node with which it neither writes nor decides any more.</summary>
    public bool IsRetired(ReplicaId id) => id.Node == Self.Node && id != Self && !ballots.Proposers.ContainsKey(id);

    /// <summary>Returns the record that gives the dots of the retired ids new names under the current id; null if there are none.</summary>
    /// <remarks>
    /// Stage it only if every ring member has the same dots of these ids, and no message with other ones is on its way. Afterwards their
    /// shares of counters are part of the current id's share, and the next increment sums them into one. No share may be summed twice.
    /// </remarks>
    public Record? OfRetiredIds()
    {
        var (ids, next) = (new List<CompactedId>(), pending.Own.Next);
        foreach (var old in RetiredIds)
        {
            var count = durable.Clock.ToSet().LastOf(old);
            ids.Add(new CompactedId(old, 1, count, next));
            next += count;
        }

        return ids.Count == 0 ? null : new IdCompaction(Self, next, ids).ToRecord();
    }

    /// <summary>True if this replica knows the id compaction in the record, or if the record is malformed.</summary>
    public bool Knows(Record record)
    {
        var reader = new WireReader(record.Bytes.Span);
        var (by, happened, _) = IdCompaction.Read(ref reader);
        return reader.Failed || pending.HasSeenAll(new SlotRange(Table.SlotOf(by), happened, happened));
    }

    /// <summary>
    /// All renamings, as one record for each id that has compacted others. A reader needs them to join the state of a key with states of
    /// replicas that this one does not know (<see cref="KeyReader.TryLearn"/>).
    /// </summary>
    public IReadOnlyList<Record> All() => Table.HasRenamings ? Where(_ => true) : Array.Empty<Record>();

    /// <summary>The id compactions that a reader needs to understand the clock of another replica: those of the old ids in it.</summary>
    public IReadOnlyList<Record> For(DotSet clock) =>
        Table.HasRenamings ? Where(ids => ids.Any(id => !clock.RangesOf(id.Old).IsEmpty)) : [];

    /// <summary>The renamings that a peer with this clock has not learned.</summary>
    public IReadOnlyList<Record> UnknownTo(DotSet known) =>
        Table.HasRenamings ? Where(ids => !known.Contains(Table[ids.Key], EventOf(ids.Key))) : [];

    /// <summary>Adds the id compactions whose new names some deltas use for superseded or covered dots.</summary>
    /// <remarks>
    /// A receiver that does not know such a name would keep the item under its old one, or never let it expire. They are added even if
    /// the receiver is known to have them, because it may have restarted from an older disk.
    /// </remarks>
    public void AddUsedBy(List<LogEntry> run, Delta? delta, List<Record> records)
    {
        if (!Table.HasRenamings) return;
        foreach (var entry in run) NoteNames(entry.Delta!);
        if (delta is not null) NoteNames(delta);
        AddNoted(records);
    }

    /// <inheritdoc cref="AddUsedBy(List{LogEntry}, Delta?, List{Record})"/>
    public void AddUsedBy(IEnumerable<Delta> deltas, List<Record> records)
    {
        if (!Table.HasRenamings) return;
        foreach (var delta in deltas) NoteNames(delta);
        AddNoted(records);
    }

    /// <summary>Renames dots everywhere in the durable state, except in the items.</summary>
    public void Learn(NewNames names)
    {
        foreach (var (sent, here) in names.Events)
        {
            if (sent.Replica == Self) pending.Own.Use(sent.Counter);
            durable.CompactionEvents[here.Slot] = Math.Max(here.First, EventOf(here.Slot));
        }

        if (names.Steps.Count == 0) return;
        feed.Journal?.Clear();
        foreach (var step in names.Steps)
        {
            Table.Rename(step.Renaming);
            durable.Log.Rename(step.Renaming);
        }

        foreach (var dots in (DotSet.Builder[])[durable.Clock, durable.Log.Unlogged, durable.Log.Stable, durable.Log.Unconfirmed])
            dots.Set(Table.Resolve(dots.ToSet()));
    }

    /// <summary>Adds the event of an id compaction whose names are known to the durable state.</summary>
    public void AddEvent(Record record, SlotRange happened)
    {
        if (durable.Clock.Contains(Table[happened.Slot], happened.First)) return;
        durable.AddDots(new CompactionEntry(record, happened));
        feed.Journal?.Add(default, Table[happened.Slot], happened.First, happened.Last);
    }

    private long EventOf(int slot) => durable.CompactionEvents.GetValueOrDefault(slot);

    private List<Record> Where(Func<IGrouping<int, CompactedId>, bool> wanted) =>
    [
        .. from renaming in Table.Renamings
           where renaming.From != renaming.To
           let count = renaming.Last - renaming.First + 1
           group new CompactedId(Table[renaming.From], renaming.First, count, renaming.ToFirst) by renaming.To into compacted

           // Include a compaction as a whole or not at all: a replica that has the event must know every name that came with it.
           where wanted(compacted)
           let happened = Math.Max(EventOf(compacted.Key), compacted.Max(id => id.FirstNew + id.Count))
           select new IdCompaction(Table[compacted.Key], happened, [.. compacted]).ToRecord(),
    ];

    private void AddNoted(List<Record> records)
    {
        if (_usedNames.Count > 0) records.AddRange(Where(ids => _usedNames.Contains(ids.Key)));
        _usedNames.Clear();
    }

    private void NoteNames(LoggedDelta logged)
    {
        if (logged is Delta delta) NoteNames(delta);
        if (logged is JoinedDelta joined) NoteNames(joined);
    }

    private void NoteNames(Delta delta)
    {
        foreach (var dots in delta.Superseded()) NoteNames(dots);
        for (var items = delta.Items; items.MoveNext();) NoteCovered(items.Path.Span, items.Payload.Span);
    }

    private void NoteNames(JoinedDelta joined)
    {
        for (var pieces = joined.Pieces; pieces.MoveNext();)
        {
            NoteNames(new SlotRange(pieces.Slot, pieces.First, pieces.Last));
            if (pieces.IsLive) NoteCovered(pieces.Path.Span, pieces.Payload.Span);
        }
    }

    private void NoteCovered(ReadOnlySpan<byte> path, ReadOnlySpan<byte> storedPayload)
    {
        if (path is not [_, ItemPath.Cover]) return;
        var reader = new WireReader(storedPayload[Lifespan.ByteCount..]);
        foreach (var dots in DotSet.Read(ref reader)) NoteNames(new SlotRange(Table.SlotOf(dots.Replica), dots.First, dots.Last));
    }

    /// <summary>Notes the ids whose dots were renamed. New names have counters below the event of their compaction.</summary>
    private void NoteNames(SlotRange dots)
    {
        foreach (var present in Table.Present(dots))
        {
            if (present.First < EventOf(present.Slot)) _usedNames.Add(present.Slot);
        }
    }
}
