using System.Text;
using GossipCluster.Core.Data.Devices;
using GossipCluster.Core.Data.Indexes;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Redis;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Shards.Profiling;

/// <summary>Measures what replicas derive from their keys: indexes for queries, tags for devices, and the order of collections.</summary>
/// <param name="report">Gets each part of that memory, with bytes that begin with its bucket type and bucket.</param>
internal sealed class IndexSurvey(EntrySize report)
{
    private readonly Dictionary<(Key Bucket, string Index), int> _longArrays = [];

    public IEnumerable<CapacityUse> NearLimits => _longArrays
        .Select(entry => new CapacityUse(Capacity.LongArrays, entry.Value, IndexReply.UnplacedMax, entry.Key.Bucket, entry.Key.Index))
        .Where(use => use.IsNearLimit);

    public async Sliced Visit(Replica replica, Slicer slicer)
    {
        foreach (var (key, bytes) in replica.Workspaces.Find<CommandRunner>()?.MeasureIndexes() ?? []) report(key.Flat, bytes);
        if (replica.Durable.Derived.Find<TagIndexes>() is { } tags) await tags.Measure(report, slicer);
        foreach (var index in ReplicaIndexes.Of(replica.Durable))
        {
            var writer = new WireWriter();
            writer.WritePrefixed(Encoding.UTF8.GetBytes(index.Definition.Type));
            var type = writer.ToArray();
            var extraBytes = (index.Bytes - index.Entries.Bytes) / Math.Max(1, index.Entries.Count);
            await index.Entries.Measure((entry, bytes) => Add(index, type, entry, bytes + extraBytes), slicer);
        }
    }

    private void Add(ReplicaIndex index, byte[] type, ReadOnlySpan<byte> entry, long bytes)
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
