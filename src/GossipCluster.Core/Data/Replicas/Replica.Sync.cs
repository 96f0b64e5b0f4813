using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>What a replica sends to its peers. Only durable state is sent: rule 5 (durable before sent).</summary>
public sealed partial class Replica
{
    private int _mark;

    /// <summary>The number of dots that were neither in the log nor known to be missing from it, since the start. If it is not 0, there is a bug.</summary>
    public long LogHoles { get; private set; }

    /// <summary>The highest priority that a key can have.</summary>
    public const int PriorityMax = 9;

    /// <summary>Sets the order in which peers receive what they lack.</summary>
    /// <param name="priorityOf">Returns 0 to <see cref="PriorityMax"/> for a key; higher priorities are sent first. Null gives all keys the same
    /// priority, which costs nothing.</param>
    public void Prioritize(Func<Key, int>? priorityOf) => _log.Prioritize(priorityOf);

    /// <summary>Returns what a peer with this clock lacks: as deltas if possible, otherwise as key states, otherwise a full transfer is needed. The
    /// cost depends on the difference only.</summary>
    /// <param name="peer">The durable clock of the peer, plus the dots of earlier parts that are still on their way to it.</param>
    /// <param name="bytesMax">The approximate size at which this part ends, in bytes. The part may become twice as long, and one record may go beyond that.</param>
    /// <param name="joins">False for a peer that does not support <see cref="JoinedDelta"/>. It receives single deltas, and the state of a key whose
    /// deltas the log has only joined.</param>
    public SyncAnswer Missing(DotSet peer, int bytesMax, bool joins = true) => Missing(peer, bytesMax, joins, Slicer.Unlimited).GetResult();

    /// <summary>The same in slices. It pauses only while it encodes the key states that it has chosen.</summary>
    internal async Sliced<SyncAnswer> Missing(DotSet peer, int bytesMax, bool joins, Slicer slicer)
    {
        peer = _table.Resolve(peer);
        var clock = Clock;
        var missing = clock.Except(peer);
        if (missing.IsEmpty) return SyncAnswer.Nothing;
        if (_unlogged.ToSet().Overlaps(missing)) return SyncAnswer.Full;

        _mark++;
        _runs.Start(bytesMax);
        var records = new List<Record>();
        var covered = new DotSet.Builder();
        KeyStates.Builder? states = null;

        // Id compactions are first, and in the first part, because the other records use the new names.
        for (var compacted = _log.NewestOf(default); compacted is not null; compacted = compacted.OlderOfKey)
        {
            if (compacted.IdCompaction is not { } update || IsKnown(compacted, peer)) continue;
            compacted.Mark = _mark;
            records.Insert(0, update);
            CoverEntry(compacted);
        }

        if (Collect() is not { } isComplete) return SyncAnswer.Full;
        var bytes = 0L;
        for (var i = 0; i < _runs.Count; i++)
        {
            if (!_runs.TryTake(i, _run)) continue;
            if (bytes >= 2L * Math.Max(1, bytesMax))
            {
                // The runs were longer than estimated, so the remaining ones wait for the next part.
                isComplete = false;
                break;
            }

            var first = records.Count;
            if (joins) records.Add(RecordOfRun(peer));
            else records.AddRange(_run.Select(entry => entry.Delta!.ToRecord()));
            for (; first < records.Count; first++) bytes += records[first].WireBytes;
            foreach (var entry in _run) CoverEntry(entry);
        }

        if (states is not null) records.Add(await states.Build(slicer));
        return new SyncAnswer(SyncNeed.Records, records, covered.ToSet(), isComplete);

        // The part contains the first missing dots, so that the peer's clock does not get more gaps than it had. Returns true if these are all
        // missing dots, and null if the log lacks one. Searches once for each priority; nearly always there is only one.
        bool? Collect()
        {
            foreach (var priority in _log.Priorities().DefaultIfEmpty())
            {
                foreach (var range in missing)
                {
                    var slot = _table.Find(range.Replica);
                    for (var counter = range.First; counter <= range.Last;)
                    {
                        if (_runs.IsFull) return false;
                        if (_log.Find(slot, counter, out var last) is not { } entry)
                        {
                            // This must not happen. If it does, it costs a full transfer, but sync still works.
                            LogHoles++;
                            return null;
                        }

                        counter = last + 1;
                        if (entry.Mark == _mark || entry.Priority != priority) continue;
                        entry.Mark = _mark;
                        if (!CanSend(entry, joins)) TakeState(entry.Key);
                        else _runs.Add(entry);
                    }
                }
            }

            return true;
        }

        void TakeState(Key key)
        {
            states ??= new KeyStates.Builder(_table, clock, peer);
            var before = states.BodyBytes;
            var dots = DotsOf(key, missing, _mark);
            states.Add(key, _trees.GetValueOrDefault(key), dots);
            _runs.Replace(key, states.BodyBytes - before);
            covered.Add(dots);
        }

        void CoverEntry(LogEntry entry)
        {
            foreach (var range in entry.Ranges) covered.Add(_table[range.Slot], range.First, range.Last);
        }
    }

    /// <summary>Returns the state of one key for a peer that lacked something when the key was read: rule 4 (key state).</summary>
    /// <returns>Null if the peer lacks no dot of the key, or if some missing dots cannot be attributed to a key. Pairwise sync repairs the peer in that case.</returns>
    public Record? RepairOf(Key key, DotSet peer)
    {
        peer = _table.Resolve(peer);
        var clock = Clock;
        var missing = clock.Except(peer);
        if (!DotsOf(default, missing, mark: 0).IsEmpty) return null;
        if (missing.IsEmpty || _unlogged.ToSet().Overlaps(missing)) return null;
        var dots = DotsOf(key, missing, mark: 0);
        if (dots.IsEmpty) return null;
        var states = new KeyStates.Builder(_table, clock, peer);
        states.Add(key, _trees.GetValueOrDefault(key), dots);
        return states.Build();
    }

    /// <summary>Returns the state of one key for a reader, which joins it with other states in a <see cref="KeyReader"/>.</summary>
    public Record StateOf(Key key) => SnapshotOf(key).State;

    /// <summary>
    /// Finds what must be sent to a peer together with a delta: the earlier logged deltas of the key that the peer may lack, and before them the id
    /// compactions that explain the names in both. See rule 8 (causal order).
    /// </summary>
    /// <param name="delta">A durable delta of this replica.</param>
    /// <param name="known">The dots that the peer is known to have, or that were sent before on the same ordered link.</param>
    /// <param name="past">Receives the records, oldest first.</param>
    /// <param name="joins">False for a peer that does not support <see cref="JoinedDelta"/>.</param>
    /// <param name="limit">How much to send. If there is more, none of it is sent.</param>
    /// <returns>False if the records may not be complete. The peer's answer then does not count as an acknowledgement.</returns>
    public bool TryPast(Delta delta, DotSet known, List<Record> past, bool joins = true, PastLimit? limit = null)
    {
        // The log may have removed the delta itself because every primary has it, and still have earlier ones that it builds on.
        var own = _log.Find(delta.WriterSlot, delta.First, out _);
        return TryPast(delta, own is null ? _log.NewestOf(delta.Key) : own.OlderOfKey, known, past, joins, limit);
    }

    /// <summary>
    /// Does the same for a write that changed nothing and therefore made no delta. The state that it found may exist only here, and must be on the
    /// replicas that acknowledge the write.
    /// </summary>
    public bool TryPast(Key key, DotSet known, List<Record> past, bool joins = true, PastLimit? limit = null) =>
        TryPast(null, _log.NewestOf(key), known, past, joins, limit);

    private bool TryPast(Delta? delta, LogEntry? newest, DotSet known, List<Record> past, bool joins, PastLimit? limit)
    {
        var whole = IsCovered(known);
        _run.Clear();
        for (var (entry, walked) = (newest, 1); entry is not null; entry = entry.OlderOfKey, walked++)
        {
            if (IsKnown(entry, known))
            {
                if (IsWorthChecking(walked) && AreAllOlderKnown(entry, known, 4 * walked)) break;
            }
            else if (!CanSend(entry, joins)) whole = false;
            else _run.Add(entry);

            // None of a run is sent that is too long and cannot be joined.
            if (IsWorthChecking(walked) && Exceeds(limit) && !MayJoinWithOlder()) break;
        }

        _run.Reverse();
        AddCompactions(delta, past);
        return TryAddPast(known, past, joins, limit) && whole;
    }

    /// <summary>While a primary is away, the log of a busy key becomes long. A write must not walk through all of it.</summary>
    private static bool IsWorthChecking(int walked) => walked >= 64 && int.IsPow2(walked);

    /// <summary>True if a peer has this entry and all older ones of its key. Looks only at what the peer lacks, and gives up after <paramref name="entriesMax"/> entries.</summary>
    private bool AreAllOlderKnown(LogEntry from, DotSet known, int entriesMax)
    {
        _mark++;
        for (var newer = _log.NewestOf(from.Key); newer is not null && newer != from; newer = newer.OlderOfKey) newer.Mark = _mark;
        foreach (var range in Clock.Except(known).Except(_unlogged.ToSet()))
        {
            var slot = _table.Find(range.Replica);
            for (var counter = range.First; counter <= range.Last; counter++)
            {
                if (--entriesMax < 0 || _log.Find(slot, counter, out counter) is not { } entry) return false;
                if (entry.IdCompaction is null && entry.Mark != _mark && entry.Key == from.Key) return false;
            }
        }

        return true;
    }

    /// <summary>True if a peer's clock shows that it has a write and the earlier writes to its key.</summary>
    /// <param name="key">The key.</param>
    /// <param name="delta">What the write changed; null if it changed nothing.</param>
    /// <param name="peer">The peer's durable clock.</param>
    public bool HasWithPast(Key key, Delta? delta, DotSet peer)
    {
        if (delta is not null && !peer.ContainsAll(_table[delta.WriterSlot], delta.First, delta.Last)) return false;
        var entry = (delta is null ? null : _log.Find(delta.WriterSlot, delta.First, out _)) ?? _log.NewestOf(key);
        for (var walked = 1; entry is not null; entry = entry.OlderOfKey, walked++)
        {
            if (!IsKnown(entry, peer)) return false;
            if (IsWorthChecking(walked) && AreAllOlderKnown(entry, peer, 4 * walked)) break;
        }

        return IsCovered(peer);
    }

    /// <summary>
    /// Records that every primary has these dots. Their deltas need not be kept, and later deltas can be sent without them.
    /// </summary>
    public void Trim(DotSet knownToAll)
    {
        var settled = _clock.ToSet().Intersect(knownToAll);
        if (_stable.ToSet().Dominates(settled)) return;
        _stable.Add(settled);
        _unlogged.Add(settled);
        _log.Trim(settled, _table);
    }

    /// <summary>False if the log no longer has the delta, or has it in a form that the peer does not support.</summary>
    private static bool CanSend(LogEntry entry, bool joins) => entry.Delta is not null && (joins || entry.Delta is Delta);

    /// <summary>True if the peer, or every primary, has each dot that the log does not have.</summary>
    private bool IsCovered(DotSet known)
    {
        foreach (var range in _unlogged.ToSet())
        {
            if (_stable.ContainsAll(range.Replica, range.First, range.Last) || known.ContainsAll(range.Replica, range.First, range.Last)) continue;
            return known.Union(_stable.ToSet()).Dominates(_unlogged.ToSet());
        }

        return true;
    }

    private bool IsKnown(LogEntry entry, DotSet known)
    {
        foreach (var range in entry.Ranges)
        {
            if (known.ContainsAll(_table[range.Slot], range.First, range.Last)) continue;

            // A range that was trimmed before a compaction of ids keeps its old name in the entry.
            foreach (ref readonly var present in Present(range))
            {
                if (!known.ContainsAll(_table[present.Slot], present.First, present.Last)) return false;
            }
        }

        return true;
    }

    /// <summary>The dots that the log attributes to a key, out of those that are missing.</summary>
    private DotSet DotsOf(Key key, DotSet missing, int mark)
    {
        var dots = new DotSet.Builder();
        for (var entry = _log.NewestOf(key); entry is not null; entry = entry.OlderOfKey)
        {
            if (mark != 0) entry.Mark = mark;
            foreach (var range in entry.Ranges) dots.Add(_table[range.Slot], range.First, range.Last);
        }

        return dots.ToSet().Intersect(missing);
    }
}
