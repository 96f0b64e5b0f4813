using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Redis.Tracking;

/// <summary>A key that a client may have in its cache.</summary>
internal sealed class TrackedKey(TrackingClient client, Key key, long number, DotSet ahead, TimeSpan expiresAt)
{
    public TrackingClient Client => client;

    public Key Key => key;

    /// <summary>Grows with the time of the last read.</summary>
    public long Number => number;

    /// <summary>Changes that the client's replies show, although they had not been reported.</summary>
    public DotSet Ahead => ahead;

    public TimeSpan ExpiresAt => expiresAt;

    /// <summary>Its approximate memory, with its entries in the tables.</summary>
    public int Bytes => key.Flat.Length + (64 * ahead.ReplicaCount) + 448;
}

/// <summary>The tracked keys of all clients: by key, by age and by expiry.</summary>
internal sealed class TrackedKeys
{
    private static readonly Comparer<TrackedKey> ByNumber = Comparer<TrackedKey>.Create((a, b) => a.Number.CompareTo(b.Number));

    private static readonly Comparer<TrackedKey> ByExpiry =
        Comparer<TrackedKey>.Create((a, b) => (a.ExpiresAt, a.Number).CompareTo((b.ExpiresAt, b.Number)));

    private readonly Dictionary<Key, SortedSet<TrackedKey>> _byKey = [];
    private readonly SortedSet<TrackedKey> _all = new(ByNumber);
    private readonly SortedSet<TrackedKey> _expiring = new(ByExpiry);

    public int KeyCount => _byKey.Count;

    public int Count => _all.Count;

    public long Bytes { get; private set; }

    public TrackedKey? Oldest => _all.Min;

    public TrackedKey? FirstToExpire => _expiring.Min;

    public IEnumerable<TrackedKey> Of(Key key) => _byKey.GetValueOrDefault(key) ?? Enumerable.Empty<TrackedKey>();

    public void Add(TrackedKey tracked)
    {
        if (_byKey.TryGetValue(tracked.Key, out var ofKey)) ofKey.Add(tracked);
        else _byKey.Add(tracked.Key, new(ByNumber) { tracked });

        tracked.Client.Keys.Add(tracked.Key, tracked);
        _all.Add(tracked);
        if (tracked.ExpiresAt < TimeSpan.MaxValue) _expiring.Add(tracked);
        Bytes += tracked.Bytes;
    }

    /// <summary>Returns null if the key was not tracked.</summary>
    public TrackedKey? Remove(TrackingClient client, Key key)
    {
        if (!client.Keys.Remove(key, out var tracked)) return null;

        var ofKey = _byKey[key];
        ofKey.Remove(tracked);
        if (ofKey.Count == 0) _byKey.Remove(key);
        _all.Remove(tracked);
        _expiring.Remove(tracked);
        Bytes -= tracked.Bytes;

        // Otherwise each client could keep an empty table as large as the limit of all.
        if (client.Keys.Capacity > (8 * client.Keys.Count) + 64) client.Keys.TrimExcess();
        return tracked;
    }

    public void RemoveAll(TrackingClient client)
    {
        foreach (var key in client.Keys.Keys.ToArray()) Remove(client, key);
        client.Partitions.Clear();
    }
}
