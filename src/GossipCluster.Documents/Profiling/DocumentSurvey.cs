using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Profiling;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Documents.Profiling;

/// <summary>What documents, their indexes and their devices add to a survey of sizes.</summary>
internal sealed class DocumentSurvey : FeatureSurvey
{
    private readonly IndexSurvey _indexes = new();
    private readonly List<CapacityUse> _uses = [];
    private DeviceSurvey _devices = new();

    public override IEnumerable<CapacityUse> NearLimits => _uses.Concat(_indexes.NearLimits);

    public override void AddKey(ReadOnlySpan<byte> bucketPrefix) => _devices.AddKey(bucketPrefix);

    public override void AddHidden(Key key) => _devices.AddHidden(key);

    public override async Sliced<List<CapacityUse>?> MeasureParts(Replica replica, Key key, Slicer slicer)
    {
        var isDocument = replica.Durable.EntryOf(key) is { IsEmpty: false, Type: DataType.Document };
        return isDocument ? await new LargeDocumentSurvey(replica, key).Run(slicer) : null;
    }

    public override async Sliced EndReplica(Replica replica, bool isFirstPrimary, EntrySize derived, Slicer slicer)
    {
        _uses.AddRange(await _devices.NearLimits(replica.Durable, slicer));

        // The first primary serves the devices, so its node knows how many the application allows.
        if (isFirstPrimary) _uses.AddRange(CapacityUse.Fullest(_devices.Users));
        _devices = new DeviceSurvey();
        await _indexes.Visit(replica, derived, slicer);
    }
}
