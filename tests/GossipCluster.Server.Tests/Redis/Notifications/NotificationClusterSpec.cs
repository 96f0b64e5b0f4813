using GossipCluster.Commands.Security;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Node.Tests.Redis.Notifications;

/// <summary>Keyspace notifications and sharded channels on several processes.</summary>
public sealed class NotificationClusterSpec : ClusterTest
{
    private const string Set = "CONFIG SET notify-keyspace-events";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private static readonly ClusterPlan Plan = new() { Redis = true, Extra = ["--partitions", "8"] };

    [Fact]
    public async Task Each_node_publishes_the_writes_and_expiries_of_all_nodes_once_also_while_one_is_dead()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, Plan with { Processes = ["n1"] });
        foreach (var node in cluster) await WaitForWritesAsync(node);
        using var sharded = await RedisClient.ConnectAsync(cluster[2].RedisPort);
        await sharded.RunAsync("SSUBSCRIBE room");
        Assert.Equal(":0; :0; +OK", await RunAsync(cluster[0], $"PUBLISH room plain; SPUBLISH room hello; {Set} E$x"));
        Assert.Equal("*[smessage room hello]", await sharded.ReadAsync());
        Assert.Equal("*[room :1 a :0]; *[room :0]", await RunAsync(cluster[0], "PUBSUB SHARDNUMSUB room a; PUBSUB NUMSUB room"));
        using var first = await EventListener.ConnectAsync(cluster[1].RedisPort, "__key*");
        using var second = await EventListener.ConnectAsync(cluster[2].RedisPort, "__key*");

        await CheckAsync("all", cluster[2], cluster[1], cluster[0]);
        await cluster[0].KillAsync();
        await CheckAsync("two", cluster[1], cluster[2]);
        Assert.Equal("*[room :1]", await RunAsync(cluster[1], "PUBSUB SHARDNUMSUB room"));
        await cluster[0].RestartAsync();
        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        await CheckAsync("back", cluster[0]);

        // A repeated event would take the place of an expected one, here or in the next check.
        async Task CheckAsync(string phase, params ClusterNode[] writers)
        {
            List<string> expected = [];
            List<Task<string>> writes = [];
            for (var i = 0; i < 24; i++)
            {
                var database = i < 12 ? 0 : 4 + i;
                writes.Add(RunAsync(writers[i % writers.Length], $"SELECT {database}; SET {phase}{i} 1 PX 300"));
                expected.AddRange($"__keyevent@{database}__:set {phase}{i}", $"__keyevent@{database}__:expired {phase}{i}");
            }

            Assert.All(await Task.WhenAll(writes), reply => Assert.Equal("+OK; +OK", reply));
            foreach (var listener in (EventListener[])[first, second])
            {
                var messages = await listener.ReadAsync(expected.Count);
                Assert.Equal(expected.Order(StringComparer.Ordinal), messages.Order(StringComparer.Ordinal));
            }
        }
    }

    [Fact]
    public async Task Tokens_and_ports_select_the_events_and_the_setting_survives_a_restart()
    {
        TakesLong();
        using var ports = PortRange.Take();
        var plan = Plan with
        {
            Processes = ["n1"],
            Extra = [.. Plan.Extra, "--redis-atomic", $"127.0.0.1:{ports.First}"],
            Environment = new Dictionary<string, string> { ["GOSSIPCLUSTER__CLUSTER_SECRET"] = ClusterSecret.Create() },
        };
        var cluster = await StartCompleteAsync(1, plan);
        var node = cluster[0];
        var owner = await AuthAsync("owner", "write:redis");
        var shop = await AuthAsync("shop", "write:redis/0", "write:redis/channels");
        var reader = await AuthAsync("reader", "read:redis/1", "read:redis/16", "read:redis/channels");
        await CheckConcurrentAdditionsAsync(node, shop, owner);
        Assert.StartsWith("+OK; -NOPERM", await RunAsync(node, $"{reader}; {Set} E$"), StringComparison.Ordinal);
        Assert.StartsWith("+OK; +OK; -NOPERM", await RunAsync(node, $"{shop}; {Set} KE$; {Set} E$"), StringComparison.Ordinal);
        Assert.Equal("+OK; +OK", await RunAsync(node, $"{owner}; {Set} E$"));

        await node.KillAsync();
        await node.RestartAsync();
        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        await Eventually.EqualAsync("+OK; +OK; :0", _ => RunAsync(node, $"{owner}; SELECT 16; DEL none"), Patience, Cancel);
        using var plain = await EventListener.ConnectAsync(node.RedisPort, setUp: reader);
        using var atomic = await EventListener.ConnectAsync(ports.First, setUp: reader);
        await RunAsync(node, $"{owner}; SET secret 1; SELECT 17; SET secret 1; SELECT 1; SET a 1; SELECT 16; SET b 1");

        Assert.Equal(["__keyevent@1__:set a", "__keyevent@16__:set b"], await plain.ReadAsync(2));
        Assert.Equal("__keyevent@0__:set b", await atomic.ReadAsync());

        using var ofPlain = await RedisClient.ConnectAsync(node.RedisPort);
        using var ofAtomic = await RedisClient.ConnectAsync(ports.First);
        await ofPlain.RunAsync($"{owner}; SUBSCRIBE __keyspace@0__:in0");
        await ofAtomic.RunAsync($"{owner}; SUBSCRIBE __keyspace@0__:in16");
        Assert.Equal("+OK; *[__keyspace@0__:in16]", await RunAsync(node, $"{reader}; PUBSUB CHANNELS"));
        Assert.Equal("+OK; *[__keyspace@0__:in0]", await RunAsync(node, $"{shop}; PUBSUB CHANNELS"));

        async Task<string> AuthAsync(params string[] words) =>
            $"AUTH {(await GossipCli.RunAsync(node, ["token", "create", .. words], Cancel)).Output.Trim()}";
    }

    /// <summary>A client that comes too late is refused, because it would remove a letter. All others keep theirs.</summary>
    private static async Task CheckConcurrentAdditionsAsync(ClusterNode node, string application, string owner)
    {
        const string Letters = "glshzx";
        for (var round = 0; round < 5; round++)
        {
            var replies = await Task.WhenAll(Letters.Select(letter => RunAsync(node, $"{application}; {Set} {letter}")));
            var accepted = string.Concat(Letters.Where((_, i) => replies[i] == "+OK; +OK"));
            Assert.NotEmpty(accepted);
            Assert.Equal($"+OK; *[notify-keyspace-events {accepted}]; +OK", await RunAsync(node, $"{owner}; CONFIG GET notify-*; {Set} "));
        }
    }

    private static async Task<string> RunAsync(ClusterNode node, string commands)
    {
        using var client = await RedisClient.ConnectAsync(node.RedisPort);
        return await client.RunAsync(commands);
    }

    private Task WaitForWritesAsync(ClusterNode node) =>
        Eventually.EqualAsync(":0; +OK; :0", _ => RunAsync(node, "DEL none; SELECT 16; DEL none"), Patience, Cancel);
}
