using System.Collections.Immutable;

namespace GossipCluster.Core.Data.Items;

/// <summary>Keys in the order of a time, in milliseconds since 1970 UTC. Finds the first key of all, or of some bucket types.</summary>
/// <remarks>Packed keys wait in the <see cref="PackedEnds"/> of their page, and return to the queue when they are first.</remarks>
internal sealed class ExpiryQueue
{
    // Entries that no longer count are removed when there are more than this and than entries that do.
    private const int StaleMax = 128;

    private readonly Dictionary<Key, long> _due = [];
    private readonly List<OfType> _types = [];
    private int _pageEntries;
    private int _pageEntriesAfterCleaning;
    private ExpiryQueue? _setAside;

    /// <summary>The number of entries of keys, including those that no longer count.</summary>
    public int Count { get; private set; }

    /// <summary>True if it has no keys, apart from packed ones.</summary>
    public bool IsEmpty => _due.Count == 0 && _setAside?.IsEmpty != false;

    /// <summary>The time of a key that is not packed; <see cref="Lifespan.Never"/> if it has none.</summary>
    public long TimeOf(Key key) => _due.TryGetValue(key, out var time) ? time : _setAside?.TimeOf(key) ?? Lifespan.Never;

    /// <summary>Adds a key, unless it has an earlier time already.</summary>
    public void Add(Key key, long time)
    {
        if (time < Lifespan.Never && time < TimeOf(key)) Set(key, time);
    }

    /// <summary>Adds the keys of a new page.</summary>
    public void Add(PackedEnds ends)
    {
        Span<long> earliest = _types.Count <= 64 ? stackalloc long[_types.Count] : new long[_types.Count];
        earliest.Fill(Lifespan.Never);
        foreach (var end in ends.All) earliest[end.Type] = Math.Min(earliest[end.Type], end.Time);
        for (var type = 0; type < earliest.Length; type++) EnqueueIfEarlier(ends, new PackedEnd(earliest[type], type));
    }

    /// <summary>Like <see cref="Add(Key, long)"/>, for a key that stays in its page.</summary>
    public void AddPacked(Key key, long time, PackedEnds ends, int place)
    {
        if (time >= ends[place].Time) return;
        if (NumberOf(key) is > PackedEnd.TypeMax)
        {
            Add(key, time);
            return;
        }

        ends[place] = new PackedEnd(time, NumberOf(key));
        EnqueueIfEarlier(ends, ends[place]);
    }

    /// <summary>Gives a key this time. <see cref="Lifespan.Never"/> removes it.</summary>
    public void Set(Key key, long time)
    {
        _setAside?.Remove(key);
        if (time < Lifespan.Never) Enqueue(key, _due[key] = time);
        else if (!_due.Remove(key)) return;
        if (Count <= StaleMax + (2 * _due.Count)) return;

        foreach (var type in _types) type.Keys = new PriorityQueue<Key, long>();
        Count = 0;
        _due.TrimExcess();
        foreach (var (kept, due) in _due) Enqueue(kept, due);
    }

    public void Remove(Key key) => Set(key, Lifespan.Never);

    /// <summary>Hides a key that is not packed from searches by bucket type, until its time changes.</summary>
    public void SetAside(Key key)
    {
        if (!_due.TryGetValue(key, out var time)) return;

        Remove(key);
        _setAside ??= new ExpiryQueue();
        _setAside.Set(key, time);
    }

    /// <summary>Removes a key that is being packed, and returns what its page must keep.</summary>
    public PackedEnd TakeForPage(Key key)
    {
        if (!_due.TryGetValue(key, out var time) || NumberOf(key) is not (<= PackedEnd.TypeMax and var type)) return default;
        Remove(key);
        return new PackedEnd(time, type);
    }

    /// <summary>Returns what a new page must keep for a key with this time.</summary>
    public PackedEnd ForPage(Key key, long time)
    {
        if (time >= Lifespan.Never) return default;
        if (NumberOf(key) is <= PackedEnd.TypeMax and var type) return new PackedEnd(time, type);

        Add(key, time);
        return default;
    }

    /// <summary>Returns the key with the least time; null if there is none.</summary>
    /// <param name="types">The bucket types to look at; all by default.</param>
    public (Key Key, long Time)? First(ImmutableArray<string> types = default)
    {
        var first = types.IsDefault ? _setAside?.First() : null;
        for (var number = 0; number < _types.Count; number++)
        {
            if (!types.IsDefault && !types.Contains(_types[number].Name, StringComparer.Ordinal)) continue;
            if (FirstOf(number) is { } own && !(own.Time >= first?.Time)) first = own;
        }

        return first;
    }

    /// <summary>Takes a key whose time has come.</summary>
    public bool TryTake(long now, out Key key)
    {
        (key, var time) = First() ?? (default, long.MaxValue);
        if (time > now) return false;
        Remove(key);
        return true;
    }

    public void Clear()
    {
        _types.Clear();
        _due.Clear();
        _setAside = null;
        Count = 0;
    }

    private (Key Key, long Time)? FirstOf(int number)
    {
        var type = _types[number];
        var first = FirstLooseOf(type);
        while (type.Pages.TryPeek(out var ends, out var time) && !(time >= first?.Time))
        {
            type.Pages.Dequeue();
            _pageEntries--;
            if (ends.QueuedAt(number) != time) continue;

            ends.NoteQueued(new PackedEnd(Lifespan.Never, number));
            var next = ends.MoveDue(new PackedEnd(time, number), this);
            EnqueueIfEarlier(ends, new PackedEnd(next, number));
            first = FirstLooseOf(type);
        }

        return first;
    }

    private (Key Key, long Time)? FirstLooseOf(OfType type)
    {
        while (type.Keys.TryPeek(out var key, out var time))
        {
            if (_due.GetValueOrDefault(key, Lifespan.Never) == time) return (key, time);
            type.Keys.Dequeue();
            Count--;
        }

        return null;
    }

    private void Enqueue(Key key, long time)
    {
        var number = NumberOf(key);
        _types[number].Keys.Enqueue(key, time);
        Count++;
    }

    private void EnqueueIfEarlier(PackedEnds ends, PackedEnd end)
    {
        if (end.Time >= ends.QueuedAt(end.Type)) return;
        ends.NoteQueued(end);
        _types[end.Type].Pages.Enqueue(ends, end.Time);
        _pageEntries++;
        if (_pageEntries > StaleMax + (2 * _pageEntriesAfterCleaning)) RemoveStalePages();
    }

    private void RemoveStalePages()
    {
        foreach (var (number, type) in _types.Index())
            type.Pages = new(type.Pages.UnorderedItems.Where(entry => entry.Element.QueuedAt(number) == entry.Priority));
        _pageEntries = _types.Sum(type => type.Pages.Count);
        _pageEntriesAfterCleaning = _pageEntries;
    }

    private int NumberOf(Key key)
    {
        var number = 0;
        while (number < _types.Count && !key.TypeBytes.SequenceEqual(_types[number].NameBytes)) number++;
        if (number == _types.Count) _types.Add(new OfType(key.Type, key.TypeBytes.ToArray()));
        return number;
    }

    private sealed class OfType(string name, byte[] nameBytes)
    {
        public string Name => name;

        public byte[] NameBytes => nameBytes;

        public PriorityQueue<Key, long> Keys { get; set; } = new();

        public PriorityQueue<PackedEnds, long> Pages { get; set; } = new();
    }
}
