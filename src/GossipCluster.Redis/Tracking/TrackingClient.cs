using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Redis.Tracking;

/// <summary>A client with a cache, and the invalidations that wait for it.</summary>
public sealed class TrackingClient
{
    /// <summary>If more keys wait for a client, everything is invalidated instead.</summary>
    public const int WaitingKeysMax = 10_000;

    // With the dots of their changes. These are empty if a key has another reason too.
    private Dictionary<Key, DotSet> _waiting = [];
    private bool _losesAll;

    /// <summary>True if it wants no invalidations for its own writes.</summary>
    public bool IgnoresOwnWrites { get; set; }

    /// <summary>True if its invalidations use another connection than its replies, and so can pass them.</summary>
    public bool Redirects { get; set; }

    /// <summary>True if an invalidation waits that no write of this client can take back.</summary>
    public bool HasUrgent { get; private set; }

    /// <summary>The buckets in which its prefixes apply.</summary>
    public IReadOnlySet<(bool IsAtomic, string Bucket)> Databases { get; set; } = new HashSet<(bool, string)>();

    /// <summary>In order, with one character for each byte. Empty if it is told only of the keys that it has read.</summary>
    public IReadOnlyCollection<string> Prefixes => PrefixSet;

    internal SortedSet<string> PrefixSet { get; } = new(StringComparer.Ordinal);

    internal Dictionary<Key, TrackedKey> Keys { get; } = [];

    /// <summary>The partitions that it has read from since everything was last invalidated.</summary>
    internal HashSet<FollowedPartition> Partitions { get; } = [];

    internal bool HasInvalidations => _losesAll || _waiting.Count > 0;

    internal void Invalidate(Key key, DotSet dots, int waitingMax)
    {
        if (_losesAll) return;

        HasUrgent |= dots.IsEmpty;
        if (_waiting.TryGetValue(key, out var known)) _waiting[key] = known.IsEmpty || dots.IsEmpty ? DotSet.Empty : known.Union(dots);
        else if (_waiting.Count < Math.Min(waitingMax, WaitingKeysMax)) _waiting.Add(key, dots);
        else InvalidateAll();
    }

    internal void InvalidateAll()
    {
        _losesAll = true;
        HasUrgent = true;
        _waiting = [];
    }

    /// <summary>Takes back an invalidation as far as these changes have caused it.</summary>
    internal void Withdraw(Key key, DotSet dots)
    {
        if (_waiting.GetValueOrDefault(key) is not { IsEmpty: false } causes) return;

        var rest = causes.Except(dots);
        if (rest.IsEmpty) _waiting.Remove(key);
        else _waiting[key] = rest;
    }

    internal Invalidation Take()
    {
        var invalidation = new Invalidation(_losesAll ? null : _waiting.Keys);
        _losesAll = false;
        HasUrgent = false;
        _waiting = [];
        return invalidation;
    }
}

/// <summary>The keys that a client must drop from its cache; null for all.</summary>
public sealed record Invalidation(IReadOnlyCollection<Key>? Keys);
