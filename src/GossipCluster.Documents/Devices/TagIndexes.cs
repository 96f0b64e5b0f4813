using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Documents.Devices;

/// <summary>A <see cref="TagIndex"/> for each view of a replica's buckets that devices have recently asked for.</summary>
internal sealed class TagIndexes(DurableState durable) : IDerivedData
{
    private static readonly TimeSpan IdleTimeMax = TimeSpan.FromHours(1);
    private static readonly TimeSpan IdleTimeMaxIfShort = 2 * DeviceLimits.WaitMax;

    private readonly Dictionary<Key, BucketTags> _byBucket = [];
    private readonly List<SortedKeys> _keysOfTypes = [];

    public bool IsEmpty => _byBucket.Count == 0 && _keysOfTypes.Count == 0;

    /// <summary>The approximate memory that the indexes take.</summary>
    public long Bytes => IsEmpty ? 0 : _byBucket.Values.Sum(tags => tags.Bytes) + _keysOfTypes.Sum(keys => keys.Bytes);

    public static TagIndexes Of(DurableState durable)
    {
        if (durable.Derived.Find<TagIndexes>() is { } known) return known;

        var tags = new TagIndexes(durable);
        durable.Derived = durable.Derived.With(tags);
        return tags;
    }

    public TagIndex? Find(Key bucket, BucketView view) => _byBucket.GetValueOrDefault(bucket)?.Find(view);

    public IEnumerable<TagIndex> AllOf(Key bucket) => _byBucket[bucket].Indexes;

    /// <summary>Returns the index of a view for a request. A new one is empty.</summary>
    public TagIndex Use(Key bucket, BucketView view, long now, DeviceSyncRules rules)
    {
        if (!_byBucket.ContainsKey(bucket)) _byBucket.Add(bucket, new BucketTags(bucket, durable, rules));

        var index = Find(bucket, view) ?? _byBucket[bucket].Add(view);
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
        if (IsEmpty || key.AtomicBucket is not { } bucket) return;

        FindKeysOfType(key)?.Update(key, hasItems: !tree.IsEmpty);
        _byBucket.GetValueOrDefault(bucket)?.NoteChange(key, tree);
    }

    public void NoteRewrite(Rewrite rewrite)
    {
        if (rewrite.HasChanges || rewrite.HasNewNames) Clear();
    }

    public void DropIdle(long now, bool isMemoryShort)
    {
        var timeMax = isMemoryShort ? IdleTimeMaxIfShort : IdleTimeMax;
        foreach (var (bucket, tags) in _byBucket)
        {
            tags.Drop(index => Math.Abs(now - index.UsedAt) > timeMax.TotalMilliseconds);
            if (tags.Indexes.Count == 0) _byBucket.Remove(bucket);
        }

        _keysOfTypes.RemoveAll(keys => !_byBucket.Keys.Any(keys.IsFor));
    }

    /// <summary>Reports all <see cref="Bytes"/>, each part with the flat form of a key of its bucket.</summary>
    public async Sliced Measure(EntrySize report, Slicer slicer)
    {
        foreach (var (bucket, tags) in _byBucket) report(bucket.Flat, tags.Bytes);
        foreach (var keys in _keysOfTypes.ToArray()) await keys.Measure(report, slicer);
    }

    public void Clear()
    {
        foreach (var tags in _byBucket.Values) tags.Drop(_ => true);
        _byBucket.Clear();
        _keysOfTypes.Clear();
    }

    /// <summary>For tests: compares the indexes with a scan of all keys. Returns null, or the first difference.</summary>
    public string? FindMismatch() =>
        _byBucket.Keys.SelectMany(AllOf).Where(index => index.IsWalked).Select(FindMismatch).OfType<string>().FirstOrDefault();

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
            var scanned = DocumentTag.Of(index.View, key, durable.TreeOf(key), durable.Table, index.UsedAt, Slicer.Unlimited).GetResult();
            if (scanned?.Tag != index.Find(key)?.Tag) return $"The index has a wrong tag for {key}.";
        }

        return null;
    }
}
