using System.Text.Json;
using GossipCluster.Cli.Kubernetes;

namespace GossipCluster.Cli.Tests.Kubernetes;

public sealed class InstalledReleaseTests
{
    [Theory]
    [InlineData(null, 3, null, "The stopped cluster has disks for 5 nodes")]
    [InlineData(0, 4, "eu", "The stopped cluster has disks for 5 nodes")]
    [InlineData(null, 5, null, null)]
    [InlineData(3, 3, "eu", null)]
    [InlineData(3, 3, "us", "region.name must stay eu")]
    [InlineData(3, 3, null, "region.name must stay eu")]
    public void A_release_starts_with_all_its_disks_and_keeps_its_region(int? replicas, int size, string? region, string? refusal)
    {
        var container = new { env = new[] { new { name = "GOSSIPCLUSTER__REGION", value = "eu" } } };
        var spec = new { replicas, template = new { spec = new { containers = new[] { container } } } };
        var statefulSet = replicas is null ? null : JsonSerializer.SerializeToNode(new { spec });

        var installed = InstalledRelease.Of("gossip", statefulSet, ["data-gossip-0", "data-gossip-4", "data-gossip-2-9", "data-other-7"]);

        Assert.Equal(refusal, installed.Refuse(size, region)?.Split(". ")[0]);
    }
}
