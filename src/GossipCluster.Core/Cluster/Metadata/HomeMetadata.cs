using System.Collections.Immutable;
using System.Text;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Placement;

namespace GossipCluster.Core.Cluster.Metadata;

/// <summary>The <i>home</i> of a bucket type is the region whose primaries vote on its decisions.</summary>
public static class HomeMetadata
{
    /// <summary>The homes that operators chose, by bucket type.</summary>
    public static ImmutableDictionary<string, string> Homes(this MetadataTable table)
    {
        ArgumentNullException.ThrowIfNull(table);
        return table.Under(MetadataName.HomePrefix)
            .ToImmutableDictionary(entry => entry.Name[MetadataName.HomePrefix.Length..], RegionOf, StringComparer.Ordinal);
    }

    /// <summary>The home of all other bucket types: the region with which the cluster began. Empty if it has no name.</summary>
    public static string DefaultHome(this MetadataTable table)
    {
        ArgumentNullException.ThrowIfNull(table);
        return (table.Find(MetadataName.FirstRegion) ?? table.Find(MetadataName.FormedIn)) is { } entry ? RegionOf(entry) : string.Empty;
    }

    /// <summary>Why a home cannot move now; null if it can.</summary>
    /// <param name="ring">The ring.</param>
    /// <param name="isReachable">Whether this node reaches a member.</param>
    /// <param name="nVals">The n_vals in use.</param>
    public static MetadataError? RefuseMove(this Ring ring, Func<NodeName, bool> isReachable, IEnumerable<int> nVals)
    {
        ArgumentNullException.ThrowIfNull(ring);
        if (nVals.All(n => HasMajorities(ring, n, isReachable))) return null;

        var away = ring.Members.Select(member => member.Name).Where(name => !isReachable(name)).ToList();
        return away.Count == 0 ? null : new MetadataError.Region(
            $"A home cannot move while members are unreachable: {string.Join(", ", away)}. Decisions would pause until they are back. "
            + "If their region is lost, remove it: gossip cluster leave --region NAME. Decisions that had not left it are then lost.");
    }

    private static bool HasMajorities(Ring ring, int n, Func<NodeName, bool> isReachable) => Enumerable.Range(0, ring.PartitionCount)
        .SelectMany(partition => ring.PreferenceList(partition).Regions)
        .All(region => 2 * region.Take(n).Count(isReachable) > Math.Min(n, region.Length));

    private static string RegionOf(MetadataEntry entry) => Encoding.UTF8.GetString(entry.Value.Span);
}
