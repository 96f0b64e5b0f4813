using GossipCluster.Core.Data.Replicas;
using GossipCluster.Redis;
using static GossipCluster.Core.Tests.TestReplicas;

namespace GossipCluster.Redis.Tests;

/// <summary>Redis commands that reset numbers. <see cref="MergeTests"/> has the simple cases.</summary>
public sealed class NumberResetTests
{
    // So many members make a key large enough for a member index.
    private const int Members = 200;

    private readonly Replica _a = New(0);
    private readonly Replica _b = New(1);

    [Theory]
    [InlineData("INCRBY 10", "MULTI; INCR; GETSET 0; INCRBY 4", "11; 11; 4", "GET")]
    [InlineData("EXISTS", "MULTI; INCR; GETSET 0; INCRBY 4", "1; 1; 4", "GET")]
    [InlineData("INCRBY 10", "MULTI; INCR; DEL; INCR; DEL; INCRBY 4", "11; 1; 1; 1; 4", "GET")]
    [InlineData("INCRBYFLOAT 0.1", "MULTI; INCRBYFLOAT 0.2; GETSET 0; INCRBYFLOAT 4", "0.3; 0.3; 4", "GET")]
    [InlineData("ZINCRBY 10 m", "MULTI; ZINCRBY 1 m; ZADD 0 m; ZINCRBY 4 m", "11; 0; 4", "ZSCORE m")]
    public void A_reset_in_a_transaction_takes_only_the_steps_before_it(string before, string transaction, string replies, string read)
    {
        _a.Run(before);
        Sync(_b, _a);

        Assert.Equal(replies, _a.Run(transaction, at: 1));

        AssertBoth(read, "4");
    }

    [Fact]
    public void A_transaction_that_ends_with_a_reset_leaves_nothing_of_earlier_shares()
    {
        _a.Run("INCRBY 10");
        Sync(_b, _a);
        _a.Run("INCR");

        Assert.Equal("12; 12", _a.Run("MULTI; INCR; GETDEL", at: 1));

        AssertBoth("GET", "nil");
        _a.Run("INCR", at: 2);
        AssertBoth("GET", "1");
    }

    [Fact]
    public void A_reset_of_a_float_leaves_no_rounding_error_for_later_increments()
    {
        _a.Run("INCRBYFLOAT 0.1");
        _a.Run("INCRBYFLOAT 0.2");
        Sync(_b, _a);

        Assert.Equal("0.3", _b.Run("GETSET 0", at: 1));
        _a.Run("INCRBYFLOAT 0.5", at: 1);

        AssertBoth("GET", "0.5");
        Assert.Equal("0", _a.Run("INCRBYFLOAT -0.5", at: 2));
        AssertBoth("GET", "0");
    }

    [Theory]
    [InlineData("1", "inf", "inf", "inf")]
    [InlineData("1", "-inf", "-inf", "-inf")]
    [InlineData("inf", "1", "5", "7")] // An infinite total has absorbed the concurrent increment.
    [InlineData("-inf", "1", "5", "7")]
    public void A_reset_removes_an_infinite_score_only_if_it_saw_it(string seen, string concurrent, string merged, string afterwards)
    {
        _a.Run($"ZINCRBY {seen} m");
        Sync(_b, _a);

        _b.Run("ZADD 5 m", at: 1);
        _a.Run($"ZINCRBY {concurrent} m", at: 1);

        AssertBoth("ZSCORE m", merged);
        Assert.Equal(afterwards, _a.Run("ZINCRBY 2 m", at: 2));
        AssertBoth("ZSCORE m", afterwards);
    }

    [Theory]
    [InlineData("ZPOPMIN", "50.5; 50")]
    [InlineData("ZREM m", "50.5; 50")]
    [InlineData("ZADD 100 m", "150.5; 150")]
    public void Ranks_follow_a_reset_that_changes_only_a_note(string reset, string scoreAndRank)
    {
        _a.Run("ZADD " + string.Join(' ', Enumerable.Range(1, Members).Select(i => $"{i} member{i}")));
        _a.Run("ZINCRBY -1000 m");
        Sync(_b, _a);
        _a.Run("ZINCRBY 50.5 m", at: 1);
        _b.Run(reset, at: 1);

        // These reads build the indexes, which must then follow the sync.
        Assert.Equal("0", _a.Run("ZRANK m", at: 1));
        Assert.Equal("0", _b.Run("ZRANK member1", at: 1));

        AssertBoth("ZSCORE m; ZRANK m", scoreAndRank);
        AssertBoth("ZCARD; ZRANGE 0 0", $"{Members + 1}; [member1]");
        AgreeAndCleanUp(_a, _b);
        AssertBoth("ZSCORE m; ZRANK m", scoreAndRank);
    }

    [Theory]
    [InlineData("HDEL f", "1")]
    [InlineData("HSET f 100", "101")]
    public void A_field_of_a_large_hash_keeps_only_a_concurrent_increment(string reset, string value)
    {
        _a.Run("HSET " + string.Join(' ', Enumerable.Range(1, Members).Select(i => $"field{i} {i}")));
        _a.Run("HINCRBY f 10");
        Sync(_b, _a);
        AssertBoth("HLEN", $"{Members + 1}");

        _a.Run("HINCRBY f 1", at: 1);
        _b.Run(reset, at: 1);

        AssertBoth("HGET f; HLEN", $"{value}; {Members + 1}");
        _b.Run("HDEL f", at: 2);
        AssertBoth("HGET f; HLEN", $"nil; {Members}");
    }

    [Fact]
    public void Watch_notices_a_reset_that_changes_only_a_note()
    {
        _a.Run("INCRBY 10");
        Sync(_b, _a);
        _a.Run("INCR", at: 1);
        _b.Run("DEL", at: 1);
        var version = _a.Run(KeyVersion.Read, at: 2);
        Assert.Equal("OK; 11", _a.Run($"MULTI; {KeyVersion.Check} {version}; GET", at: 2));

        Sync(_a, _b);

        Assert.Equal("nil; nil", _a.Run($"MULTI; {KeyVersion.Check} {version}; INCR", at: 3));
        AssertBoth("GET", "1");
    }

    [Fact]
    public void Watch_does_not_notice_the_cleanup_of_a_note()
    {
        _a.Run("INCRBY 10");
        _a.Run("SET 5", at: 1);
        var version = _a.Run(KeyVersion.Read, at: 2);
        var items = _a.ItemCount(RedisKey.Key);

        AgreeAndCleanUp(_a, _b);

        Assert.Equal(items - 1, _a.ItemCount(RedisKey.Key));
        AssertBoth(KeyVersion.Read, version);
    }

    private void AssertBoth(string read, string expected)
    {
        SyncAll(_a, _b);
        AssertSame(_a, _b);
        Assert.Equal(expected, _a.Run(read, at: 10));
        Assert.Equal(expected, _b.Run(read, at: 10));
    }
}
