using GossipCluster.Core.Data.Types;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>The events of the request that is being drafted. They are reported only if its proposal is chosen.</summary>
public sealed class DraftedEvents
{
    // A rollback keeps these, because the keys have expired anyway.
    private List<KeyEvent>? _expiries;
    private List<KeyEvent>? _writes;

    /// <summary>The number of events of writes.</summary>
    public int Count => _writes?.Count ?? 0;

    internal void AddExpiry(KeyEvent expiry) => (_expiries ??= []).Add(expiry);

    /// <summary>Adds the events of one more write.</summary>
    public void Add(IEnumerable<KeyEvent> events) => (_writes ??= []).AddRange(events);

    /// <summary>A copy of the events of writes, without the first ones.</summary>
    public List<KeyEvent> After(int count) => _writes?[count..] ?? [];

    /// <summary>Keeps only the first events of writes.</summary>
    public void Truncate(int count)
    {
        if (Count > count) _writes!.RemoveRange(count, Count - count);
    }

    /// <summary>Ends a request, and returns its events; null if there are none.</summary>
    internal IReadOnlyList<KeyEvent>? Take()
    {
        var all = _expiries is null ? _writes : [.. _expiries, .. _writes ?? []];
        Clear();
        return all;
    }

    internal void Clear()
    {
        _expiries = null;
        _writes = null;
    }
}
