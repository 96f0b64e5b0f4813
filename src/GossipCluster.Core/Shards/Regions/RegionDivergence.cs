using System.Collections.Immutable;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Core.Shards.Regions;

/// <summary>Measures which changes have not left this node's region.</summary>
/// <remarks>
/// Only the first reachable node of a region counts a partition, so the sum over its nodes counts each change once. The other replicas
/// measure too, so that they know the age if they take over.
/// </remarks>
internal sealed class RegionDivergence(ShardContext shard, HostedReplicas replicas)
{
    private Dictionary<(ReplicaAddress Replica, string Region), Lacked> _lacked = [];

    /// <summary>One entry for each other region; none if there is no other region, or if this node is not in the ring.</summary>
    public ImmutableArray<RegionLag> Measure()
    {
        var before = _lacked;
        if (before.Count > 0) _lacked = [];
        if (shard.View is not { Ring: { Regions.Length: > 1 } ring } || ring.Find(shard.Self) is not { } self) return [];

        var lags = ring.Regions.Select(region => new RegionLag(self.Region, region, Reaches(region), 0, TimeSpan.Zero)).ToArray();
        var own = ring.Regions.IndexOf(self.Region);
        foreach (var hosted in replicas.All)
        {
            var regions = ring.PreferenceList(hosted.Address.Partition).Regions;
            var isCounted = regions[own].First(node => node == shard.Self || shard.Reachable.Contains(node)) == shard.Self;
            var held = hosted.Replica.Clock.Union(KnownToAny(hosted, regions[own]));
            for (var index = 0; index < lags.Length; index++)
            {
                if (index == own || held.Except(KnownToAny(hosted, regions[index])) is not { IsEmpty: false } dots) continue;
                var (lag, key) = (lags[index], (hosted.Address, lags[index].Region));

                // A change that was lacking at an earlier check, and still is, is at least that old.
                _lacked[key] = before.TryGetValue(key, out var earlier) && earlier.Dots.Overlaps(dots) ? earlier : new(dots, shard.Now);
                var age = shard.Now - _lacked[key].Since;
                if (isCounted) lags[index] = lag with { Changes = lag.Changes + dots.Count, Age = age > lag.Age ? age : lag.Age };
            }
        }

        return [.. lags.Where(lag => lag.Region != self.Region)];
    }

    private bool Reaches(string region) =>
        shard.View.Ring.Members.Any(member => member.Region == region && shard.Reachable.Contains(member.Name));

    private static DotSet KnownToAny(HostedReplica hosted, ImmutableArray<NodeName> region) =>
        region.Take(hosted.Address.N).Aggregate(DotSet.Empty, (known, node) => known.Union(hosted.Protocol.Watermarks.KnownTo(node)));

    private readonly record struct Lacked(DotSet Dots, TimeSpan Since);
}
