using System.Collections.Immutable;

namespace GossipCluster.Core.Shards.Hosting;

/// <summary>How far another region is behind, in the partitions that one shard or node counts.</summary>
/// <param name="From">The region of this node.</param>
/// <param name="Region">The other region.</param>
/// <param name="IsReachable">Whether this node reaches any of its members.</param>
/// <param name="Changes">Changes that none of its primaries is known to have. They may be lost if this region is destroyed.</param>
/// <param name="Age">The minimum age of the oldest of these changes.</param>
public sealed record RegionLag(string From, string Region, bool IsReachable, long Changes, TimeSpan Age)
{
    /// <summary>Adds up the values of several shards, for each pair of regions.</summary>
    public static ImmutableArray<RegionLag> Sum(IEnumerable<RegionLag> lags) =>
    [
        .. from lag in lags
           group lag by (lag.From, lag.Region) into pair
           select pair.Aggregate((a, b) => a with { Changes = a.Changes + b.Changes, Age = a.Age > b.Age ? a.Age : b.Age }),
    ];
}
