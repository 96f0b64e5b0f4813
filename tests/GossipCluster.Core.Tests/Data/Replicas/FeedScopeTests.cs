using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Tests.Data.Replicas;

public sealed class FeedScopeTests
{
    [Fact]
    public void A_type_covers_the_visible_keys_of_all_its_buckets()
    {
        var scope = FeedScope.OfType("desk");

        Assert.True(scope.Covers(Key.Of("desk", "a", "k")));
        Assert.True(scope.Covers(Key.Of("desk", "b", "k").ToAtomic()));
        Assert.False(scope.Covers(Key.Of("desks", "a", "k")));
        Assert.False(scope.Covers(Key.OfAtomicBucket("desk", "a")));
    }

    [Fact]
    public void A_type_keeps_its_binary_form()
    {
        var writer = new WireWriter(16);
        FeedScope.OfType("t").Write(writer);
        var reader = new WireReader(writer.Written);

        Assert.Equal("02020174", Convert.ToHexString(writer.Written));
        Assert.Equal(FeedScope.OfType("t"), FeedScope.Read(ref reader));
    }

    [Theory]
    [InlineData("0200")]
    [InlineData("02020274")]
    [InlineData("020401740162")]
    [InlineData("03020174")]
    public void Other_bytes_are_no_type(string hex)
    {
        var reader = new WireReader(Convert.FromHexString(hex));

        Assert.Null(FeedScope.Read(ref reader));
    }
}
