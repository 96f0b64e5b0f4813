using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Shards.Feeds;

/// <summary>The changes for all readers of one scope, with only the latest state of each key. Limited by count and bytes.</summary>
/// <typeparam name="T">The type of an event.</typeparam>
/// <remarks>
/// A reader is identified by the number of the last entry that it has read. When a key changes again, its entry moves to the end with the
/// new state. So a reader that has read to the end has the current state of every key.
/// </remarks>
public sealed class FeedLog<T>(int countMax, long bytesMax)
    where T : class
{
    private readonly List<Entry> _entries = [];
    private readonly Dictionary<Key, Entry> _newest = [];
    private long _last;

    /// <summary>The number of the newest entry; 0 before the first.</summary>
    public long Last => _last;

    /// <summary>The number of keys in the log.</summary>
    public int Count => _newest.Count;

    /// <summary>The approximate size of the entries.</summary>
    public long Bytes { get; private set; }

    /// <summary>True if a limit is exceeded. Call <see cref="Forget"/> for what every reader has read, then <see cref="Evict"/>.</summary>
    public bool IsOver => _newest.Count > countMax || Bytes > bytesMax;

    /// <summary>Appends the current state of a key.</summary>
    public void Add(Key key, T item, int bytes)
    {
        if (_newest.TryGetValue(key, out var older)) Drop(older);
        var entry = new Entry(++_last, key, bytes) { Item = item };
        _newest[key] = entry;
        _entries.Add(entry);
        Bytes += bytes;
        if (_entries.Count > (2 * _newest.Count) + 64) _entries.RemoveAll(gone => gone.Item is null);
    }

    /// <summary>Removes the entries that every reader has read.</summary>
    /// <param name="read">The lowest number that any reader has read.</param>
    public void Forget(long read)
    {
        var i = 0;
        for (; i < _entries.Count && _entries[i].Number <= read; i++) Remove(_entries[i]);
        _entries.RemoveRange(0, i);
    }

    /// <summary>Removes the oldest entries until a quarter of the capacity is free.</summary>
    /// <returns>The numbers of the removed entries, ascending. Readers that have not read them have missed them.</returns>
    /// <param name="bytesMaxNow">A lower capacity, while memory is short.</param>
    public IReadOnlyList<long> Evict(long bytesMaxNow = long.MaxValue)
    {
        var evicted = new List<long>();
        var i = 0;
        for (; i < _entries.Count && (_newest.Count > countMax * 3L / 4 || Bytes > Math.Min(bytesMax, bytesMaxNow) / 4 * 3); i++)
        {
            if (_entries[i].Item is null) continue;
            evicted.Add(_entries[i].Number);
            Remove(_entries[i]);
        }

        _entries.RemoveRange(0, i);
        return evicted;
    }

    /// <summary>Returns entries that a reader has not read, oldest first.</summary>
    /// <param name="read">The number of the last entry that it has read.</param>
    /// <param name="wanted">Selects the keys that the reader wants.</param>
    /// <param name="bytes">The approximate size at which to stop. A single entry may be larger.</param>
    /// <param name="into">Receives the entries.</param>
    /// <returns>The number of the last entry that the reader has read now; <see cref="Last"/> if there are no more.</returns>
    public long Take(long read, Func<Key, bool> wanted, long bytes, List<T> into)
    {
        ArgumentNullException.ThrowIfNull(wanted);
        ArgumentNullException.ThrowIfNull(into);
        for (var i = FirstAfter(read); i < _entries.Count; i++)
        {
            var entry = _entries[i];
            if (entry.Item is not { } item || !wanted(entry.Key)) continue;
            if (bytes <= 0) return entry.Number - 1;
            into.Add(item);
            bytes -= entry.Bytes;
        }

        return _last;
    }

    private int FirstAfter(long number)
    {
        int low = 0, high = _entries.Count;
        while (low < high)
        {
            var middle = (low + high) >>> 1;
            if (_entries[middle].Number > number) high = middle;
            else low = middle + 1;
        }

        return low;
    }

    private void Remove(Entry entry)
    {
        if (entry.Item is null) return;
        _newest.Remove(entry.Key);
        Drop(entry);
    }

    private void Drop(Entry entry)
    {
        entry.Item = null;
        Bytes -= entry.Bytes;
    }

    private sealed class Entry(long number, Key key, int bytes)
    {
        public long Number { get; } = number;

        public Key Key { get; } = key;

        public int Bytes { get; } = bytes;

        /// <summary>The event; null if a newer entry of the key has replaced it.</summary>
        public T? Item { get; set; }
    }
}
