using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Cluster.Placement;

namespace GossipCluster.Core.Tests.Cluster.Metadata;

public sealed class HomeMetadataTests
{
    [Theory]
    [InlineData("", 1, false)]
    [InlineData("eu1 us1", 3, false)]
    [InlineData("us1 us2", 3, true)]
    [InlineData("eu1", 1, true)]
    public void A_home_moves_with_a_majority_in_each_region(string away, int nVal, bool isRefused)
    {
        var names = "eu1 eu2 eu3 us1 us2 us3".Split(' ');
        var ring = Ring.Of(names.Select(name => new RingMember(NodeName.Of(name), Region: name[..2])));

        var refusal = ring.RefuseMove(node => !away.Split(' ').Contains(node.Text), [nVal]);

        Assert.Equal(isRefused, refusal is not null);
    }
}
