using System.Net;
using System.Net.Http.Json;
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

        await ServeDuringCutAsync(cluster, eu, us);
        await WaitForAllRegionsAsync(eu[0]);

        foreach (var node in eu) await node.KillAsync();
        await VisitAsync(us[1]);
        foreach (var node in eu) await Operator.LeaveAsync(us[0], node.Name, Cancel);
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
        await Eventually.EqualAsync("eu eu", RegionsAsync, Patience, Cancel);

        async Task<string> RegionsAsync(CancellationToken cancel)
        {
            var ring = await Http.GetFromJsonAsync<RingAnswer>(new Uri(cluster[1].Url, "/cluster/ring"), cancel);
            return string.Join(' ', ring!.Members.Select(member => member.Region));
        }
    }

    private async Task ServeDuringCutAsync(ProcessCluster cluster, ClusterNode[] eu, ClusterNode[] us)
    {
        await cluster.Links.PartitionAsync(eu, us);
        await VisitAsync(eu[0]);
        await VisitAsync(us[0]);
        Assert.Equal(_visits - 1, (await us[1].Client.Counters.ReadAsync("b", "k0", cancel: Cancel)).Value);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, await AddAsync(eu[0], "?regions=all"));

        await cluster.Links.HealAllAsync();
        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        foreach (var node in cluster) await ExpectVisitsAsync(node);
    }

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

    private sealed record RingAnswer(Member[] Members);

    private sealed record Member(string? Region);
}
