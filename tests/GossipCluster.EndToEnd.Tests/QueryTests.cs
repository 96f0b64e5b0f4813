using System.Text;
using System.Text.Json.Nodes;
using GossipCluster.EndToEnd.Tests.Releases;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests;

/// <summary>Queries on real processes, which have different numbers of shards.</summary>
public sealed class QueryTests : ClusterTest
{
    private const string Orders = "/types/documents/buckets/orders";
    private const string Indexes = """{"props":{"indexes":["/round","/views"]}}""";

    private static readonly HttpClient Http = new();
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(120);
    private static readonly string[] Keys = [.. Enumerable.Range(100, 120).Select(number => $"o{number}")];

    private static readonly ClusterPlan Plan = new()
    {
        LinkFaults = true,
        EnvironmentOf = name => new Dictionary<string, string> { ["GOSSIPCLUSTER__SHARDS__SHARD_COUNT"] = name[1..] },
    };

    [Fact]
    public async Task Queries_show_all_writes_while_an_index_is_added_and_nodes_die_split_and_join()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, Plan with { Processes = ["n3"] });
        await PatchAsync(cluster[0], Keys, round: 0);

        await AddIndexesUnderLoadAsync(cluster);
        await AssertRoundAsync(0, Keys, cluster);

        await cluster[2].KillAsync();
        await PatchAsync(cluster[0], Keys, round: 1);
        await AssertRoundAsync(1, Keys, cluster[0], cluster[1]);
        await cluster[2].RestartAsync();
        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        await AssertRoundAsync(0, [], cluster[2]);
        await AssertRoundAsync(1, Keys, cluster);

        await SplitAsync(cluster);

        var joining = cluster.Add();
        var joined = cluster.WaitRingCompleteAsync(Patience, Cancel);
        while (!joined.IsCompleted) await AssertRoundAsync(2, Keys, cluster[0]);
        await joined;
        await AssertRoundAsync(2, Keys, joining, cluster[1]);
    }

    [Fact]
    public async Task A_restore_brings_the_indexes_back()
    {
        TakesLong();
        var node = (await StartCompleteAsync(1))[0];
        var folder = node.DataFolder + "-backups";
        await SendAsync(node, HttpMethod.Put, "/types/documents/props", Indexes);
        await SendAsync(node, HttpMethod.Put, $"{Orders}/props", """{"props":{"w":1}}""");
        await PatchAsync(node, Keys, round: 0);
        Assert.Equal(0, (await GossipCli.RunAsync(node, ["backup", "create", folder], Cancel)).ExitCode);
        await node.StopAsync();
        await node.RestartAsync(emptyDisk: true);
        await node.WaitReadyAsync(Patience, Cancel);

        var restore = await GossipCli.RunAsync(node, ["backup", "restore", folder], Cancel);

        Assert.True(restore.ExitCode == 0, restore.Error);
        await AssertRoundAsync(0, Keys, node);
    }

    /// <summary>Each node increments each document three times. No query may miss a document whose sum is changing.</summary>
    private static async Task AddIndexesUnderLoadAsync(ProcessCluster cluster)
    {
        await IncrementAsync(cluster[0], Keys);
        var load = Task.WhenAll(cluster.Select(node => IncrementAsync(node, [.. Keys, .. Keys, .. Keys])));
        await SendAsync(cluster[1], HttpMethod.Put, "/types/documents/props", Indexes);
        while (!load.IsCompleted) Assert.Equal(Keys, (await QueryAsync(cluster[1], "index=/views&from=1&limit=1000")).Order());

        await load;
        Assert.Equal(Keys, await QueryAsync(cluster[1], "index=/views&eq=10"));
        foreach (var node in cluster) await Eventually.EqualAsync(true, _ => HasIndexesAsync(node), Patience, Cancel);
    }

    private static async Task SplitAsync(ProcessCluster cluster)
    {
        await cluster.Links.PartitionAsync([cluster[0]], [cluster[1], cluster[2]]);
        await Eventually.EqualAsync(
            1, async cancel => (await cluster[0].Client.MembersAsync(cancel)).Count(member => member.Reachable), Patience, Cancel);
        await PatchAsync(cluster[0], Keys[..60], round: 2);
        await PatchAsync(cluster[1], Keys[60..], round: 2);
        await Task.WhenAll(IncrementAsync(cluster[0], Keys), IncrementAsync(cluster[1], Keys));
        await AssertRoundAsync(2, Keys[..60], cluster[0]);
        await AssertRoundAsync(2, Keys[60..], cluster[1], cluster[2]);

        await cluster.Links.HealAllAsync();
        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        Assert.Equal(Keys, await QueryAsync(cluster[2], "index=/views&eq=12&r=all"));

        // The writes of the single node had only one copy.
        await PatchAsync(cluster[0], Keys[..60], round: 2);
    }

    private static async Task<bool> HasIndexesAsync(ClusterNode node) =>
        (await SendAsync(node, HttpMethod.Get, "/types/documents/props")).Contains("/views", StringComparison.Ordinal);

    private static async Task AssertRoundAsync(int round, string[] keys, params IEnumerable<ClusterNode> nodes)
    {
        foreach (var node in nodes) Assert.Equal(keys, await QueryAsync(node, $"index=/round&eq={round}&limit=50"));
    }

    private static Task PatchAsync(ClusterNode node, string[] keys, int round) => Task.WhenAll(
        keys.Select(key => SendAsync(node, HttpMethod.Patch, $"{Orders}/documents/{key}?timeout=0", $$"""{"round":{{round}}}""")));

    private static async Task IncrementAsync(ClusterNode node, string[] keys)
    {
        foreach (var key in keys)
            await SendAsync(node, HttpMethod.Post, $"{Orders}/datatypes/{key}?timeout=0", """{"increment":{"/views":1}}""");
    }

    private static async Task<List<string>> QueryAsync(ClusterNode node, string query)
    {
        List<string> keys = [];
        for (var next = ""; next is not null;)
        {
            var page = JsonNode.Parse(await SendAsync(node, HttpMethod.Get, $"{Orders}/query?{query}&timeout=0&after={next}"))!;
            keys.AddRange(page["results"]!.AsArray().Select(result => (string)result!["key"]!));
            next = (string?)page["next"];
        }

        return keys;
    }

    private static async Task<string> SendAsync(ClusterNode node, HttpMethod method, string path, string? json = null)
    {
        using var request = new HttpRequestMessage(method, new Uri(node.Url, path));
        if (json is not null) request.Content = new StringContent(json, Encoding.UTF8, "application/json");
        using var answer = await Http.SendAsync(request, Cancel);
        var body = await answer.Content.ReadAsStringAsync(Cancel);
        Assert.True(answer.IsSuccessStatusCode, $"{method} {path} at {node.Name}: {body}");
        return body;
    }
}
