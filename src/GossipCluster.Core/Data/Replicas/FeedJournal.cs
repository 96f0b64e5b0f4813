using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>Remembers the keys of the latest dots of a replica, so that a resumed change feed can find what it missed. Limited in size; the oldest
/// entries are removed first. The delta log is not enough: it removes what all primaries have within milliseconds, and a client that lost its
/// connection comes back later than that.</summary>
internal sealed class FeedJournal(int entriesMax)
{
    private Entry[] _entries = new Entry[Math.Min(entriesMax, 64)];
    private int _first;
    private int _count;

    /// <summary>Records dots that were added to the clock.</summary>
    /// <param name="key">The key of the dots; <c>default</c> for dots that belong to no key.</param>
    /// <param name="replica">The replica id of the dots.</param>
    /// <param name="first">The first counter.</param>
    /// <param name="last">The last counter.</param>
    public void Add(Key key, ReplicaId replica, long first, long last)
    {
        if (_count == entriesMax)
        {
            _entries[_first] = new Entry(key, replica, first, last);
            _first = (_first + 1) % _entries.Length;
            return;
        }

        if (_count == _entries.Length) Grow();
        _entries[(_first + _count++) % _entries.Length] = new Entry(key, replica, first, last);
    }

    public void Clear()
    {
        Array.Clear(_entries);
        (_first, _count) = (0, 0);
    }

    /// <summary>Reports the key of each recorded range that has some of the given dots, with that range.</summary>
    /// <returns>False if the journal does not have all of the dots.</returns>
    public bool TryFind(DotSet dots, Action<Key, ReplicaId, long, long> report)
    {
        // Every dot is recorded once, so a count shows when all were found. The search starts with the newest entries, because they are requested most often.
        var open = dots.Count;
        for (var i = _count - 1; i >= 0 && open > 0; i--)
        {
            ref readonly var entry = ref _entries[(_first + i) % _entries.Length];
            var found = CounterRanges.CountIn(dots.RangesOf(entry.Replica), entry.First, entry.Last);
            if (found == 0) continue;
            open -= found;
            if (!entry.Key.Flat.IsEmpty) report(entry.Key, entry.Replica, entry.First, entry.Last);
        }

        return open == 0;
    }

    private void Grow()
    {
        var larger = new Entry[Math.Min(entriesMax, _entries.Length * 2)];
        for (var i = 0; i < _count; i++) larger[i] = _entries[(_first + i) % _entries.Length];
        (_entries, _first) = (larger, 0);
    }

    private readonly record struct Entry(Key Key, ReplicaId Replica, long First, long Last);
}
