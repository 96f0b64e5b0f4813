using GossipCluster.Commands.Data;

namespace GossipCluster.Commands.Tests.Data;

public sealed class RedisDatabasesTests
{
    [Theory]
    [InlineData("redis", "16", "write: redis-atomic 16")]
    [InlineData("redis", "31", "write: redis-atomic 31")]
    [InlineData("redis", "99", "redis 0 to 15, and redis-atomic 16 to 31.")]
    [InlineData("redis", "db0", "write: redis 0")]
    [InlineData("redis", "01", "write: redis 1")]
    [InlineData("redis-atomic", "1", "opens, write: redis-atomic 17")]
    public void A_database_in_the_wrong_bucket_is_explained(string type, string bucket, string advice) =>
        Assert.EndsWith(advice, RedisDatabases.WhyWrong(type, bucket), StringComparison.Ordinal);

    [Theory]
    [InlineData("redis", "15")]
    [InlineData("redis-atomic", "16")]
    [InlineData("redis", "shop")]
    [InlineData("maps", "16")]
    public void Other_buckets_are_right(string type, string bucket) => Assert.Null(RedisDatabases.WhyWrong(type, bucket));
}
