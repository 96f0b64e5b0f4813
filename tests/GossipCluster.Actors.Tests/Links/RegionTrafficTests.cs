using GossipCluster.Actors.Links;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Placement;

namespace GossipCluster.Actors.Tests.Links;

public sealed class RegionTrafficTests
{
    [Fact]
    public void Only_bytes_for_other_regions_count_and_the_rate_is_that_of_the_last_interval()
    {
        NodeName[] nodes = [NodeName.Of("a"), NodeName.Of("b"), NodeName.Of("c"), NodeName.Of("d")];
        var ring = Ring.Of(nodes.Select((node, index) => new RingMember(node, Region: index < 2 ? "eu" : "us")));
        var traffic = new RegionTraffic();
        traffic.Sum(ring, nodes[0], TimeSpan.Zero);

        foreach (var peer in nodes[1..]) traffic.Add(peer, 100);
        traffic.Sum(ring, nodes[0], TimeSpan.FromSeconds(2));
        Assert.Equal([new RegionBytes("eu", "us", 200, 100)], traffic.Regions);

        traffic.Add(nodes[2], 40);
        traffic.Sum(ring, nodes[0], TimeSpan.FromSeconds(6));
        Assert.Equal([new RegionBytes("eu", "us", 240, 10)], traffic.Regions);
    }
}
