using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Redis;

public sealed class RedisSplitSpec : ClusterTest
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    [Fact]
    public async Task Both_sides_of_a_split_accept_commands_and_their_effects_merge()
    {
        TakesLong(inEveryFifth: true);
        var cluster = await StartCompleteAsync(3, new ClusterPlan
        {
            Redis = true,
            LinkFaults = true,
            Extra = ["--partitions", "8"],
        });
        using var one = await RedisClient.ConnectAsync(cluster[0].RedisPort);
        using var other = await RedisClient.ConnectAsync(cluster[1].RedisPort);
        await Eventually.EqualAsync("+OK", _ => one.RunAsync("SET visits 10"), Patience, Cancel);
        await one.RunAsync("SADD cart tea milk");
        await Eventually.EqualAsync("10; :2", _ => other.RunAsync("GET visits; SCARD cart"), Patience, Cancel);
        await Healing.WaitConvergedAsync(cluster, Patience, Cancel);

        await cluster.Links.PartitionAsync([cluster[0]], [cluster[1], cluster[2]]);
        Assert.Equal(":11; :2; :0", await one.RunAsync("INCR visits; SREM cart tea milk; WAIT 1 0"));
        Assert.Equal(":15; :1", await other.RunAsync("INCRBY visits 5; SADD cart tea salt"));
        await cluster.Links.HealAllAsync();

        foreach (var client in (RedisClient[])[one, other]) await Eventually.EqualAsync("16; *[salt tea]", _ => client.RunAsync("GET visits; SMEMBERS cart"), Patience, Cancel);
    }
}
