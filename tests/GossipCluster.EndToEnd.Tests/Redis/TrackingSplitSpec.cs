using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Redis;

public sealed class TrackingSplitSpec : ClusterTest
{
    private const string Everything = TrackingRedisClient.Everything;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    [Fact]
    public async Task A_cache_hears_of_writes_on_other_nodes_and_of_those_behind_a_split()
    {
        TakesLong(inEveryFifth: true);
        var cluster = await StartCompleteAsync(3, new ClusterPlan { Redis = true, LinkFaults = true, Extra = ["--partitions", "8"] });
        using var writer = await RedisClient.ConnectAsync(cluster[1].RedisPort);
        await WriteAsync(writer, "1");
        await Healing.WaitConvergedAsync(cluster, Patience, Cancel);
        using var plain = await TrackingRedisClient.ConnectAsync(cluster[0].RedisPort, "CLIENT TRACKING ON");
        using var atomic = await TrackingRedisClient.ConnectAsync(cluster[0].RedisPort, "SELECT 16; CLIENT TRACKING ON");
        TrackingRedisClient[] both = [plain, atomic];

        var redirect = await plain.RunAsync($"CLIENT TRACKING ON REDIRECT {(await writer.RunAsync("CLIENT ID"))[1..]}");
        Assert.Contains("does not exist on this node", redirect, StringComparison.Ordinal);

        foreach (var client in both) await CacheAsync(client, "1");
        await WriteAsync(writer, "2");
        foreach (var client in both) await client.WaitAsync(names => names.Overlaps(["k", Everything]));
        foreach (var client in both) await CacheAsync(client, "2");

        await Healing.WaitConvergedAsync(cluster, Patience, Cancel);
        await cluster.Links.PartitionAsync([cluster[0]], [cluster[1], cluster[2]]);
        foreach (var client in both) await client.TakeAsync(Everything);
        await WriteAsync(writer, "3");
        await CacheAsync(plain, "2");

        await cluster.Links.HealAllAsync();
        await plain.WaitAsync(names => names.Overlaps(["k", Everything]));
        foreach (var client in both) await CacheAsync(client, "3");
    }

    private static Task WriteAsync(RedisClient writer, string value) => Eventually.EqualAsync(
        "+OK; +OK; +OK; +OK", _ => writer.RunAsync($"SELECT 0; SET k {value}; SELECT 16; SET k {value}"), Patience, Cancel);

    /// <summary>Reads until the value comes without an invalidation.</summary>
    private static Task CacheAsync(TrackingRedisClient client, string value) =>
        Eventually.EqualAsync(value, async _ => await client.RunAsync("GET k") + await client.TakeAsync(), Patience, Cancel);
}
