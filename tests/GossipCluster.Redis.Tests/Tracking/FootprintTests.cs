using GossipCluster.Core.Slicing;
using GossipCluster.Redis;
using static GossipCluster.Core.Tests.TestReplicas;

namespace GossipCluster.Redis.Tests.Tracking;

public sealed class FootprintTests
{
    [Theory]
    [InlineData(100, "[x y]", 900)]
    [InlineData(2000, "[y]", 0)]
    public void A_reply_is_valid_until_a_part_of_its_key_expires(long at, string members, long lifeMs)
    {
        var (a, b) = (New(0), New(1));
        a.Run("SADD x");
        a.Run("PEXPIRE 1000");

        // By the fast clock of b, the first key has ended. So this write does not keep x alive.
        b.Run("SADD y", at: 1500);
        Sync(a, b);
        var read = RedisKey.Parse("SMEMBERS") with { OnlyReads = true, WantsFootprint = true };

        var result = a.RunReads(RedisKey.Key, read, RedisKey.ContextOf(at), Slicer.Unlimited).GetResult();

        var footprint = Assert.IsType<RedisReplies>(result.Result).Footprint!;
        Assert.Equal(members, RedisKey.Text(result));
        Assert.Equal(lifeMs, Assert.Single(footprint.Reads).LifeMs);
    }
}
