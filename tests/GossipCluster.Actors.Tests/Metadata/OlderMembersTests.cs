using Akka.Actor;
using GossipCluster.Actors.Membership;
using GossipCluster.Actors.Metadata;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Cluster.Placement;

namespace GossipCluster.Actors.Tests.Metadata;

/// <summary>Changes of the schema during a rolling upgrade.</summary>
public sealed class OlderMembersTests
{
    private static readonly NodeName N1 = NodeName.Of("n1");
    private static readonly NodeName N2 = NodeName.Of("n2");

    [Fact]
    public void A_type_of_documents_is_refused_until_every_member_can_store_them()
    {
        var older = Capabilities.All.Without(Capability.Documents);

        Assert.Equal(N2, Assert.Single(Assert.IsType<MetadataError.OlderNodes>(Create("documents", older)).Nodes));
        Assert.Null(Create("lists", older));
        Assert.Null(Create("documents", Capabilities.All));
    }

    private static MetadataError? Create(string type, Capabilities ofSecond)
    {
        var cluster = new ClusterFacts(new ClusterIdentity("test", 64), 7);
        var table = MetadataTable.Empty.Merge(MetadataEntry.Of(MetadataName.Cluster, 1, N1, cluster.ToValue()));
        foreach (var (node, capabilities) in new[] { (N1, Capabilities.All), (N2, ofSecond) })
        {
            var address = new Address("akka.tcp", "gossip", "127.0.0.1", 1);
            var facts = new PeerFacts(1, address, "http://127.0.0.1:2", "0.5.0") { Capabilities = capabilities };
            Assert.True(table.TryAdd(new RingMember(node), mayReturn: false, node, out var entry, out _));
            table = table.Merge(entry!).Merge(MetadataEntry.Of(MetadataName.Node(node), 1, node, PeerFactsValue.Of(facts)));
        }

        return ChangeDecision.Decide(table, new MetadataProtocol.PutType(BucketType.Offered(type)!), N1).Error;
    }
}
