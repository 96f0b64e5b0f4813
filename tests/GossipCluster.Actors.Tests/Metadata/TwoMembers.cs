using Akka.Actor;
using GossipCluster.Actors.Membership;
using GossipCluster.Actors.Metadata;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Cluster.Placement;

namespace GossipCluster.Actors.Tests.Metadata;

/// <summary>The metadata of a cluster whose second member may be older.</summary>
internal static class TwoMembers
{
    public static readonly NodeName N1 = NodeName.Of("n1");
    public static readonly NodeName N2 = NodeName.Of("n2");

    public static MetadataTable TableOf(Capabilities ofSecond)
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

        return table;
    }
}
