using GossipCluster.Actors.Metadata;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Cluster.Metadata;
using static GossipCluster.Actors.Tests.Metadata.TwoMembers;

namespace GossipCluster.Actors.Tests.Metadata;

/// <summary>Changes of the schema during a rolling upgrade.</summary>
public sealed class OlderMembersTests
{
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
        var table = TableOf(ofSecond);
        return ChangeDecision.Decide(table, new MetadataProtocol.PutType(new TypeChange(BucketType.Offered(type)!)), N1).Error;
    }
}
