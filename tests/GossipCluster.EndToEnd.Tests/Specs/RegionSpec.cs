using System.Net;
using System.Net.Http.Json;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Specs;

public sealed class RegionSpec : ClusterTest
{
    private const int Keys = 50;
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);
    private static readonly HttpClient Http = new();

    private string _firstRegion = string.Empty;
    private int _visits;

    [Fact]
    public async Task A_cluster_gets_a_second_region_serves_through_a_cut_and_survives_the_loss_of_the_first()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(2, new ClusterPlan
        {
            Processes = ["n1", "n2", "n3", "n4"],
            LinkFaults = true,
            Redis = true,
            Extra = ["--partitions", "8"],
            EnvironmentOf = name => new Dictionary<string, string>(StringComparer.Ordinal)
            {
                ["GOSSIPCLUSTER__REGION"] = name is "n3" or "n4" ? "us" : _firstRegion,
            },
        });
        ClusterNode[] eu = [.. cluster];
        await VisitAsync(eu[0]);

        await NameFirstRegionAsync(cluster);
        ClusterNode[] us = [cluster.Add(), cluster.Add()];
        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        await Operator.WaitSettledAsync(cluster, 4, Patience, Cancel);
        await ExpectVisitsAsync(us[0]);

        await PublishAndExpireAsync(eu[0], us[1]);
        await ServeDuringCutAsync(cluster, eu, us);
        await WaitForAllRegionsAsync(eu[0]);

        foreach (var node in eu) await node.KillAsync();
        await VisitAsync(us[1]);
        var left = await GossipCli.RunAsync(us[0], ["cluster", "leave", "--region", "eu", "--wait"], Cancel);
        Assert.True(left.ExitCode == 0, left.Error);
        await Operator.WaitSettledAsync(us, 2, Patience, Cancel);
        using var redis = await RedisClient.ConnectAsync(us[0].RedisPort);
        Assert.Contains("kept", await redis.RunAsync("GET everywhere"), StringComparison.Ordinal);

        var rebuilt = cluster.Add();
        await rebuilt.WaitReadyAsync(Patience, Cancel);
        await Operator.WaitSettledAsync([.. us, rebuilt], 3, Patience, Cancel);
        foreach (var node in us) await node.KillAsync();
        await ExpectVisitsAsync(rebuilt);
    }

    private async Task NameFirstRegionAsync(ProcessCluster cluster)
    {
        _firstRegion = "eu";
        await cluster[0].StopAsync();
        await cluster[0].RestartAsync();
        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        await Eventually.EqualAsync("eu eu", cancel => Operator.RegionsAsync(cluster[1], cancel), Patience, Cancel);
    }

    private async Task ServeDuringCutAsync(ProcessCluster cluster, ClusterNode[] eu, ClusterNode[] us)
    {
        await using var feed = new Feed(us[1].Client, new DataKey("counters", "b", null), new WatchOptions(), Cancel);
        await feed.ReadyAsync(Patience);
        await cluster.Links.PartitionAsync(eu, us);
        var retried = new WriteOptions { IdempotencyKey = Guid.CreateVersion7() };
        foreach (var node in cluster) await node.Client.Counters.IncrementAsync("retries", "k", 1, retried, Cancel);
        await VisitAsync(eu[0]);
        await VisitAsync(us[0]);
        Assert.Equal(_visits - 1, (await us[1].Client.Counters.ReadAsync("b", "k0", cancel: Cancel)).Value);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, await AddAsync(eu[0], "?regions=all"));
        Assert.Equal(Keys, await us[1].Client.KeysAsync("counters", "b", Cancel).CountAsync(Cancel));
        await ExpectVisitsAsync(feed, _visits - 1);

        await cluster.Links.HealAllAsync();
        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        foreach (var node in cluster) await ExpectVisitsAsync(node);
        await ExpectVisitsAsync(feed, _visits);
        Assert.Empty(feed.Backwards);
        await Healing.WaitConvergedAsync(cluster, Patience, Cancel);
        foreach (var node in cluster) Assert.Equal(1, (await node.Client.Counters.ReadAsync("retries", "k", cancel: Cancel)).Value);
    }

    private static async Task PublishAndExpireAsync(ClusterNode from, ClusterNode to)
    {
        using var here = await RedisClient.ConnectAsync(from.RedisPort);
        using var there = await RedisClient.ConnectAsync(to.RedisPort);
        Assert.Equal("+OK", await here.RunAsync("SET session open EX 3600"));
        await Eventually.EqualAsync("open", _ => there.RunAsync("GET session"), Patience, Cancel);
        Assert.Equal(":1", await there.RunAsync("PEXPIRE session 200"));
        await Eventually.EqualAsync("$-1", _ => here.RunAsync("GET session"), Patience, Cancel);

        // A subscription needs a moment to reach the other nodes.
        await there.RunAsync("SUBSCRIBE news");
        var message = there.ReadAsync();
        await Eventually.TrueAsync(async _ => message.IsCompleted ? null : await here.RunAsync("PUBLISH news hello"), Patience, Cancel);
        Assert.Equal("*[message news hello]", await message);
    }

    private static Task ExpectVisitsAsync(Feed feed, int visits) =>
        feed.UntilAsync(values => values.Values.Count(value => value == $"{visits}") == Keys, Patience);

    private static async Task WaitForAllRegionsAsync(ClusterNode node)
    {
        Assert.Equal(HttpStatusCode.BadRequest, await AddAsync(node, "?regions=us"));
        await Eventually.EqualAsync(HttpStatusCode.NoContent, _ => AddAsync(node, "?regions=all"), Patience, Cancel);
        using var changed =
            await Http.PutAsJsonAsync(new Uri(node.Url, "/types/redis/props"), new { props = new { regions = "all" } }, Cancel);
        changed.EnsureSuccessStatusCode();
        using var redis = await RedisClient.ConnectAsync(node.RedisPort);
        await Eventually.TrueAsync(
            async _ => await redis.RunAsync("SET everywhere kept") is var reply && reply.Contains("OK", StringComparison.Ordinal) ? null
                : reply,
            Patience, Cancel);
    }

    private static async Task<HttpStatusCode> AddAsync(ClusterNode node, string query)
    {
        using var answer =
            await Http.PostAsJsonAsync(new Uri(node.Url, "/types/sets/buckets/b/datatypes/s" + query), new { add = "x" }, Cancel);
        return answer.StatusCode;
    }

    private async Task VisitAsync(ClusterNode node)
    {
        _visits++;
        for (var key = 0; key < Keys; key++) await node.Client.Counters.IncrementAsync("b", $"k{key}", cancel: Cancel);
    }

    private async Task ExpectVisitsAsync(ClusterNode node)
    {
        for (var key = 0; key < Keys; key++)
        {
            var name = $"k{key}";
            await Eventually.EqualAsync<Int128>(
                _visits, async cancel => (await node.Client.Counters.ReadAsync("b", name, cancel: cancel)).Value, Patience, Cancel);
        }
    }
}
