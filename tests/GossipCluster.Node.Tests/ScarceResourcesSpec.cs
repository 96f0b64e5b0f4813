using System.Text;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Node.Tests;

/// <summary>A node with few open files or a heap of 256 MB refuses what is too much, and keeps working.</summary>
public sealed class ScarceResourcesSpec : ClusterTest
{
    private const string LargeSet = "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$8000000\r\n";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly List<RedisClient> _connections = [];

    [Fact]
    public async Task Idle_connections_to_both_ports_leave_files_for_the_node()
    {
        TakesLong();
        var (node, client) = await StartAsync();
        Platform.LimitOpenFiles(node.ProcessId, 640);

        foreach (var port in (int[])[node.Url.Port, node.RedisPort])
        {
            await OpenAsync(port, 700, string.Empty);
            Assert.Equal(RedisClient.Closed, await _connections[^1].ReadAsync());
            await Eventually.TrueAsync(IsAliveAsync, Patience, Cancel);
            await CloseAsync(node);
        }

        Assert.Equal(":1", await client.RunAsync("INCR n"));
        var log = await node.LogAsync(Cancel);
        Assert.Single(log.Split('\n'), line => line.Contains("open files, and the limit is 640", StringComparison.Ordinal));

        async Task<string?> IsAliveAsync(CancellationToken cancel)
        {
            using var http = new HttpClient();
            using var answer = await http.GetAsync(new Uri(node.Url, "/health/live"), cancel);
            return answer.IsSuccessStatusCode ? null : $"the health check gets {answer.StatusCode}";
        }
    }

    [Fact]
    public async Task Requests_within_the_limits_do_not_exhaust_the_heap()
    {
        TakesLong();
        var (node, client) = await StartAsync();
        var queued = $"*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$60000\r\n{new string('x', 60_000)}\r\n";
        var tokens = new StringBuilder().Insert(0, "0,", 7_000_000);
        var batch = $$"""{"operations":[{"type":"sets","bucket":"b","key":"k","op":[{{tokens}}0]}]}""";
        using var http = new HttpClient { Timeout = Patience };
        using var body = new StringContent(batch, Encoding.UTF8, "application/json");

        (await http.PostAsync(new Uri(node.Url, "/batch"), body, Cancel)).Dispose();
        await OpenAsync(node.RedisPort, 300, LargeSet + new string('x', 1_000_000));
        await CloseAsync(node);
        await OpenAsync(node.RedisPort, 50, "MULTI\r\n" + string.Concat(Enumerable.Repeat(queued, 120)));
        await CloseAsync(node);
        await Eventually.EqualAsync(":2000001", _ => client.RunAsync("SETRANGE large 2000000 x"), Patience, Cancel);
        await OpenAsync(node.RedisPort, 40, string.Concat(Enumerable.Repeat("GET large\r\n", 15)));
        await CloseAsync(node);
        var replies = await client.RunAsync(string.Join("; ", Enumerable.Range(0, 200).Select(i => $"SETRANGE k{i} 4000000 x")));

        Assert.All(replies.Split("; "), reply => Assert.Matches("^(:4000001|-OOM )", reply));
        Assert.DoesNotContain("OutOfMemory", await node.LogAsync(Cancel), StringComparison.Ordinal);
    }

    protected override ValueTask CleanUpAsync()
    {
        foreach (var connection in _connections) connection.Dispose();
        return ValueTask.CompletedTask;
    }

    private async Task<(ClusterNode Node, RedisClient Client)> StartAsync()
    {
        var environment = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["DOTNET_GCHeapHardLimit"] = "0x10000000",
        };
        var plan = new ClusterPlan { Redis = true, Extra = ["--partitions", "4"], Environment = environment };
        var node = (await StartCompleteAsync(1, plan))[0];
        _connections.Add(await RedisClient.ConnectAsync(node.RedisPort));
        await Eventually.EqualAsync("+OK", _ => _connections[0].RunAsync("SET k v"), Patience, Cancel);
        return (node, _connections[0]);
    }

    /// <summary>Opens connections that send something and read nothing.</summary>
    private async Task OpenAsync(int port, int count, string bytes)
    {
        for (var i = 0; i < count; i++)
        {
            _connections.Add(await RedisClient.ConnectAsync(port));
            await _connections[^1].SendAsync(bytes);
        }
    }

    /// <summary>Closes all connections but the first, which must still work, and waits until the node accepts new ones.</summary>
    private async Task CloseAsync(ClusterNode node)
    {
        Assert.StartsWith(":", await _connections[0].RunAsync("DEL k"), StringComparison.Ordinal);
        foreach (var connection in _connections.Skip(1)) connection.Dispose();
        _connections.RemoveRange(1, _connections.Count - 1);
        await node.WaitReadyAsync(Patience, Cancel);
    }
}
