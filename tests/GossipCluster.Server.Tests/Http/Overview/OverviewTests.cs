using System.Text.Json;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Http.Overview;
using GossipCluster.Node.Tests.Http.Cluster;

namespace GossipCluster.Node.Tests.Http.Overview;

[Collection(RealClusterTests.Name)]
public sealed class OverviewTests(RealCluster cluster)
{
    [Theory]
    [InlineData("%2E%2E")]
    [InlineData("a%2Fb%2B%252F%3F")]
    public async Task Each_primary_shows_its_copy(string key)
    {
        await cluster.TargetAsync("POST", $"/types/counters/buckets/copies/datatypes/{key}", "7");

        await Eventually.EqualAsync("7 7 7", async _ =>
        {
            var (_, body) = await cluster.TargetAsync("GET", $"/types/counters/buckets/copies/keys/{key}/replicas");
            return string.Join(' ', JsonElement.Parse(body).GetProperty("replicas").EnumerateArray().Select(copy => copy.TryGetProperty("value", out var value) ? value : copy));
        }, TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken);
    }

    [Theory]
    [InlineData("prefix=an", 3)]
    [InlineData("prefix=an&limit=2", 2)]
    [InlineData("prefix=x", 0)]
    public async Task A_list_has_a_prefix_and_a_limit(string query, int count)
    {
        foreach (var key in new[] { "an", "ann", "anna", "dan" }) await cluster.PostAsync($"/types/counters/buckets/prefixes/datatypes/{key}?w=all", "1");

        var reply = await cluster.GetAsync($"/types/counters/buckets/prefixes/keys?keys=true&{query}");

        Assert.Equal(count, JsonElement.Parse(reply.Body).GetProperty("keys").GetArrayLength());
    }

    [Theory]
    [InlineData("", "Cart:1 cart:22 cart:3 user:1")]
    [InlineData("CART", "Cart:1 cart:22 cart:3")]
    [InlineData("*:1", "Cart:1 user:1")]
    [InlineData("x", "")]
    public async Task A_search_finds_each_matching_key_once(string match, string expected)
    {
        foreach (var key in new[] { "Cart:1", "cart:22", "cart:3", "user:1" })
            await cluster.PostAsync($"/types/counters/buckets/searched/datatypes/{key}?w=all", "1");

        var found = new List<string?>();
        for (var after = "0"; after is not null;)
        {
            var reply = await cluster.GetAsync($"/search?type=counters&bucket=searched&limit=2&match={match}&after={after}");
            var page = JsonElement.Parse(reply.Body);
            found.AddRange(page.GetProperty("names").EnumerateArray().Select(name => name.GetString()));
            after = page.TryGetProperty("next", out var next) ? next.GetString() : null;
        }

        Assert.Equal(expected, string.Join(' ', found.Order(StringComparer.Ordinal)));
    }

    [Fact]
    public async Task Each_node_reports_its_uptime_keys_memory_and_disk()
    {
        await cluster.PostAsync("/types/counters/buckets/figures/datatypes/k?w=all", "1");

        await Eventually.TrueAsync(async _ =>
        {
            var overview = JsonElement.Parse((await cluster.GetAsync("/cluster/overview")).Body);
            var nodes = overview.GetProperty("nodes").Deserialize<NodeOverview[]>(Answer.Options)!;
            return nodes.Count(HasFigures) == 3 ? null : string.Join('\n', nodes.AsEnumerable());
        }, TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken);

        static bool HasFigures(NodeOverview node) =>
            node.Report is { UptimeSeconds: > 0, Keys: > 0, Memory: { UsedBytes: > 1 << 20 } memory, Disk: { UsedBytes: > 0 } disk }
            && memory.UsedBytes < memory.LimitBytes && disk.UsedBytes < disk.LimitBytes;
    }

    [Theory]
    [InlineData("/cluster/overview?history=3600", 200)]
    [InlineData("/cluster/overview?history=3601", 400)]
    [InlineData("/cluster/report?history=x", 400)]
    [InlineData("/types/sets/buckets?buckets=true&limit=0", 400)]
    [InlineData("/search", 400)]
    [InlineData("/search?type=none", 404)]
    [InlineData("/search?type=sets&bucket=", 400)]
    [InlineData("/search?type=sets&limit=1001", 400)]
    [InlineData("/search?type=sets&after=99999", 400)]
    [InlineData("/search?type=sets&after=-1", 400)]
    [InlineData("/dashboard/nothing.js", 404)]
    [InlineData("/dev", 404)]
    public async Task Requests_are_checked(string path, int status) => Assert.Equal(status, (await cluster.GetAsync(path)).Status);

    [Fact]
    public async Task The_page_may_load_only_its_own_files() =>
        Assert.StartsWith("default-src 'none'; script-src 'self'; style-src 'self';", (await cluster.GetAsync("/dashboard")).Header("Content-Security-Policy"), StringComparison.Ordinal);
}
