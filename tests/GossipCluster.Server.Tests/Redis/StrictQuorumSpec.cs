using System.Net.Http.Json;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Node.Tests.Redis;

public sealed class StrictQuorumSpec : ClusterTest
{
    private const string Refused = "-ERR Nothing was changed: this request returns what it removes";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    [Fact]
    public async Task With_all_primaries_no_request_returns_what_it_removes()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, new ClusterPlan { Processes = ["n3"], Redis = true, Extra = ["--partitions", "4"] });
        using var client = await RedisClient.ConnectAsync(cluster[0].RedisPort);
        await Eventually.EqualAsync(":0; :0", _ => client.RunAsync("DELIFEQ k x; DELIFEQ jobs x"), Patience, Cancel);
        Assert.Equal("+OK; :1", await client.RunAsync("SET k 7; RPUSH jobs a"));
        using var http = new HttpClient { BaseAddress = cluster[0].Url };
        (await http.PutAsJsonAsync("/types/redis/props", new { props = new { pw = "all" } }, Cancel)).EnsureSuccessStatusCode();

        string[] takers =
        [
            "LPOP jobs", "BLPOP jobs 1", "LMPOP 1 jobs LEFT", "GETDEL k", "MULTI; GET k; DEL k; EXEC",
            "EVAL return{redis.call('LPOP',KEYS[1])} 1 jobs",
            "EVAL return{redis.call('GET',KEYS[1]),redis.call('DEL',KEYS[1])} 1 k",
            "EVAL return{redis.call('GET',KEYS[1])+0,redis.call('DEL',KEYS[1])} 1 k",
        ];
        foreach (var taker in takers) Assert.Contains(Refused, await client.RunAsync(taker), StringComparison.Ordinal);

        Assert.Matches($"^:8; {Refused}.*; :9$", await client.RunAsync("INCR k; GETSET k 0; INCR k"));
        Assert.Equal("a; :1", await client.RunAsync("LINDEX jobs 0; LREM jobs 1 a"));
        Assert.Equal(":1", await client.RunAsync("EVAL return(redis.call('GET',KEYS[1])=='9')and(redis.call('DEL',KEYS[1])) 1 k"));
        Assert.Equal("+OK; 1; +OK; 2; :1", await client.RunAsync("SET k 1; GET k; SET k 2; GET k; DEL k"));

        // Once the node knows that a primary is away, it refuses before it writes, and says so.
        await cluster[2].KillAsync();
        await Eventually.EqualAsync("-TRYAGAIN", async _ => (await client.RunAsync("SET probe v")).Split(' ')[0], Patience, Cancel);
        Assert.Matches("^-TRYAGAIN .*; :0$", $"{await client.RunAsync("SET refused v")}; {await client.RunAsync("EXISTS refused")}");
    }

    [Fact]
    public async Task A_value_that_a_pipeline_has_not_delivered_stays_when_a_primary_falls_silent()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, new ClusterPlan { Processes = ["n3"], Redis = true, Extra = ["--partitions", "4"] });
        using var client = await RedisClient.ConnectAsync(cluster[0].RedisPort);
        await Eventually.EqualAsync("+OK; :0", _ => client.RunAsync("SET k 7; DELIFEQ k x"), Patience, Cancel);
        using var http = new HttpClient { BaseAddress = cluster[0].Url };
        (await http.PutAsJsonAsync("/types/redis/props", new { props = new { pw = "all" } }, Cancel)).EnsureSuccessStatusCode();

        await cluster[2].PauseAsync();
        var replies = await client.RunAsync("GET k; DEL k");
        await cluster[2].ResumeAsync();

        Assert.StartsWith("-", replies, StringComparison.Ordinal);
        await Eventually.EqualAsync("7", _ => client.RunAsync("GET k"), TimeSpan.FromMinutes(1), Cancel);
    }
}
