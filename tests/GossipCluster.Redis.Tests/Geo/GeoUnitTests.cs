using System.Text;
using GossipCluster.Redis.Geo;

namespace GossipCluster.Redis.Tests.Geo;

public sealed class GeoUnitTests
{
    /// <summary>Each double is slightly beside a midpoint, which it reaches when Redis multiplies it by 10,000.</summary>
    [Theory]
    [InlineData(0.00005, "0.0000")]
    [InlineData(0.00025, "0.0002")]
    [InlineData(0.00035, "0.0004")]
    public void A_distance_is_rounded_like_in_Redis(double metres, string shown) =>
        Assert.Equal(shown, Encoding.ASCII.GetString(Assert.IsType<RedisReply.Bulk>(GeoUnit.Metre.ReplyOf(metres)).Bytes.Span));
}
