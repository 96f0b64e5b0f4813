using GossipCluster.Core.Data.Indexes;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Devices;

/// <summary>A <see cref="TagIndex"/> for each bucket of a replica that devices have recently asked for.</summary>
internal sealed class TagIndexes(DurableState durable) : IDerivedData
{
    private static readonly TimeSpan IdleTimeMax = TimeSpan.FromHours(1);
    private static readonly TimeSpan IdleTimeMaxIfShort = 2 * DeviceLimits.WaitMax;

    private readonly Dictionary<Key, TagIndex> _byBucket = [];
    private readonly List<SortedKeys> _keysOfTypes = [];

    public bool IsEmpty => _byBucket.Count == 0 && _keysOfTypes.Count == 0;

    /// <summary>The approximate memory that the indexes take.</summary>
    public long Bytes => IsEmpty ? 0 : _byBucket.Values.Sum(index => index.Bytes) + _keysOfTypes.Sum(keys => keys.Bytes);

    public static TagIndexes Of(DurableState durable)
    {
        if (durable.Derived.Find<TagIndexes>() is { } known) return known;

        var tags = new TagIndexes(durable);
        durable.Derived = durable.Derived.With(tags);
        return tags;
    }

    public bool IsBuilt(Key bucket) => _byBucket.GetValueOrDefault(bucket) is { IsBuilt: true };

    /// <summary>Returns the index of a bucket for a request. A new one is empty.</summary>
    public TagIndex Use(Key bucket, long now, int recentSumsMin)
    {
        if (!_byBucket.TryGetValue(bucket, out var index))
        {
            index = new TagIndex(bucket, recentSumsMin);
            _byBucket.Add(bucket, index);
        }

        index.Use(now);
        return index;
    }

    /// <summary>Returns the keys of a bucket's type. They are kept as long as any of its buckets has an index.</summary>
    public SortedKeys KeysOfType(Key bucket)
    {
        if (FindKeysOfType(bucket) is { } known) return known;

        _keysOfTypes.Add(new SortedKeys(bucket));
        return _keysOfTypes[^1];
    }

    /// <summary>A commit computes no tag. It leaves that to the next request of a device.</summary>
    public void NoteChange(Key key, ItemTree tree)
    {
        if (IsEmpty || FindKeysOfType(key) is not { } keys || key.AtomicBucket is not { } bucket) return;

        keys.Update(key, hasItems: !tree.IsEmpty);
        if (!_byBucket.TryGetValue(bucket, out var index)) return;

        index.Stale.Add(key);

        // Keys that come and go must not pile up while no device asks.
        if (index.Stale.Count > index.Count + DeviceLimits.DocumentsMax) _byBucket.Remove(bucket);
    }

    public void NoteRewrite(Rewrite rewrite)
    {
        if (rewrite.HasChanges || rewrite.Names.Steps.Count > 0) Clear();
    }

    public void DropIdle(long now, bool isMemoryShort)
    {
        var timeMax = isMemoryShort ? IdleTimeMaxIfShort : IdleTimeMax;
        foreach (var (bucket, index) in _byBucket)
        {
            if (Math.Abs(now - index.UsedAt) > timeMax.TotalMilliseconds) _byBucket.Remove(bucket);
        }

        _keysOfTypes.RemoveAll(keys => !_byBucket.Keys.Any(keys.IsFor));
    }

    /// <summary>Reports all <see cref="Bytes"/>, each part with the flat form of a key of its bucket.</summary>
    public async Sliced Measure(EntrySize report, Slicer slicer)
    {
        foreach (var (bucket, index) in _byBucket) report(bucket.Flat, index.Bytes);
        foreach (var keys in _keysOfTypes.ToArray()) await keys.Measure(report, slicer);
    }

    public void Clear()
    {
        _byBucket.Clear();
        _keysOfTypes.Clear();
    }

    /// <summary>For tests: compares the indexes with a scan of all keys. Returns null, or the first difference.</summary>
    public string? FindMismatch() => _byBucket.Values.Where(index => index.IsWalked).Select(FindMismatch).OfType<string>().FirstOrDefault();

    private SortedKeys? FindKeysOfType(Key key)
    {
        foreach (var keys in _keysOfTypes)
        {
            if (keys.IsFor(key)) return keys;
        }

        return null;
    }

    private string? FindMismatch(TagIndex index)
    {
        var indexed = index.Tree.In(NameRange.Root).ToList();
        var sum = indexed.Aggregate(0UL, (before, document) => unchecked(before + document.Tag));
        if (sum != index.Tree.Sum || indexed.Count != index.Count) return "The sum or the count of an index is not that of its tags.";

        var keys = durable.Keys.Select(entry => entry.Key).Where(index.Stale.IsOfBucket).Union(indexed.Select(document => document.Key));
        foreach (var key in keys.Where(key => !index.Stale.Contains(key)))
        {
            var scanned = DocumentTag.Of(key, durable.TreeOf(key), durable.Table, index.UsedAt, Slicer.Unlimited).GetResult();
            if (scanned?.Tag != index.Find(key)?.Tag) return $"The index has a wrong tag for {key}.";
        }

        return null;
    }
}
