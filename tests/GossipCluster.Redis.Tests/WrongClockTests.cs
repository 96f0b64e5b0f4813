using GossipCluster.Core.Data.Items;
using static GossipCluster.Core.Tests.TestReplicas;

namespace GossipCluster.Redis.Tests;

/// <summary>Keys that were written by a clock that was ahead. Times are in milliseconds.</summary>
public sealed class WrongClockTests
{
    private const long Day = 86_400_000;

    public static TheoryData<string, string, long, string> Histories()
    {
        var histories = new TheoryData<string, string, long, string>();
        foreach (var ahead in new[] { 3_000, Day })
        {
            histories.Add("EXISTS", "SET v", ahead, "EXPIRE 2");
            histories.Add("EXISTS", "SET v EX 1000", ahead, "EXPIRE 2");
            histories.Add("EXISTS", "SADD x", ahead, "MULTI; SADD y; EXPIRE 2");
            histories.Add("SADD x", "SADD y", ahead, "EXPIRE 2");
            histories.Add("INCR", "INCR", ahead, "EXPIRE 1; EXPIRE 2");
            histories.Add("RPUSH x; EXPIRE 1", "RPUSH y", ahead, "EXPIRE 2");
            histories.Add("ZADD 1 x", "ZINCRBY 1 y", ahead, "EXPIRE 100; EXPIRE 2");
            histories.Add("EXISTS", "SET v", ahead, "SET w EX 1; EXPIRE 2");
        }

        return histories;
    }

    [Theory]
    [MemberData(nameof(Histories))]
    public void An_expiry_ends_what_a_fast_clock_has_written(string before, string early, long ahead, string expire)
    {
        var replica = New(0);
        replica.Run(before);
        replica.Run(early, at: ahead);

        Assert.EndsWith("1", replica.Run(expire), StringComparison.Ordinal);

        Assert.Equal("1; 1", replica.Run("EXISTS; PTTL", at: 1_999));
        Assert.Equal("0; -2", replica.Run("EXISTS; TTL", at: 2_000));
        Assert.Equal("0", replica.Run("EXISTS", at: ahead + 1));
    }

    [Fact]
    public void A_new_key_does_not_bring_back_what_a_fast_clock_has_written_to_the_expired_one()
    {
        var replica = New(0);
        replica.Run("SADD old", at: Day);
        replica.Run("EXPIRE 2");

        replica.Run("SADD new", at: 3_000);

        Assert.Equal("[new]; -1", replica.Run("SMEMBERS; TTL", at: 4_000));
        Assert.Equal("[new]; -1", replica.Run("SMEMBERS; TTL", at: Day + 1));
    }

    [Fact]
    public void Such_a_key_can_be_renewed_and_kept()
    {
        var replica = New(0);
        replica.Run("RPUSH " + string.Join(' ', Enumerable.Range(0, 200)), at: Day);
        replica.Run("EXPIRE 2; LLEN");

        replica.Run("EXPIRE 10", at: 1_000);
        Assert.Equal("200", replica.Run("LLEN", at: 10_000));

        replica.Run("PERSIST", at: 10_000);
        Assert.Equal("200", replica.Run("LLEN", at: 2 * Day));
    }

    [Fact]
    public void An_expiry_that_is_shorter_than_the_usual_difference_of_clocks_is_late_by_that_difference()
    {
        var replica = New(0);
        replica.Run("SADD x", at: 500);

        replica.Run("MULTI; SADD y; PEXPIRE 100");

        Assert.Equal("0", replica.Run("EXISTS", at: 501));
    }
}
