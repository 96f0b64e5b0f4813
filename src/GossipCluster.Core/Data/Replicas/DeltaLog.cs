using System.Collections.Immutable;
using System.Runtime.InteropServices;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>Finds the delta, or at least the key, of each dot that some primary may lack. Limited in size.</summary>
/// <remarks>
/// Entries can be found by dot (a sorted list for each replica id, which mostly grows at its end), by key (a linked list) and by age. Beyond
/// <c>deltaBytesMax</c>, the oldest entries lose their deltas and keep their keys: a peer that lacks them receives the state of the key.
/// Beyond <c>entriesMax</c>, the oldest entries are removed: a peer that lacks them needs a full transfer.
/// </remarks>
public sealed class DeltaLog(ReplicaTable table, int deltaBytesMax, int entriesMax)
{
    /// <summary>The approximate size of an entry without its delta, in bytes.</summary>
    internal const int EntryBytes = 120;

    /// <summary>The approximate memory that an entry takes, apart from the bytes of its delta.</summary>
    internal const int EntryHeapBytes = 380;

    // A range of dots takes half the memory of an entry. Nearly every entry has one range.
    private const long RangesPerEntryMax = 2;

    private readonly List<SlotLog> _slots = [];
    private readonly Dictionary<Key, LogEntry> _newestOfKey = [];
    private readonly int[] _countOfPriority = new int[Replica.PriorityMax + 1];
    private ImmutableDictionary<string, int>? _priorities;
    private LogEntry? _oldest;
    private LogEntry? _oldestWithDelta;
    private int _mark;

    // The number of ranges of dots in all entries. A joined delta or the state of a key may have many.
    private long _rangeCount;

    /// <summary>Dots of the clock that the log does not have. A peer that lacks one of them needs a full transfer.</summary>
    public DotSet.Builder Unlogged { get; } = new();

    /// <summary>Dots that every primary is known to have had. A delta can be sent without them: rule 8 (causal order).</summary>
    internal DotSet.Builder Stable { get; } = new();

    /// <summary>Dots whose deltas were shed, and that no peer has reported since. An early copy among them may be only here.</summary>
    internal DotSet.Builder Unconfirmed { get; } = new();

    internal int EntryCount { get; private set; }

    internal long DeltaBytes { get; private set; }

    /// <summary>The approximate size of the entries.</summary>
    internal long Bytes => DeltaBytes + ((long)EntryCount * EntryBytes);

    /// <summary>Like <see cref="Bytes"/>, with the keys, the objects of the deltas and the indexes.</summary>
    internal long HeapBytes => DeltaBytes + ((long)EntryCount * EntryHeapBytes);

    /// <summary>How many entries lost their delta, and how many were removed, because of the limits. Since the start.</summary>
    internal (long Deltas, long Entries) Shed { get; private set; }

    /// <summary>How often a dot was neither in the log nor known to be missing from it. If it is not 0, there is a bug.</summary>
    internal long Holes { get; set; }

    internal LogEntry? Newest { get; private set; }

    /// <summary>Sets the priorities of bucket types, 0 by default. Peers receive keys with a higher one first.</summary>
    internal void Prioritize(ImmutableDictionary<string, int> priorities)
    {
        _priorities = priorities.IsEmpty ? null : priorities;
        Array.Clear(_countOfPriority);
        for (var entry = _oldest; entry is not null; entry = entry.Newer) CountIn(entry);
    }

    /// <summary>The priorities that occur in the log, highest first.</summary>
    internal IEnumerable<int> Priorities() =>
        Enumerable.Sequence(Replica.PriorityMax, 0, -1).Where(priority => _countOfPriority[priority] > 0);

    /// <summary>Starts a search, see <see cref="LogEntry.Mark"/>.</summary>
    internal int NextMark() => ++_mark;

    /// <summary>The entries that belong to keys, so without id compactions.</summary>
    internal IEnumerable<LogEntry> OldestFirst()
    {
        for (var entry = _oldest; entry is not null; entry = entry.Newer)
        {
            if (entry.IdCompaction is null) yield return entry;
        }
    }

    /// <summary>The entry of each logged range of some dots. Ends with null at a dot that the log does not have.</summary>
    public IEnumerable<LogEntry?> EntriesOf(DotSet dots)
    {
        foreach (var range in dots)
        {
            for (var (slot, counter) = (table.Find(range.Replica), range.First); counter <= range.Last; counter++)
            {
                var entry = Find(slot, counter, out counter);
                yield return entry;
                if (entry is null) yield break;
            }
        }
    }

    /// <summary>The dots of the entries of a key. Gives these entries the mark, if there is one.</summary>
    internal DotSet DotsOf(Key key, int? mark = null)
    {
        var dots = new DotSet.Builder();
        for (var entry = NewestOf(key); entry is not null; entry = entry.OlderOfKey)
        {
            entry.Mark = mark ?? entry.Mark;
            entry.AddDotsTo(dots, table);
        }

        return dots.ToSet();
    }

    /// <summary>True if a peer, or every primary, has each dot that the log does not have.</summary>
    internal bool IsEnoughFor(DotSet peer)
    {
        foreach (var (replica, first, last) in Unlogged.ToSet())
        {
            if (Stable.ContainsAll(replica, first, last) || peer.ContainsAll(replica, first, last)) continue;
            return peer.Union(Stable.ToSet()).Dominates(Unlogged.ToSet());
        }

        return true;
    }

    /// <summary>The newest entry of a key. <see cref="LogEntry.OlderOfKey"/> leads to the older ones.</summary>
    internal LogEntry? NewestOf(Key key) => _newestOfKey.GetValueOrDefault(key);

    /// <summary>Appends an entry, and makes room for it.</summary>
    internal void Append(LogEntry entry)
    {
        foreach (var range in entry.Ranges) Slot(range.Slot).Add(range.First, range.Last, entry);
        entry.AliveRanges = entry.Ranges.Length;

        entry.Older = Newest;
        if (Newest is not null) Newest.Newer = entry;
        Newest = entry;
        _oldest ??= entry;
        EntryCount++;
        _rangeCount += entry.Ranges.Length;
        CountIn(entry);

        ref var sameKey = ref CollectionsMarshal.GetValueRefOrAddDefault(_newestOfKey, entry.Key, out _);
        if (sameKey is not null) (entry.OlderOfKey, sameKey.NewerOfKey) = (sameKey, entry);
        sameKey = entry;
        if (entry.Delta is not null)
        {
            DeltaBytes += entry.Delta.Bytes.Length;
            _oldestWithDelta ??= entry;
        }

        while (DeltaBytes > deltaBytesMax) ShedDelta();
        while (EntryCount > entriesMax || _rangeCount > RangesPerEntryMax * entriesMax) Forget(_oldest!, isShed: true);
    }

    /// <summary>Removes the oldest entries until the others take so many <see cref="HeapBytes"/>.</summary>
    /// <remarks>Deltas keep at most half of that. A peer then gets the states of a few large keys instead of a full transfer.</remarks>
    internal void Shorten(long heapBytesMax)
    {
        while (HeapBytes > heapBytesMax)
        {
            if (DeltaBytes > heapBytesMax / 2) ShedDelta();
            else Forget(_oldest!, isShed: true);
        }
    }

    /// <summary>Finds the entry of a dot and the end of its range; null if the log does not have the dot.</summary>
    internal LogEntry? Find(int slot, long counter, out long last)
    {
        last = 0;
        return slot < _slots.Count ? _slots[slot].Find(counter, out last) : null;
    }

    /// <summary>Records that every primary has these durable dots. Their entries go, and later deltas are sent without them.</summary>
    internal void Trim(DotSet knownToAll)
    {
        if (Stable.Dominates(knownToAll)) return;
        Stable.Add(knownToAll);
        Unlogged.Add(knownToAll);
        if (!Unconfirmed.IsEmpty) Unconfirmed.Remove(knownToAll);
        for (var slot = 0; slot < _slots.Count; slot++)
        {
            if (_slots[slot].Count > 0) _slots[slot].Trim(knownToAll.RangesOf(table[slot]), this);
        }
    }

    /// <summary>Moves entries to the new names of their dots.</summary>
    internal void Rename(Renaming renaming)
    {
        if (renaming.From >= _slots.Count) return;
        foreach (var (first, last, entry) in _slots[renaming.From].Take(renaming.First, renaming.Last))
        {
            var to = new SlotRange(renaming.To, renaming.NewNameOf(first), renaming.NewNameOf(last));
            var isWhole = renaming.Contains(first) && renaming.Contains(last);
            if (isWhole) entry.Rename(new SlotRange(renaming.From, first, last), to);
            if (isWhole && Slot(to.Slot).IsFree(to.First, to.Last))
            {
                Slot(to.Slot).Add(to.First, to.Last, entry);
                continue;
            }

            // The dots are known under both names, so the entry that already has the new name keeps it. A range that is known only in part becomes unlogged.
            if (!isWhole || Find(to.Slot, to.First, out var end) is null || end < to.Last) Unlogged.Add(table[renaming.From], first, last);
            if (--entry.AliveRanges == 0) Unlink(entry);
        }
    }

    /// <summary>Removes all entries of a key.</summary>
    internal void RemoveKey(Key key)
    {
        while (_newestOfKey.TryGetValue(key, out var entry)) Forget(entry, isShed: false);
    }

    internal void Clear()
    {
        _slots.Clear();
        _newestOfKey.Clear();
        Unlogged.Clear();
        Stable.Clear();
        Unconfirmed.Clear();
        (_oldest, Newest, _oldestWithDelta) = (null, null, null);
        (EntryCount, _rangeCount, DeltaBytes) = (0, 0, 0);
        Array.Clear(_countOfPriority);
    }

    private void CountIn(LogEntry entry)
    {
        // An id compaction belongs to no key, and is always sent first anyway.
        var priority = _priorities is null || entry.IdCompaction is not null ? 0 : _priorities.GetValueOrDefault(entry.Key.Type);
        entry.Priority = Math.Clamp(priority, 0, Replica.PriorityMax);
        _countOfPriority[entry.Priority]++;
    }

    private void ShedDelta()
    {
        while (_oldestWithDelta!.Delta is null) _oldestWithDelta = _oldestWithDelta.Newer;
        DeltaBytes -= _oldestWithDelta.Delta.Bytes.Length;
        _oldestWithDelta.AddDotsTo(Unconfirmed, table);
        _oldestWithDelta.Delta = null;
        _oldestWithDelta = _oldestWithDelta.Newer;
        Shed = (Shed.Deltas + 1, Shed.Entries);
    }

    private void Forget(LogEntry entry, bool isShed)
    {
        if (isShed && entry.Delta is not null) entry.AddDotsTo(Unconfirmed, table);
        foreach (var range in entry.Ranges)
        {
            if (_slots[range.Slot].Remove(range.First, entry) && isShed) Unlogged.Add(table[range.Slot], range.First, range.Last);
        }

        if (isShed) Shed = (Shed.Deltas, Shed.Entries + 1);
        Unlink(entry);
    }

    private void Unlink(LogEntry entry)
    {
        if (entry.Delta is not null) DeltaBytes -= entry.Delta.Bytes.Length;
        if (ReferenceEquals(_oldestWithDelta, entry)) _oldestWithDelta = entry.Newer;
        if (entry.Older is null) _oldest = entry.Newer;
        else entry.Older.Newer = entry.Newer;
        if (entry.Newer is null) Newest = entry.Older;
        else entry.Newer.Older = entry.Older;

        if (entry.OlderOfKey is not null) entry.OlderOfKey.NewerOfKey = entry.NewerOfKey;
        if (entry.NewerOfKey is not null) entry.NewerOfKey.OlderOfKey = entry.OlderOfKey;
        else if (entry.OlderOfKey is not null) _newestOfKey[entry.Key] = entry.OlderOfKey;
        else _newestOfKey.Remove(entry.Key);
        (entry.Older, entry.Newer, entry.OlderOfKey, entry.NewerOfKey) = (null, null, null, null);
        EntryCount--;
        _rangeCount -= entry.Ranges.Length;
        _countOfPriority[entry.Priority]--;
    }

    private SlotLog Slot(int slot)
    {
        while (_slots.Count <= slot) _slots.Add(new SlotLog());
        return _slots[slot];
    }

    /// <summary>The ranges of one replica id, sorted.</summary>
    private sealed class SlotLog
    {
        private readonly List<(long First, long Last, LogEntry Entry)> _ranges = [];

        // So many ranges at the start are removed. A full log loses its oldest entry with each write, which must not move all others.
        private int _removed;

        public int Count => _ranges.Count - _removed;

        public void Add(long first, long last, LogEntry entry)
        {
            if (Count == 0 || _ranges[^1].Last < first) _ranges.Add((first, last, entry));
            else _ranges.Insert(IndexOf(first), (first, last, entry));
        }

        public LogEntry? Find(long counter, out long last)
        {
            var i = IndexOf(counter);
            last = 0;
            if (i == _ranges.Count || _ranges[i].First > counter) return null;
            last = _ranges[i].Last;
            return _ranges[i].Entry;
        }

        public bool IsFree(long first, long last)
        {
            var i = IndexOf(first);
            return i == _ranges.Count || _ranges[i].First > last;
        }

        public bool Remove(long first, LogEntry entry)
        {
            var i = IndexOf(first);
            if (i == _ranges.Count || _ranges[i].First != first || !ReferenceEquals(_ranges[i].Entry, entry)) return false;
            if (i > _removed) _ranges.RemoveAt(i);
            else _ranges[_removed++] = default;
            if (_removed <= Count) return true;

            _ranges.RemoveRange(0, _removed);
            _removed = 0;
            return true;
        }

        public void Trim(ReadOnlySpan<CounterRange> known, DeltaLog log)
        {
            if (known.IsEmpty) return;
            int kept = 0, i = _removed;
            var end = known[^1].Last;
            for (; i < _ranges.Count && _ranges[i].First <= end; i++)
            {
                var (first, last, entry) = _ranges[i];
                if (!CounterRanges.ContainsAll(known, first, last)) _ranges[kept++] = _ranges[i];
                else if (--entry.AliveRanges == 0) log.Unlink(entry);
            }

            _ranges.RemoveRange(kept, i - kept);
            _removed = 0;
        }

        /// <summary>Removes and returns the ranges between two counters, both included.</summary>
        public List<(long First, long Last, LogEntry Entry)> Take(long first, long last)
        {
            var from = IndexOf(first);
            var to = from;
            while (to < _ranges.Count && _ranges[to].First <= last) to++;
            var taken = _ranges.GetRange(from, to - from);
            _ranges.RemoveRange(from, to - from);
            return taken;
        }

        /// <summary>The index of the first range that ends at or after a counter.</summary>
        private int IndexOf(long counter)
        {
            int low = _removed, high = _ranges.Count;
            while (low < high)
            {
                var middle = (low + high) >>> 1;
                if (_ranges[middle].Last >= counter) high = middle;
                else low = middle + 1;
            }

            return low;
        }
    }
}
