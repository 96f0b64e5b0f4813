using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Shards.Profiling;

/// <summary>Reads the items of one large key, to find the limits that it is near.</summary>
internal sealed class LargeKeySurvey(Replica replica, Key key)
{
    /// <summary>A smaller key is far from all limits.</summary>
    public const int KeyBytesMin = 1 << 20;

    private const int SliceBytes = 64 << 10;

    private readonly ItemTree _tree = replica.Durable.Keys[key];
    private readonly OperationLimits _limits = replica.Options.Limits;
    private int _valueBytesMax;

    private Key Name => Aliases.NameOf(key, _tree);

    public async Sliced<List<CapacityUse>> Run(FeatureSurvey[] features, Slicer slicer)
    {
        if (_tree.IsEmpty) return [];

        var whole = new CapacityUse(Capacity.KeyBytes, _tree.ByteCount, _limits.BytesMaxOf(key, _tree.Type), Name);
        List<CapacityUse> uses = [whole, .. await MeasureParts(features, slicer)];
        return uses.FindAll(use => use.IsNearLimit);
    }

    private async Sliced<List<CapacityUse>> MeasureParts(FeatureSurvey[] features, Slicer slicer)
    {
        foreach (var feature in features)
        {
            if (await feature.MeasureParts(replica, key, slicer) is { } uses) return uses;
        }

        foreach (var slice in _tree.Slices(SliceBytes))
        {
            MeasureValues(slice);
            await slicer.Visit(slice.ByteCount);
        }

        return [new CapacityUse(Capacity.ValueBytes, _valueBytesMax, _limits.RegisterBytesMax, Name)];
    }

    private void MeasureValues(ItemTree slice)
    {
        foreach (ref readonly var item in slice)
        {
            if (ItemPath.IsOfValue(item.Path)) _valueBytesMax = Math.Max(_valueBytesMax, item.Payload.Length);
        }
    }
}
