using System.Text;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Profiling;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;
using GossipCluster.Documents.Devices;
using GossipCluster.Documents.Indexes;
using GossipCluster.Documents.Shards;

namespace GossipCluster.Documents.Profiling;

/// <summary>Measures what replicas derive from their documents: indexes for queries, and tags for devices.</summary>
internal sealed class IndexSurvey
{
    private readonly Dictionary<(Key Bucket, string Index), int> _longArrays = [];

    public IEnumerable<CapacityUse> NearLimits => _longArrays
        .Select(entry => new CapacityUse(Capacity.LongArrays, entry.Value, IndexReply.UnplacedMax, entry.Key.Bucket, entry.Key.Index))
        .Where(use => use.IsNearLimit);

    public async Sliced Visit(Replica replica, EntrySize report, Slicer slicer)
    {
        if (replica.Durable.Derived.Find<TagIndexes>() is { } tags) await tags.Measure(report, slicer);
        foreach (var index in ReplicaIndexes.Of(replica.Durable))
        {
            var writer = new WireWriter();
            writer.WritePrefixed(Encoding.UTF8.GetBytes(index.Definition.Type));
            var type = writer.ToArray();
            var extraBytes = (index.Bytes - index.Entries.Bytes) / Math.Max(1, index.Entries.Count);
            await index.Entries.Measure((entry, bytes) => Add(index, type, entry, bytes + extraBytes, report), slicer);
        }
    }

    private void Add(ReplicaIndex index, byte[] type, ReadOnlySpan<byte> entry, long bytes, EntrySize report)
    {
        var reader = new WireReader(entry);
        reader.ReadPrefixed();

        Span<byte> bucket = stackalloc byte[type.Length + reader.Position];
        type.CopyTo(bucket);
        entry[..reader.Position].CopyTo(bucket[type.Length..]);
        report(bucket, bytes);
        if (!index.HasLongArrays || !PositionRange.LongArrays.Contains(entry[reader.Position..])) return;

        var place = (Key.OfFlat(bucket), index.Definition.Name);
        _longArrays[place] = _longArrays.GetValueOrDefault(place) + 1;
    }
}
