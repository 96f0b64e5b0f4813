using static GossipCluster.Core.Tests.TestReplicas;

namespace GossipCluster.Core.Tests.Data.Redis;

/// <summary>The table of merge rules in docs/moving-from-redis.md.</summary>
public sealed class MergeTests
{
    [Theory]
    [InlineData("SET old", "SET a", "SET b", "GET", "b")]
    [InlineData("SET ab", "APPEND c", "APPEND d", "GET", "abd")]
    [InlineData("SET 10", "INCRBY 5", "DECR", "GET", "14")]
    [InlineData("SET 10", "INCRBYFLOAT 0.1", "INCR; INCRBYFLOAT 0.2", "GET", "11.3")]
    [InlineData("SET 10", "SET 100", "INCR", "GET", "101")]
    [InlineData("SET 10", "SET text", "INCR", "GET", "text")]
    [InlineData("SET old", "SET new", "DEL", "GET", "new")]
    [InlineData("HSET f 1", "HSET f a g 1", "HSET f b; HINCRBY g 2", "HGETALL", "[f b g 3]")]
    [InlineData("HSET f 1 g 1", "HSET f 2", "HDEL f g", "HGETALL", "[f 2]")]
    [InlineData("SADD x y", "SADD x z", "SREM x y", "SMEMBERS", "[x z]")]
    [InlineData("SADD x", "SADD y", "DEL", "SMEMBERS; TTL", "[y]; -1")]
    [InlineData("ZADD 1 m", "ZADD 5 m", "ZADD 3 m", "ZSCORE m", "3")]
    [InlineData("ZADD 1 m", "ZINCRBY 5 m", "ZINCRBY 3 m", "ZSCORE m", "9")]
    [InlineData("ZADD 1 m", "ZADD 5 m", "ZREM m", "ZSCORE m", "5")]
    [InlineData("RPUSH x", "RPUSH a b; LPUSH 1", "RPUSH c d; LPUSH 2", "LRANGE 0 -1", "[2 1 x a b c d]")]
    [InlineData("RPUSH x y", "LPOP", "LPOP", "LRANGE 0 -1", "[y]")]
    [InlineData("SET v", "EXPIRE 100", "EXPIRE 10", "TTL", "100")]
    [InlineData("SET v EX 50", "PERSIST", "EXPIRE 10", "TTL", "-1")]
    [InlineData("EXISTS", "SET v", "SADD x", "TYPE; SCARD; DEL; EXISTS", "string; WRONGTYPE; 1; 0")]
    public void Concurrent_commands_merge(string before, string earlier, string later, string read, string expected)
    {
        var (a, b) = (New(0), New(1));
        a.Run(before);
        Sync(b, a);

        a.Run(earlier, at: 1);
        b.Run(later, at: 2);
        Sync(a, b);
        Sync(b, a);

        AssertSame(a, b);
        Assert.Equal(expected, a.Run(read, at: 3));
        Assert.Equal(expected, b.Run(read, at: 3));
    }

    [Theory(DisplayName = "A reset of a number removes the increments of a node only if that node does not increment at the same time")]
    [InlineData("DEL")]
    [InlineData("SET 0")]
    public void A_concurrent_increment_keeps_the_share_of_its_node(string reset)
    {
        var (a, b) = (New(0), New(1));
        a.Run("INCRBY 10");
        b.Run("INCRBY 200");
        Sync(a, b);
        Sync(b, a);

        a.Run("INCR", at: 1);
        b.Run(reset, at: 2);
        Sync(b, a);

        Assert.Equal("11", b.Run("GET", at: 3));
    }
}
