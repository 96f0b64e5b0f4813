using System.Globalization;
using System.Net.Http.Json;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Node.Tests.Redis;

public sealed class DecidingCommandsSpec : ClusterTest
{
    private const int Rounds = 15;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    [Fact]
    public async Task Clients_of_three_nodes_agree_and_a_minority_refuses_only_decisions()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, new ClusterPlan
        {
            Redis = true,
            LinkFaults = true,
            Extra = ["--partitions", "4"],
            Environment = new Dictionary<string, string>(StringComparer.Ordinal) { ["GOSSIPCLUSTER__HTTP_SERVER__TIMEOUT_DEFAULT"] = "9s" },
        });
        using var a = await RedisClient.ConnectAsync(cluster[0].RedisPort);
        using var b = await RedisClient.ConnectAsync(cluster[1].RedisPort);
        using var c = await RedisClient.ConnectAsync(cluster[2].RedisPort);
        RedisClient[] clients = [a, b, c];
        foreach (var client in clients)
            await Eventually.EqualAsync(":0; :0", _ => client.RunAsync("DELIFEQ n x; DELIFEQ jobs x"), Patience, Cancel);
        using var http = new HttpClient { BaseAddress = cluster[0].Url };
        (await http.PutAsJsonAsync("/types/redis/buckets/1/props", new { props = new { decide = "all" } }, Cancel))
            .EnsureSuccessStatusCode();

        Assert.Single(await Task.WhenAll(clients.Select(client => client.RunAsync("SET n 0 NX"))), "+OK");
        await Task.WhenAll(clients.Select(CountAsync));
        Assert.Equal($"{3 * Rounds}", await a.RunAsync("GET n"));
        await AssertEachJobHasOneWorkerAsync(a, b, c);

        await cluster.Links.PartitionAsync([cluster[0]], [cluster[1], cluster[2]]);
        await Eventually.EqualAsync(":0", _ => b.RunAsync("SETNX n 1"), Patience, Cancel);
        await Eventually.EqualAsync("-TRYAGAIN", _ => CodesAsync(a, "SETNX n 1"), Patience, Cancel);

        var pipeline = string.Join("; ", Enumerable.Repeat("SETNX k 7; INCR k", 400));
        Assert.Equal(string.Join(' ', Enumerable.Range(1, 400).Select(i => $"-UNAVAILABLE :{i}")), await CodesAsync(a, pipeline));
        Assert.Equal("-UNAVAILABLE +OK +QUEUED -EXECABORT 400", await CodesAsync(a, "WATCH k; MULTI; INCR k; EXEC; GETDEL k"));

        // A pool gives the connection to other code without UNWATCH.
        Assert.Equal("-TRYAGAIN", await CodesAsync(a, "WATCH k"));
        Assert.Equal("+OK +QUEUED *[:1]", await CodesAsync(a, "MULTI; INCR unrelated; EXEC"));
        Assert.Equal("-TRYAGAIN", await CodesAsync(a, "WATCH k"));
        Assert.Equal("+OK +QUEUED -EXECABORT", await CodesAsync(a, "MULTI; INCR k; EXEC"));
        Assert.Matches(@"\*\[-UNAVAILABLE .* :1\]; \*\[jobs x\]$", await a.RunAsync("MULTI; SETNX k 1; RPUSH jobs x; EXEC; BLPOP jobs 0"));
        Assert.Equal("+OK -TRYAGAIN", await CodesAsync(a, "SELECT 1; INCR k"));
        Assert.Equal(
            string.Join(' ', Enumerable.Range(1, 100).Select(i => $"+OK -UNAVAILABLE +OK :{i}")),
            await CodesAsync(a, string.Join("; ", Enumerable.Repeat("SELECT 1; INCR k; SELECT 0; INCR j", 100))));
    }

    private static async Task CountAsync(RedisClient client)
    {
        for (var done = 0; done < Rounds;)
        {
            var seen = int.Parse((await client.RunAsync("WATCH n; GET n")).Split("; ")[1], CultureInfo.InvariantCulture);
            if (await client.RunAsync($"MULTI; SET n {seen + 1}; EXEC") == "+OK; +QUEUED; *[+OK]") done++;
        }
    }

    private static async Task AssertEachJobHasOneWorkerAsync(RedisClient producer, params RedisClient[] workers)
    {
        var pops = string.Join("; ", Enumerable.Repeat("BLPOP other jobs 0", Rounds));
        var taken = Task.WhenAll(workers.Select(worker => worker.RunAsync(pops)));
        for (var job = 0; job < workers.Length * Rounds; job++) await producer.RunAsync($"RPUSH jobs {job:D2}");
        Assert.Equal(
            Enumerable.Range(0, workers.Length * Rounds).Select(job => $"*[jobs {job:D2}]"),
            (await taken).SelectMany(replies => replies.Split("; ")).Order(StringComparer.Ordinal));
    }

    private static async Task<string> CodesAsync(RedisClient client, string commands) =>
        string.Join(' ', (await client.RunAsync(commands)).Split("; ").Select(reply => reply.Split(' ')[0]));
}
