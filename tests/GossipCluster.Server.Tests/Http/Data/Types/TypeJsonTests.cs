using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Node.Http.Data;
using GossipCluster.Node.Http.Data.Types;

namespace GossipCluster.Node.Tests.Http.Data.Types;

public sealed class TypeJsonTests
{
    [Fact]
    public void Every_data_type_has_its_JSON() =>
        Assert.All(Enum.GetValues<DataType>(), type => Assert.Equal(type, TypeJson.Of(type).Type));

    [Fact]
    public void A_large_sorted_set_does_not_count_as_small()
    {
        var scores = new DataValue.Scores([.. Enumerable.Range(0, 1000).Select(i => new ScoredMember(new byte[4], i))]);
        var map = new DataValue.Map([new(FieldName.Of(DataType.SortedSet, "f"), scores)]);

        Assert.All<DataValue>([scores, map], value => Assert.True(TypeJson.BytesOf(value, 1000) > DatatypeEndpoints.SmallBytesMax));
    }
}
