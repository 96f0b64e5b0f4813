using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Shards.Profiling;

/// <summary>The memory of one copy of a key, if it is not packed.</summary>
public sealed record KeySize(Key Key, long Bytes);

/// <summary>The memory of a bucket. Only one node counts each key, so the figures of all nodes add up.</summary>
public sealed record BucketSize(string Type, string Bucket, long Keys, long Bytes)
{
    /// <summary>The part of <see cref="Bytes"/> that is derived from the keys.</summary>
    public long IndexBytes { get; init; }

    /// <summary>The size of the values that are on disk instead of in memory.</summary>
    public long ColdBytes { get; init; }
}

/// <summary>The result of a survey of some replicas.</summary>
/// <param name="Keys">The biggest keys.</param>
/// <param name="Buckets">The biggest buckets.</param>
/// <param name="KeysVisited">The work, in keys. Entries of indexes and the items of large keys count too.</param>
/// <param name="IsExact">False if there were too many buckets, so that their figures can be too low.</param>
public sealed record Sizes(IReadOnlyList<KeySize> Keys, IReadOnlyList<BucketSize> Buckets, long KeysVisited, bool IsExact)
{
    /// <summary>The most buckets that a survey tells apart.</summary>
    public const int BucketsMax = 2048;

    /// <summary>What is near a limit, and the users with the most devices.</summary>
    public IReadOnlyList<CapacityUse> Capacities { get; init; } = [];

    /// <summary>Some of the cold keys whose rows are missing or damaged, and not repaired yet.</summary>
    public IReadOnlyList<Key> Damaged { get; init; } = [];
}

/// <summary>Finds big keys, big buckets and near limits in a walk over the names and sizes of keys.</summary>
/// <remarks>
/// Running totals would cost time in every write and at every start, and memory for every bucket. A running list of the biggest keys cannot
/// be refilled after a delete. A walk has no state that could be wrong after a restart, a transfer or a repair. The cost is that sizes are
/// older on nodes with more keys.
/// </remarks>
internal sealed class SizeSurvey(FeatureSurvey[] features) : IKeySizes
{
    public const int KeysMax = 256;

    // The work for one key, in the unit of a slicer.
    private const int VisitBytes = 16;

    // So many bytes of a large key take about as long as one key.
    private const int ItemBytesPerVisit = 512;

    private readonly PriorityQueue<KeySize, int> _biggest = new();
    private readonly HeavyHitters<Totals> _buckets = new(Sizes.BucketsMax);
    private readonly List<CapacityUse> _uses = [];
    private readonly Queue<Key> _large = [];
    private readonly List<Key> _damaged = [];
    private KeyTable _table = new();
    private bool _countsKeys;
    private long _visited;

    public Sizes Result => new(
        [.. _biggest.UnorderedItems.Select(entry => entry.Element)],
        [.. _buckets.Entries.Select(entry => entry.Value.SizeOf(entry.Key))],
        _visited,
        _buckets.IsExact)
    {
        Capacities = [.. _uses.Concat(features.SelectMany(feature => feature.NearLimits))
            .GroupBy(use => use.Kind)
            .SelectMany(CapacityUse.Fullest)],
        Damaged = _damaged,
    };

    /// <summary>Adds a replica. Its keys may change between slices, and it may get another table.</summary>
    public async Sliced Visit(Replica replica, bool countsKeys, Slicer slicer)
    {
        _countsKeys = countsKeys;
        var position = 0UL;
        while (position < KeyTable.WalkEnd)
        {
            var before = _visited;
            _table = replica.Durable.Keys;
            position = _table.Measure(position, this);
            await slicer.Visit(VisitBytes * (_visited - before));
        }

        while (_large.TryDequeue(out var key))
        {
            var isReadable = await replica.Durable.Load(key, slicer) is not null && replica.Durable.IsReady(key);
            if (isReadable) _uses.AddRange(await new LargeKeySurvey(replica, key).Run(features, slicer));
        }

        _damaged.AddRange(replica.LostRows.Find().Take(KeysMax - _damaged.Count));
        foreach (var feature in features) await feature.EndReplica(replica, countsKeys, AddIndex, slicer);
    }

    void IKeySizes.Add(ReadOnlySpan<byte> flat, long heldBytes, int itemBytes, bool isCold)
    {
        var prefix = BucketPrefixOf(flat);
        var bucket = AddTo(prefix, heldBytes);
        if (Key.IsHiddenName(flat[prefix.Length..]))
        {
            var hidden = Key.OfFlat(flat);
            foreach (var feature in features) feature.AddHidden(hidden);
            return;
        }

        foreach (var feature in features) feature.AddKey(prefix);
        if (itemBytes >= LargeKeySurvey.KeyBytesMin)
        {
            _large.Enqueue(Key.OfFlat(flat));
            _visited += itemBytes / ItemBytesPerVisit;
        }

        if (_countsKeys) bucket.Keys++;
        if (isCold)
        {
            bucket.ColdBytes += itemBytes;
            return;
        }

        var rank = itemBytes + flat.Length;
        if (_biggest.Count < KeysMax || (_biggest.TryPeek(out _, out var lowest) && rank > lowest)) Keep(Key.OfFlat(flat), rank);
    }

    private static ReadOnlySpan<byte> BucketPrefixOf(ReadOnlySpan<byte> flat)
    {
        var reader = new WireReader(flat);
        reader.ReadPrefixed();
        reader.ReadPrefixed();
        return flat[..reader.Position];
    }

    private void AddIndex(ReadOnlySpan<byte> flat, long bytes)
    {
        var bucket = AddTo(BucketPrefixOf(flat), bytes);
        bucket.IndexBytes += bytes;
    }

    private Totals AddTo(ReadOnlySpan<byte> bucketPrefix, long bytes)
    {
        var bucket = _buckets.EntryOf(bucketPrefix);
        bucket.Weight += bytes;
        bucket.Bytes += bytes;
        _visited++;
        return bucket;
    }

    private void Keep(Key key, int rank)
    {
        var tree = _table[key];
        if (Aliases.IsAllOf(tree)) return;

        _biggest.Enqueue(new KeySize(Aliases.NameOf(key, tree), KeyTable.BytesOf(key, tree)), rank);
        if (_biggest.Count > KeysMax) _biggest.Dequeue();
    }

    private sealed class Totals : Weighted
    {
        public long Keys { get; set; }

        public long Bytes { get; set; }

        public long IndexBytes { get; set; }

        public long ColdBytes { get; set; }

        public BucketSize SizeOf(Key bucket) =>
            new(bucket.Type, bucket.Bucket, Keys, Bytes) { IndexBytes = IndexBytes, ColdBytes = ColdBytes };
    }
}
