using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Core.Shards.Regions;

/// <summary>The home of a bucket type: the region whose primaries decide for it.</summary>
internal static class Homes
{
    /// <summary>The chosen region, else the first, else any that has members.</summary>
    public static string HomeOf(this ShardView view, string type)
    {
        var regions = view.Ring.Regions;
        if (view.Homes.TryGetValue(type, out var chosen) && regions.Contains(chosen, StringComparer.Ordinal)) return chosen;
        return regions.IsEmpty || regions.Contains(view.FirstRegion, StringComparer.Ordinal) ? view.FirstRegion : regions[0];
    }

    /// <summary>The primaries of a replica in the home of a bucket type, in the order of the preference list.</summary>
    public static NodeName[] PrimariesOf(ShardView view, ReplicaAddress replica, string type)
    {
        var home = view.Ring.Regions.IndexOf(view.HomeOf(type), 0, StringComparer.Ordinal);
        return home < 0 ? [] : [.. view.Ring.PreferenceList(replica.Partition).Regions[home].Take(replica.N)];
    }
}
