using System.Text;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Placement;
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

    /// <summary>Changes whenever a home moves. 0 unless there are two regions, in which a home can be half of the primaries.</summary>
    public static ulong HashOf(ShardView view)
    {
        if (view.Ring.Regions.Length != 2) return 0;
        var types = view.Homes.Keys.Order(StringComparer.Ordinal).Prepend(string.Empty);
        return KeyHash.Of(Encoding.UTF8.GetBytes(string.Join('\n', types.Select(type => $"{type} {view.HomeOf(type)}")))) | 1;
    }

    /// <summary>The voters in the home of a bucket type if they are exactly half of all; otherwise null.</summary>
    /// <remarks>They share a node with every majority, so they can stand for one while two equal regions are cut apart.</remarks>
    public static NodeName[]? TieBreakersOf(ShardView view, NodeName[] voters, string type)
    {
        if (view.Ring.Regions.Length != 2) return null;
        var home = view.HomeOf(type);
        var atHome = Array.FindAll(voters, voter => view.Ring.Find(voter)?.Region == home);
        if (2 * atHome.Length == voters.Length) return atHome;

        // The region of a removed node is unknown.
        var abroad = Array.FindAll(voters, voter => view.Ring.Find(voter) is { } member && member.Region != home);
        return 2 * abroad.Length == voters.Length ? [.. voters.Except(abroad)] : null;
    }

    /// <summary>For a refusal: says in which region the acceptors are. Empty unless there are several regions.</summary>
    public static string PlaceOf(ShardView view, NodeName[] acceptors) =>
        RegionOf(view, acceptors) is { } home ? $" in the home region {home}" : string.Empty;

    /// <summary>For a refusal: names both regions if the home is another one, and none of its acceptors can be reached.</summary>
    public static string? CutOf(ShardContext shard, NodeName[] acceptors)
    {
        var own = shard.View.Ring.Find(shard.Self)?.Region;
        var home = RegionOf(shard.View, acceptors);
        var isCut = own is not null && home is not null && own != home && !acceptors.Any(shard.Reaches);
        return isCut ? $"region {own} cannot reach {home}" : null;
    }

    /// <summary>The primaries of a replica in the home of a bucket type, in the order of the preference list.</summary>
    public static NodeName[] PrimariesOf(ShardView view, ReplicaAddress replica, string type)
    {
        var home = view.Ring.Regions.IndexOf(view.HomeOf(type), 0, StringComparer.Ordinal);
        return home < 0 ? [] : [.. view.Ring.PreferenceList(replica.Partition).Regions[home].Take(replica.N)];
    }

    private static string? RegionOf(ShardView view, NodeName[] acceptors) =>
        view.Ring.Regions.Length > 1 && acceptors.Length > 0 ? view.Ring.Find(acceptors[0])?.Region : null;
}
