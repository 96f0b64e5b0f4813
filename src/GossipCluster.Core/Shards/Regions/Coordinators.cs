using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Core.Shards.Regions;

/// <summary>Says where a checked write goes, so that a client can send it there.</summary>
public static class Coordinators
{
    /// <summary>The primaries of a key in the order in which they are asked to coordinate. The view must have a ring.</summary>
    /// <remarks>They are those of the home region for an atomic bucket, and otherwise those of the own region.</remarks>
    public static ReadOnlySpan<NodeName> Of(Key key, int n, ShardView view)
    {
        ArgumentNullException.ThrowIfNull(view);
        var address = new ReplicaAddress(n, view.Ring.PartitionOf(key.PlacementHash));
        var preference = view.Ring.PreferenceList(address.Partition);
        if (preference.Regions.Length == 1) return preference.Primaries(n);

        return key.IsAtomic ? Homes.PrimariesOf(view, address, key.Type) : preference.RegionsFor(view.Self).First().Take(n).ToArray();
    }
}
