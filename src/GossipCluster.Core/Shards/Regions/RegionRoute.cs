using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Core.Shards.Regions;

/// <summary>The region that serves a request. A request begins in the own one, and goes on in the next if no node there takes it.</summary>
/// <param name="Index">The index in <see cref="HostedReplica.Regions"/>.</param>
internal readonly record struct RegionRoute(int Index)
{
    /// <summary>Only then does the latency of the request say something about this node and its neighbors.</summary>
    public bool IsOwn => Index == 0;

    public Candidates NodesOf(HostedReplica hosted) => hosted.Regions[Index];

    public TimeSpan HedgeDelay(LatencyEstimate latency) => IsOwn ? latency.HedgeDelay : LatencyEstimate.RemoteHedgeDelay;

    /// <summary>The next region that has a reachable primary; null if there is none.</summary>
    public RegionRoute? Next(HostedReplica hosted)
    {
        for (var index = Index + 1; index < hosted.Regions.Length; index++)
        {
            if (hosted.Regions[index].FirstReachablePrimary is not null) return new RegionRoute(index);
        }

        return null;
    }
}
