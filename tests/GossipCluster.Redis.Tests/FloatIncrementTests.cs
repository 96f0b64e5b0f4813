using System.Globalization;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Redis;
using static GossipCluster.Core.Tests.TestReplicas;

namespace GossipCluster.Redis.Tests;

public sealed class FloatIncrementTests
{
    [Theory]
    [InlineData("SET 19.99; INCRBYFLOAT -19.98", "0.01")]
    [InlineData("INCRBYFLOAT 100.10; INCRBYFLOAT -100", "0.1")]
    [InlineData("HSET f 19.99; HINCRBYFLOAT f -19.98", "0.01")]
    [InlineData("INCRBY 1000000; INCRBYFLOAT -999999.99", "0.01")]
    [InlineData("SET 1e20; INCRBYFLOAT -1e20; INCRBYFLOAT 1; INCRBYFLOAT 1", "2")]
    [InlineData("SET 9007199254740993; INCRBYFLOAT 1; INCR", "9007199254740995")]
    [InlineData("SET 5.0e3; INCRBYFLOAT 2.0e2", "5200")]
    [InlineData("SET -.5; INCRBYFLOAT 0e999999999; INCRBYFLOAT 1e-300", "-0.5")]
    [InlineData("INCRBYFLOAT 1e20", "100000000000000000000")]
    [InlineData("ZADD 1e20 m; ZINCRBY -1e20 m; ZINCRBY 1 m; ZINCRBY 1 m", "2")]
    [InlineData("ZINCRBY 0.1 m; ZINCRBY 0.2 m", "0.30000000000000004")]
    [InlineData("ZADD inf m; ZINCRBY 1 m", "inf")]
    [InlineData("ZINCRBY 1e308 m; ZINCRBY 1e308 m; ZINCRBY -1e308 m", "inf")]
    public void The_result_is_that_of_Redis(string commands, string last) => Assert.Equal(last, New(0).Run(commands).Split("; ")[^1]);

    [Fact]
    public void Amounts_of_money_add_up_exactly_on_several_replicas()
    {
        var (random, replicas, sum) = (new Random(1), new[] { New(0), New(1) }, 19.99m);
        replicas[0].Run("SET 19.99");
        Sync(replicas[1], replicas[0]);

        for (var i = 0; i < 500; i++)
        {
            var amount = random.NextInt64(-100_000_000_000, 100_000_000_000) / 100m;
            replicas[i % 2].Run(string.Create(CultureInfo.InvariantCulture, $"INCRBYFLOAT {amount}"));
            sum += amount;
        }

        Sync(replicas[0], replicas[1]);
        Assert.Equal("0.01", replicas[0].Run(string.Create(CultureInfo.InvariantCulture, $"INCRBYFLOAT {0.01m - sum}")));
    }

    [Fact]
    public void A_score_is_rounded_after_each_increment_as_in_Redis()
    {
        var random = new Random(2);
        for (var round = 0; round < 100; round++)
        {
            var (replicas, score) = (new[] { New(0), New(1), New(2) }, Next());
            replicas[0].Run($"ZADD {RedisText.Format(score)} m");
            for (var (i, last) = (0, replicas[0]); i < 12; i++)
            {
                var (replica, by) = (replicas[random.Next(3)], random.Next(6) == 0 ? -score : Next());
                if (replica != last) Sync(replica, last);
                last = replica;

                Assert.Equal(RedisText.Format(score += by), replica.Run($"ZINCRBY {RedisText.Format(by)} m"));
            }
        }

        double Next() => random.Next(-99_999, 99_999) * Math.Pow(10, random.Next(-4, 7));
    }

    [Fact]
    public void A_share_that_was_added_up_in_binary_shows_no_rounding_error()
    {
        var replica = New(0);
        var share = new Operation.UpdateSortedSet([new ScoredMember(default, 0.1 + 0.2)], []) { IsIncrement = true };
        var update = new Operation.UpdateMap([new FieldUpdate(FieldName.Of(DataType.SortedSet, "fraction"), share)], []);
        var now = DateTimeOffset.FromUnixTimeMilliseconds(1_700_000_000_000);
        replica.Stage(DataType.Map, RedisKey.Key, update, new WriteContext(now, TimeToLive: new TimeToLive(TimeToLive.Never)));
        replica.CommitAll();

        Assert.Equal("0.3; 0", replica.Run("GET; INCRBYFLOAT -0.3"));
    }
}
