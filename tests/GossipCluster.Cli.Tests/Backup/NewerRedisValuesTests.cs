using System.Net;
using System.Text.Json;
using GossipCluster.Cli.Backup;
using GossipCluster.Cli.Tests.Transfer;
using GossipCluster.Cli.Writing;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Cli.Tests.Backup;

public sealed class NewerRedisValuesTests : ClusterTest
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private string[] _address = [];

    [Fact]
    public async Task A_cluster_with_an_older_node_takes_other_keys_but_no_bitmaps_or_groups()
    {
        TakesLong();
        using var scratch = new Scratch();
        var folder = scratch.PathOf("backups");
        var plan = new ClusterPlan { Redis = true, Extra = ["--partitions", "8"] };
        var node = (await StartCompleteAsync(1, plan))[0];
        Assert.Equal("+OK; :0", await RedisAsync(node, "SET text a; SETBIT bits 9 1"));
        Assert.Equal("+OK; +OK", await RedisAsync(node, "SELECT 16; XGROUP CREATE jobs g 0 MKSTREAM"));
        await AssertDoneAsync(node, "create", folder);

        await node.StopAsync();
        await node.RestartAsync(emptyDisk: true);
        await node.WaitReadyAsync(Patience, Cancel);
        using var older = new HttpRelay(node, async (_, forward) =>
            (await forward()).Replace("\"consumer-groups\",\"bitmaps\",", string.Empty, StringComparison.Ordinal));
        _address = ["--node", older.Url.AbsoluteUri];

        await AssertRefusedAsync(node, ".*", "restore", folder);
        Assert.Equal(":0; +OK; :0", await RedisAsync(node, "EXISTS text bits; SELECT 16; EXISTS jobs"));
        await AssertRefusedAsync(node, "redis/0/bits has a bitmap", "restore-keys", folder, "redis", "0", "--all", "--yes");
        await AssertRefusedAsync(node, "redis-atomic/16/jobs has consumer groups", "show", folder, "redis-atomic", "16", "jobs", "--put");
        await AssertDoneAsync(node, "restore-keys", folder, "redis", "0", "text", "--yes");
        Assert.Equal("a; :0; +OK; :0", await RedisAsync(node, "GET text; EXISTS bits; SELECT 16; EXISTS jobs"));
    }

    [Fact]
    public async Task An_upgraded_member_is_recognised_in_the_list_of_an_older_node()
    {
        const string Members = """{"members":[{"name":"old","capabilities":["redis"]},{"name":"new","capabilities":["#40","#41"]}]}""";

        var refused = await Assert.ThrowsAsync<CommandException>(() => CheckAsync(HttpStatusCode.OK, Members, "bits_map"));

        Assert.Contains("cannot read: old.", refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("bits_map", 1)]
    [InlineData("value_map", 0)]
    public async Task A_token_that_cannot_list_the_members_is_warned_of_a_bitmap(string field, int warningCount) =>
        Assert.Equal(warningCount, (await CheckAsync(HttpStatusCode.Forbidden, """{"error":"No."}""", field)).Count);

    private static async Task<List<string>> CheckAsync(HttpStatusCode status, string members, string field)
    {
        using var node = new GossipClusterClient(new GossipClusterClientOptions
        {
            Nodes = [new Uri("http://127.0.0.1:1")],
            Handler = () => new FixedAnswer(status, members),
        });
        var key = new KeyContent(Leaf: 0, "redis", "0", "k", "map", JsonElement.Parse($$"""{"{{field}}":{} }"""));
        List<string> warnings = [];
        await NewerRedisValues.RequireReadableAsync(node, AsyncEnumerable.Repeat(key, 2), warnings.Add, Cancel);
        return warnings;
    }

    private async Task AssertDoneAsync(ClusterNode node, params string[] arguments)
    {
        var ended = await GossipCli.RunAsync(node, ["backup", .. arguments, .. _address], Patience, Cancel);
        Assert.True(ended.ExitCode == ExitCode.Done, ended.Error);
    }

    private async Task AssertRefusedAsync(ClusterNode node, string cause, params string[] arguments)
    {
        var ended = await GossipCli.RunAsync(node, ["backup", .. arguments, .. _address], Patience, Cancel);
        Assert.Equal(ExitCode.Failed, ended.ExitCode);
        Assert.Matches($"Nothing was written. {cause}, which these nodes cannot read: n1.", ended.Error);
    }

    private static async Task<string> RedisAsync(ClusterNode node, string commands)
    {
        using var client = await RedisClient.ConnectAsync(node.RedisPort);
        return await client.RunAsync(commands);
    }

    private sealed class FixedAnswer(HttpStatusCode status, string json) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(new HttpResponseMessage(status) { Content = new StringContent(json, null, "application/json") });
    }
}
