using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>The keys of a replica that can expire, in the order in which to look at them.</summary>
internal sealed class ExpiryQueue
{
    // Entries that no longer count are removed when there are more than this and than keys.
    private const int StaleMax = 1000;

    private readonly Dictionary<Key, long> _due = new(Key.Comparer.Instance);
    private PriorityQueue<Key, long> _queue = new();

    /// <summary>The number of entries, for tests.</summary>
    public int Count => _queue.Count;

    /// <summary>For how many milliseconds the first entry has been due; 0 if none is.</summary>
    public long BacklogAt(long now) => _queue.TryPeek(out _, out var until) ? Math.Max(0, now - until) : 0;

    /// <summary>Adds a key, unless it is to be looked at earlier.</summary>
    /// <param name="key">The key.</param>
    /// <param name="until">When it expires, in milliseconds since 1970 UTC.</param>
    public void Add(Key key, long until)
    {
        if (until >= Lifespan.Never || (_due.TryGetValue(key, out var due) && due <= until)) return;
        _due[key] = until;
        _queue.Enqueue(key, until);
        if (_queue.Count > StaleMax + (2 * _due.Count)) _queue = new PriorityQueue<Key, long>(_due.Select(entry => (entry.Key, entry.Value)));
    }

    /// <summary>Takes a key whose time has come. It may have been renewed since.</summary>
    public bool TryTake(long now, out Key key)
    {
        while (_queue.TryPeek(out key, out var until) && until <= now)
        {
            _queue.Dequeue();
            if (_due.TryGetValue(key, out var due) && due == until) return _due.Remove(key);
        }

        return false;
    }

    public void Clear()
    {
        _queue.Clear();
        _due.Clear();
    }
}
