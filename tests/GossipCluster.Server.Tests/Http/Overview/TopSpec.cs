using System.Text.Json;
using System.Text.RegularExpressions;
using GossipCluster.Client;
using GossipCluster.Commands;
using GossipCluster.Commands.Security;
using GossipCluster.Commands.Top;
using GossipCluster.MultiNode.TestKit;
using Microsoft.Data.Sqlite;

namespace GossipCluster.Node.Tests.Http.Overview;

/// <summary>Plants trouble in a cluster, and finds it as docs/operate/slow-requests.md says.</summary>
public sealed class TopSpec : ClusterTest
{
    private const string SlowScript = "for i = 1, 30000 do redis.call('INCR', KEYS[1]) end for i = 1, 2e7 do end";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private static readonly ClusterPlan Plan = new() { Redis = true, Extra = ["--partitions", "8"] };

    [Fact]
    public async Task A_hot_key_a_huge_key_a_slow_script_and_a_slow_disk_are_found_from_another_node()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, Plan with { Processes = ["n3"] });
        using var redis = await RedisClient.ConnectAsync(cluster[1].RedisPort);
        await Eventually.EqualAsync("+OK", _ => redis.RunAsync("SET banner 1"), Patience, Cancel);
        await redis.RunAsync(string.Join("; ", Enumerable.Range(0, 3000).Select(i => $"SET other:{i} 1")));

        for (var i = 0; i < 1000; i++) await redis.RunAsync($"GET other:{i}; GET banner");
        await ShowsAsync(cluster[0], "hot", @"key\n.* redis/0/banner\n");

        var members = JsonSerializer.Serialize(new { add_all = Enumerable.Range(0, 90_000).Select(i => $"{i}") });
        await cluster[1].Client.JsonAsync(HttpMethod.Post, "/types/sets/buckets/followers/datatypes/star", members, cancel: Cancel);
        await ShowsAsync(cluster[0], "big", @"key\n[\d.]+ MiB +\d +sets/followers/star\n");
        await ShowsAsync(cluster[0], "buckets", @"MiB +1 +sets/followers\n.* 3001 +redis/0\n");

        await FindSlowScriptAsync(cluster);
        await FindSlowDiskAsync(cluster);

        await cluster[2].KillAsync();
        var partial = await GossipCli.RunAsync(cluster[0], ["top"], Cancel);
        Assert.Equal(Commands.ExitCode.WithFailures, partial.ExitCode);
        Assert.Contains("n3 are missing", partial.Output, StringComparison.Ordinal);

        await cluster[2].RestartAsync();
        await Eventually.EqualAsync("star", async _ => (await TopAsync(cluster[2].Client, "local=true")).BigKeys.ElementAtOrDefault(0)?.Key,
            Patience, Cancel);
        await ShowsAsync(cluster[2], "buckets", @"MiB +1 +sets/followers\n");
    }

    [Fact]
    public async Task A_token_sees_only_the_names_that_it_may_read_and_names_stay_text()
    {
        TakesLong();
        var environment = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["GOSSIPCLUSTER__CLUSTER_SECRET"] = ClusterSecret.Create(),
            ["GOSSIPCLUSTER__SHARDS__SLOW_REQUEST_TIME"] = "0s",
        };
        var cluster = await StartCompleteAsync(2, Plan with { Environment = environment });
        using var shop = await ClientAsync(cluster[0], "read:redis/0");
        using var observer = await ClientAsync(cluster[0], "observe");
        using var admin = await RedisClient.ConnectAsync(cluster[1].RedisPort);
        await Eventually.EqualAsync("+OK; +OK", _ => admin.RunAsync($"AUTH {cluster[1].Token}; SET own\e[2J 1"), Patience, Cancel);
        await admin.RunAsync("CLIENT SETNAME secret; SELECT 1; SET secret 1; EVAL return'secret' 0; SELECT 16; SET secret 1");
        await cluster[1].Client.Counters.IncrementAsync("secret", "k", cancel: Cancel);

        using var reader = await RedisClient.ConnectAsync(cluster[0].RedisPort);
        await reader.RunAsync($"AUTH {shop.Options.Token}");
        await Eventually.EqualAsync(true, async _ => await HasFrequencyAsync(), Patience, Cancel);
        var denied = await reader.RunAsync("SELECT 1; OBJECT FREQ k; MEMORY USAGE k; SLOWLOG RESET; CONFIG SET slowlog-log-slower-than 1");
        Assert.All(denied.Split("; ")[1..], reply => Assert.StartsWith("-NOPERM", reply, StringComparison.Ordinal));
        Assert.Matches("^(?!.*secret).*SET own", await admin.RunAsync($"AUTH {shop.Options.Token}; SLOWLOG GET -1"));

        var ofShop = await WholeTopAsync(shop);
        var ofObserver = await WholeTopAsync(observer);
        Assert.DoesNotContain("secret", JsonSerializer.Serialize(new[] { ofShop, ofObserver }), StringComparison.Ordinal);
        Assert.Equal("own\e[2J", Assert.Single(ofShop.BigKeys).Key);
        Assert.All(ofShop.SlowRequests, entry => Assert.Equal("0", entry.Bucket));
        Assert.Null(ofShop.Requests);
        Assert.Contains(ofObserver.SlowRequests, entry => entry is { Command: "SET", Key: null, Client: null });
        Assert.Empty(ofObserver.Buckets);
        await ShowsAsync(cluster[0], "big", @"(?s)^(?=.*counters/secret/k)[^\e]*own\\u001b\[2J[^\e]*$");

        async Task<bool> HasFrequencyAsync()
        {
            await admin.RunAsync("CLIENT SETNAME shop; SELECT 0; GET own\e[2J");
            return await reader.RunAsync("OBJECT FREQ own\e[2J") is [':', not '0', ..];
        }
    }

    /// <summary>Two nodes forward the script, and its calls wait for each other.</summary>
    private static async Task FindSlowScriptAsync(ProcessCluster cluster)
    {
        await Eventually.TrueAsync(
            async cancel =>
            {
                await Task.WhenAll(cluster.Concat(cluster).Select(SendScriptAsync));
                var doctor = await GossipCli.RunAsync(cluster[0], ["doctor", "--quick", "--output", "json"], cancel);
                return doctor.Output.Contains("The key redis/0/total slows partition", StringComparison.Ordinal) ? null : doctor.Output;
            },
            Patience,
            Cancel);

        var row = @"run \d+ ms.* n\d via n\d +EVAL (?<sha1>\w{8}) +redis/0/total +127\.0\.0\.1:\d+ reports\n";
        await ShowsAsync(cluster[0], "slow", row + @"(.*\n)*Script \k<sha1>\w{32} begins: for i = 1");
    }

    private static async Task SendScriptAsync(ClusterNode node)
    {
        using var client = await RedisClient.ConnectAsync(node.RedisPort);
        await client.RunAsync("CLIENT SETNAME reports");
        await client.CallAsync("EVAL", SlowScript, "1", "total");
    }

    private static async Task FindSlowDiskAsync(ProcessCluster cluster)
    {
        await WriteBesideSlowDiskAsync(cluster[2], asked: cluster[2], cause: "disk");
        await ShowsAsync(cluster[0], "slow", @"ms +disk \d+ ms.* n3 +write +counters/pages/home +127\.0\.0\.1:\d+\n");
        Assert.Matches(@"Slow request: \w+ \S+/\S+ from .* took \d+ ms \(disk ", await cluster[2].LogAsync(Cancel));

        await WriteBesideSlowDiskAsync(cluster[2], asked: cluster[0], cause: "peers");

        // With the usual quorum, no request waits for that disk.
        await using var log = await OpenLogAsync(cluster[2]);
        await Eventually.EqualAsync(true, IsSlowestAfterDelayAsync, Patience, Cancel);

        async Task<bool> IsSlowestAfterDelayAsync(CancellationToken cancel)
        {
            await using var hang = await log.BeginTransactionAsync(cancel);
            await cluster[0].Client.Counters.IncrementAsync("pages", "home", cancel: cancel);
            await Task.Delay(TimeSpan.FromMilliseconds(400), cancel);
            return (await TopAsync(cluster[0].Client, "sizes=false")).Disks is [{ Node: "n3", WriteMs: >= 100 }, _, _];
        }
    }

    private static async Task<SqliteConnection> OpenLogAsync(ClusterNode node)
    {
        var log = new SqliteConnection($"Data Source={Path.Combine(node.DataFolder, "log.db")};Pooling=False");
        await log.OpenAsync(Cancel);
        return log;
    }

    /// <summary>A node cannot commit while another connection has a transaction on its log. The write needs all three copies.</summary>
    private static async Task WriteBesideSlowDiskAsync(ClusterNode slow, ClusterNode asked, string cause)
    {
        const string path = "/types/counters/buckets/pages/datatypes/home?pw=3";
        await using var log = await OpenLogAsync(slow);
        await Eventually.TrueAsync(
            async cancel =>
            {
                await using var hang = await log.BeginTransactionAsync(cancel);
                var write = asked.Client.JsonAsync(HttpMethod.Post, path, "1", cancel: cancel);
                await Task.Delay(TimeSpan.FromSeconds(1.5), cancel);
                await hang.RollbackAsync(cancel);
                await write;
                var entries = (await TopAsync(asked.Client, "local=true")).SlowRequests;
                var isFound = entries.Any(entry => entry is { Key: "home", Ms.Total: >= 1000 } && entry.Cause == cause);
                return isFound ? null : string.Join('\n', entries);
            },
            Patience,
            Cancel);
    }

    private static Task ShowsAsync(ClusterNode node, string view, string pattern) => Eventually.TrueAsync(
        async cancel =>
        {
            var output = (await GossipCli.RunAsync(node, ["top", view, "--limit", "50"], cancel)).Output;
            return Regex.IsMatch(output, pattern, RegexOptions.None, Patience) ? null : output;
        },
        TimeSpan.FromMinutes(1),
        Cancel);

    private static Task<TopReport> TopAsync(GossipClusterClient node, string query) =>
        node.GetAsync<TopReport>($"/cluster/top?{query}", Cancel);

    private static async Task<TopReport> WholeTopAsync(GossipClusterClient node)
    {
        var report = new TopReport();
        await Eventually.TrueAsync(
            async _ =>
            {
                report = await TopAsync(node, "limit=1000");
                return report is { Silent: [], Measuring: [] } ? null : "a node is missing";
            },
            Patience,
            Cancel);
        return report;
    }

    private static async Task<GossipClusterClient> ClientAsync(ClusterNode node, string permission)
    {
        var request = $$"""{"name":"test","permissions":["{{permission}}"]}""";
        var created = await node.Client.JsonAsync(HttpMethod.Post, "/cluster/tokens", request, cancel: Cancel);
        return new GossipClusterClient(node.Client.Options with { Token = created.TextOf("token") });
    }
}
