using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Shards.Profiling;

/// <summary>The memory of one copy of a key, if it is not packed.</summary>
public sealed record KeySize(Key Key, long Bytes);

/// <summary>The memory of a bucket. Only one node counts each key, so the figures of all nodes add up.</summary>
public sealed record BucketSize(string Type, string Bucket, long Keys, long Bytes);

/// <summary>The result of a survey of some replicas.</summary>
/// <param name="Keys">The biggest keys.</param>
/// <param name="Buckets">The biggest buckets.</param>
/// <param name="KeysVisited">The keys in all replicas.</param>
/// <param name="IsExact">False if there were too many buckets, so that their figures can be too low.</param>
public sealed record Sizes(IReadOnlyList<KeySize> Keys, IReadOnlyList<BucketSize> Buckets, long KeysVisited, bool IsExact);

/// <summary>Finds big keys and big buckets in one walk over the names and sizes of keys (docs/design.md#0073).</summary>
internal sealed class SizeSurvey : IKeySizes
{
    public const int KeysMax = 256;
    public const int BucketsMax = 2048;

    // The work for one key, in the unit of a slicer.
    private const int VisitBytes = 16;

    private readonly PriorityQueue<KeySize, int> _biggest = new();
    private readonly HeavyHitters<Totals> _buckets = new(BucketsMax);
    private KeyTable _table = new();
    private bool _countsKeys;
    private long _visited;

    public Sizes Result => new(
        [.. _biggest.UnorderedItems.Select(entry => entry.Element)],
        [.. _buckets.Entries.Select(entry => new BucketSize(entry.Key.Type, entry.Key.Bucket, entry.Value.Keys, entry.Value.Bytes))],
        _visited,
        _buckets.IsExact);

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
    }

    void IKeySizes.Add(ReadOnlySpan<byte> flat, long heldBytes, int itemBytes)
    {
        var reader = new WireReader(flat);
        reader.ReadPrefixed();
        reader.ReadPrefixed();

        var bucket = _buckets.EntryOf(flat[..reader.Position]);
        bucket.Weight += heldBytes;
        bucket.Bytes += heldBytes;
        _visited++;
        if (Key.IsHiddenName(flat[reader.Position..])) return;

        if (_countsKeys) bucket.Keys++;
        var rank = itemBytes + flat.Length;
        if (_biggest.Count < KeysMax || (_biggest.TryPeek(out _, out var lowest) && rank > lowest)) Keep(Key.OfFlat(flat), rank);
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
    }
}
