using System.Net;
using System.Text;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Specs;

/// <summary>Nodes of an earlier version beside newer ones, as in a rolling upgrade.</summary>
public sealed class UpgradeSpec : MultiNodeSpec
{
    private const int Counters = 300;

    [Fact(DisplayName = "An older node among newer ones receives only what it can read, misses nothing, and delays features that need all nodes until it is upgraded")]
    public async Task An_upgrade_node_by_node()
    {
        TakesLong();
        var older = "joined-deltas,change-feed,type-priorities,retired-types,retry-windows,expiry,limits,direct-links,joined-acks,redis"
            + ",eviction,reused-ids,expiry-in-all-types,sold-out,joined-copies,regions,decisions,exact-counts,broadcasts,origins"
            + ",timed-covers,replacing,summaries,successions,removals,inventories,probes,shared-barriers,atomic-buckets"
            + ",memory-reports,large-keys";
        var cluster = await StartCompleteAsync(3, new ClusterPlan
        {
            Redis = true,
            EnvironmentOf = name => name == "n3" && older.Length > 0
                ? new Dictionary<string, string>(StringComparer.Ordinal) { ["GOSSIPCLUSTER_TESTING"] = "1", ["GOSSIPCLUSTER__TESTING__WITHOUT"] = older }
                : [],
        });
        var all = older.Split(',').Length;
        Assert.Equal([all, all, 0], await CapabilitiesAsync(cluster[0]));
        await Healing.WaitDirectAsync(cluster[0], 1, Cancel);

        // A newer node would receive the missed writes as joined deltas. The older node receives them in the older format and forwards them.
        await Healing.IncrementAsync(cluster[0], Counters, 2, Cancel);
        await cluster[2].KillAsync();
        await Healing.IncrementAsync(cluster[0], Counters, 5, Cancel);
        await cluster[2].RestartAsync();
        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        await Healing.WaitConvergedAsync(cluster, Patience, Cancel);
        await cluster[1].KillAsync();
        await Healing.IncrementAsync(cluster[2], Counters, 3, Cancel);
        await cluster[1].RestartAsync();
        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        await Healing.WaitConvergedAsync(cluster, Patience, Cancel);
        foreach (var node in cluster) await Healing.AssertCountersAsync(node, Counters, 10, Cancel);

        var (status, sentence) = await PutTypeAsync(cluster[0]);
        Assert.Equal(HttpStatusCode.Conflict, status);
        Assert.Contains("do not support 'type-priorities', or have not reported it yet: n3", sentence, StringComparison.Ordinal);
        using var redis = await RedisClient.ConnectAsync(cluster[0].RedisPort);
        Assert.Contains("do not support 'redis'", await redis.RunAsync("SET k v"), StringComparison.Ordinal);
        var (store, expires) = (cluster[0].Client, new WriteOptions { TimeToLive = TimeSpan.FromHours(1) });
        var refused = await Assert.ThrowsAsync<GossipClusterException>(() => store.Sets.AddAsync("carts", "ann", "tea", expires, Cancel));
        Assert.Equal((HttpStatusCode.Conflict, "older-nodes"), (refused.Status, refused.Title));
        refused = await Assert.ThrowsAsync<GossipClusterException>(() => store.Lists.AppendAsync("log", "ann", "paid", cancel: Cancel));
        Assert.Contains("do not support 'redis'", refused.Sentence, StringComparison.Ordinal);

        await cluster[2].StopAsync();
        older = string.Empty;
        await cluster[2].RestartAsync();
        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        await Eventually.TrueAsync(async _ => (await PutTypeAsync(cluster[0])) is (HttpStatusCode.Created, _) ? null : "n1 does not know that n3 is upgraded", Patience, Cancel);
        Assert.Equal([all, all, all], await CapabilitiesAsync(cluster[0]));
        await Eventually.EqualAsync("+OK", _ => redis.RunAsync("SET k v"), Patience, Cancel);
        await store.Sets.AddAsync("carts", "ann", "tea", expires, Cancel);
        await store.Lists.AppendAsync("log", "ann", "paid", cancel: Cancel);
        await Healing.WaitDirectAsync(cluster[0], 2, Cancel);
    }

    private static async Task<int[]> CapabilitiesAsync(ClusterNode asked) =>
        [.. (await Healing.GetAsync(asked, "/cluster/members", Cancel)).GetProperty("members").EnumerateArray().Select(member => member.GetProperty("capabilities").GetArrayLength())];

    private static async Task<(HttpStatusCode Status, string Sentence)> PutTypeAsync(ClusterNode asked)
    {
        using var http = new HttpClient();
        using var body = new StringContent("""{"props":{"datatype":"set","priority":5}}""", Encoding.UTF8, "application/json");
        using var answer = await http.PutAsync(new Uri(asked.Url, "/types/urgent"), body, Cancel);
        return (answer.StatusCode, await answer.Content.ReadAsStringAsync(Cancel));
    }
}
