using Akka.Actor;
using GossipCluster.Actors.Membership;
using GossipCluster.Actors.Metadata;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;

namespace GossipCluster.Actors.Tests.Metadata;

public sealed class OwnClusterTests
{
    private static readonly ClusterIdentity Default = new("gossip", 64);
    private static readonly ClusterIdentity Larger = new("gossip", 256);
    private static readonly LocalNode WithSetting = new(NodeName.Of("n1"), Default, new Address("akka.tcp", "gossip"), 1, "http://n1", "1");
    private static readonly LocalNode WithoutSetting = WithSetting with { AdoptsPartitions = true };

    private readonly ClusterDirectory _directory = new(WithSetting.Name, 64);

    [Fact]
    public void A_node_without_a_setting_adopts_the_number_once_and_keeps_it_when_its_actors_restart()
    {
        var cluster = new OwnCluster(WithoutSetting, _directory);

        Assert.True(cluster.TryAdopt(Larger));
        Assert.False(cluster.TryAdopt(Larger with { PartitionCount = 8 }));
        Assert.Equal(Larger, new OwnCluster(WithoutSetting, _directory).Identity);
    }

    [Fact]
    public void A_setting_or_another_name_prevents_that()
    {
        Assert.False(new OwnCluster(WithSetting, _directory).TryAdopt(Larger));
        Assert.False(new OwnCluster(WithoutSetting, _directory).TryAdopt(Larger with { Name = "other" }));
        Assert.Equal(Default, new OwnCluster(WithoutSetting, _directory).Identity);
    }

    [Fact]
    public void Only_the_refusal_of_the_earlier_number_is_outdated()
    {
        var cluster = new OwnCluster(WithoutSetting, _directory);
        cluster.TryAdopt(Larger);

        Assert.True(IsOutdated(Default.Refuse(Larger, "Node 'n2'")!));
        Assert.False(IsOutdated("Node 'n2' belongs to another cluster with the same name, and refuses this node."));

        bool IsOutdated(string sentence)
        {
            var refused = new MetadataMessage.Refused(sentence);
            return cluster.IsOutdated(refused, new MetadataEnvelope(NodeName.Of("n2"), Larger, KnowsCluster: true, default, refused));
        }
    }
}
