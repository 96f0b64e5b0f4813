using static GossipCluster.Core.Tests.TestReplicas;

namespace GossipCluster.Redis.Tests;

/// <summary>The table of merge rules in docs/develop/moving-from-redis.md.</summary>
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
    [InlineData("ZINCRBY 10 m", "ZINCRBY 1 m", "ZADD 5 m", "ZSCORE m", "6")]
    [InlineData("ZINCRBY 10 m", "ZINCRBY 1 m", "ZREM m", "ZSCORE m", "1")]
    [InlineData("ZINCRBY 10 m", "ZINCRBY 1 m", "ZPOPMIN", "ZSCORE m", "1")]
    [InlineData("GEOADD 1 1 m", "GEOADD 2 2 m 3 3 a", "GEOADD 5 5 m 4 4 b", "GEORADIUS 0 0 999 km ASC", "[a b m]")]
    [InlineData("GEOADD 1 1 m 2 2 n", "GEOADD 5 5 m", "ZREM m n", "GEORADIUS 5 5 1 m; ZCARD", "[m]; 1")]
    [InlineData("HINCRBY f 10", "HINCRBY f 1", "HSET f 5", "HGETALL", "[f 6]")]
    [InlineData("HINCRBY f 10", "HINCRBY f 1", "HDEL f", "HGETALL", "[f 1]")]
    [InlineData("HINCRBYFLOAT f 0.1", "HINCRBYFLOAT f 0.2", "HDEL f", "HGETALL", "[f 0.2]")]
    [InlineData("INCRBY 10", "INCR", "GETSET 0", "GET", "1")]
    [InlineData("INCRBY 10", "INCR", "GETDEL", "GET", "1")]
    [InlineData("INCRBYFLOAT 0.1; INCRBYFLOAT 0.2", "INCRBYFLOAT 0.5", "SET 0", "GET", "0.5")]
    [InlineData("ZINCRBY 0.1 m; ZINCRBY 0.2 m", "ZINCRBY 0.5 m", "ZREM m", "ZSCORE m", "0.5")]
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

    [Theory(DisplayName = "A reset of a number removes exactly the increments that it saw, also if their node increments at the same time")]
    [InlineData("DEL")]
    [InlineData("SET 0")]
    public void Only_a_concurrent_increment_outlasts_a_reset(string reset)
    {
        var (a, b) = (New(0), New(1));
        a.Run("INCRBY 10");
        b.Run("INCRBY 200");
        Sync(a, b);
        Sync(b, a);

        a.Run("INCR", at: 1);
        b.Run(reset, at: 2);
        Sync(b, a);

        Assert.Equal("1", b.Run("GET", at: 3));
    }
}
