using GossipCluster.MultiNode.TestKit;
using StackExchange.Redis;
using ClusterNode = GossipCluster.MultiNode.TestKit.ClusterNode;

namespace GossipCluster.Node.Tests.Redis;

public sealed class StartingNodeSpec : ClusterTest
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private static readonly ClusterPlan Plan = new() { Redis = true, Extra = ["--partitions", "4"] };

    [Fact]
    public async Task Clients_avoid_a_node_until_it_is_ready()
    {
        TakesLong();

        // A node whose only seed is not running never finishes its start.
        var waiting = Start(2, Plan with { Seeds = 1, Later = ["n1"] });
        var healthy = await StartCompleteAsync(1, Plan);
        using var client = await ConnectAsync(waiting[1]);

        var refused = await client.RunAsync("PING; ECHO a; GET k; INCR k; KEYS *; PUBLISH c m");
        Assert.All(refused.Split("; "), reply => Assert.StartsWith("-LOADING ", reply, StringComparison.Ordinal));
        Assert.Contains("loading:1", await client.RunAsync("INFO"), StringComparison.Ordinal);
        Assert.Matches("^[+]OK; -LOADING .*; -EXECABORT ", await client.RunAsync("MULTI; INCR k; EXEC"));
        await using var redis = await MultiplexerAsync([waiting[1], healthy[0]]);
        for (var i = 1; i <= 10; i++) Assert.Equal(i, await redis.GetDatabase().StringIncrementAsync("k"));

        await waiting[0].RestartAsync();
        await waiting[1].WaitReadyAsync(Patience, Cancel);
        Assert.Equal("+PONG; :1", await client.RunAsync("PING; INCR k"));
    }

    [Fact]
    public async Task StackExchange_Redis_works_while_each_node_restarts()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, Plan);
        await using var redis = await MultiplexerAsync(cluster);
        var (acknowledged, lost) = (0, 0);

        foreach (var node in cluster)
        {
            for (var restart = RestartAsync(node); !restart.IsCompletedSuccessfully; Assert.Null(restart.Exception)) await IncrementAsync();
        }

        Assert.InRange((long)await redis.GetDatabase().StringGetAsync("k"), acknowledged, acknowledged + lost);

        async Task RestartAsync(ClusterNode node)
        {
            await node.StopAsync();
            await node.RestartAsync();
            await node.WaitReadyAsync(Patience, Cancel);
            var server = redis.GetServer($"127.0.0.1:{node.RedisPort}");
            await Eventually.EqualAsync(true, _ => Task.FromResult(server.IsConnected), Patience, Cancel);
        }

        // A stop ends the connection, with the command that is on its way. An error reply fails the test.
        async Task IncrementAsync()
        {
            try
            {
                await redis.GetDatabase().StringIncrementAsync("k");
                acknowledged++;
            }
            catch (RedisConnectionException)
            {
                Assert.InRange(++lost, 1, 5 * cluster.Count);
            }
        }
    }

    private static Task<ConnectionMultiplexer> MultiplexerAsync(IEnumerable<ClusterNode> nodes) => ConnectionMultiplexer.ConnectAsync(
        $"{string.Join(',', nodes.Select(node => $"127.0.0.1:{node.RedisPort}"))},abortConnect=false,syncTimeout=60000");

    private static async Task<RedisClient> ConnectAsync(ClusterNode node)
    {
        RedisClient? client = null;
        await Eventually.TrueAsync(
            async _ =>
            {
                try
                {
                    client = await RedisClient.ConnectAsync(node.RedisPort);
                    return null;
                }
                catch (IOException refused)
                {
                    return refused.Message;
                }
            },
            Patience,
            Cancel);
        return client!;
    }
}
