using System.Globalization;
using GossipCluster.MultiNode.TestKit;
using static GossipCluster.Node.Tests.Redis.CommandPatterns;

namespace GossipCluster.Node.Tests.Redis;

/// <summary>Sends the same random commands to Redis and to a node, and compares the replies.</summary>
[Collection(RedisNodeTests.Name)]
public sealed class RedisOracleTests(RedisNode node)
{
    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public Task Random_commands_get_the_replies_of_Redis(int protocol) =>
        BesideRedisAsync(protocol, (redis, ours) => CompareAsync(redis, ours, PlainCommands, new Random(protocol)));

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public Task Random_commands_over_several_keys_get_the_replies_of_Redis(int protocol) => BesideRedisAsync(
        protocol, (redis, ours) => CompareAsync(redis, ours, [.. PlainCommands, .. AtomicCommands], new Random(protocol)), isAtomic: true);

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public Task Transactions_and_scripts_over_several_keys_get_the_replies_of_Redis(int protocol)
    {
        string[] pipelines =
        [
            "MULTI; RPUSH a 1 2; LMOVE a b LEFT LEFT; RENAME a c; INCR c; LRANGE c 0 -1; DBSIZE; EXEC",
            "SET a 1; WATCH a b c; SET c 1; MULTI; INCR a; INCR b; EXEC; MGET a b",
            "WATCH a b; GET a; MULTI; INCR a; INCR c; EXEC; WATCH a; RENAME c a; MULTI; DEL a; EXEC",
            "WATCH a; SET a 1; INCR b; DEL a; MULTI; SET b 0; EXEC; RPUSH c 1; WATCH c; RPUSH c 2; RPOP c; MULTI; SET b 0; EXEC",
            "WATCH a; SET b 1; DEL a; LPOP a; MULTI; SET b 0; EXEC; WATCH a; SET a 1; DEL a; WATCH a; MULTI; SET b 0; EXEC",
            "SET a 1; WATCH a; FLUSHDB; MULTI; SET b 1; EXEC; EXISTS b",
            "MULTI; BLMOVE a b LEFT LEFT 0; BRPOPLPUSH a b 0; XREAD BLOCK 0 STREAMS a $; BLPOP a b 0; EXEC",
            "EVAL redis.call('set','b',ARGV[1])return(redis.call('mget',KEYS[1],'b','c')) 2 a c 7",
            "RPUSH a 1; EVAL return(redis.call('rpoplpush','a','b')) 0; EVAL_RO return(redis.call('keys','*')) 0",
        ];
        return BesideRedisAsync(protocol, (redis, ours) => CompareAsync(redis, ours, pipelines), isAtomic: true);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public Task Transactions_and_blocking_pops_get_the_replies_of_Redis(int protocol) => BesideRedisAsync(protocol, async (redis, ours) =>
    {
        string[] pipelines =
        [
            "MULTI; SET a 1; PUBLISH c m; INCR b; MGET a b; SETNX a 2; LPOP b; UNWATCH; EXEC; MULTI; EXEC",
            "WATCH a; GET a; WATCH a; SET b 1; MULTI; INCR a; PUBLISH c m; EXEC; GET a",
            "WATCH a; SET a 1; DEL a; MULTI; INCR a; EXEC; MULTI; INCR a; EXEC",
            "SET a 1; WATCH a; LPUSH a x; MULTI; EXEC; WATCH a; EXPIRE a 99; MULTI; PING; EXEC",
            "WATCH a; SET a 1; UNWATCH; MULTI; INCR a; EXEC; WATCH a; DEL a; MULTI; DISCARD; MULTI; INCR a; EXEC",
            "SET a 1; WATCH a; SELECT 1; SET a 2; MULTI; PING; EXEC; SELECT 0",
            "RPUSH b 1 2 3 4; BLPOP a b 0; BRPOP b 0; BLMPOP 0 2 a b RIGHT COUNT 5; BLPOP a b 0.01; SET a 1; BLPOP b a 0",
            "ZADD b 1 x 2.5 y 3 z; BZPOPMIN a b 0; BZPOPMAX b 0; BZMPOP 0 2 a b MIN; BZPOPMIN b 0.01",
            "MULTI; BLPOP a 0; RPUSH a 1; BLPOP a 0; BZPOPMIN b 0; EXEC",
        ];

        await CompareAsync(redis, ours, pipelines);
    });

    [Fact]
    public Task Amounts_of_money_add_up_as_in_Redis() => BesideRedisAsync(2, async (redis, ours) =>
    {
        var random = new Random(1);
        var amounts = Enumerable.Range(0, 200)
            .Select(_ => (random.Next(-9999, 9999) / 100m).ToString(CultureInfo.InvariantCulture)).ToArray();
        var scores = string.Join("; ", amounts.Select(amount => $"ZINCRBY z {amount} m").Prepend("ZADD z 19.99 m"));
        var sums = string.Join("; ", amounts.Select(amount => $"INCRBYFLOAT s {amount}; HINCRBYFLOAT h f {amount}"));

        Assert.Equal(await NumbersAsync(redis, scores), await NumbersAsync(ours, scores));

        // Redis has its own errors in the last digits, as in 128.10000000000000001.
        Assert.Equal((await NumbersAsync(redis, sums)).Select(sum => Math.Round(sum, 10)), await NumbersAsync(ours, sums));

        static async Task<double[]> NumbersAsync(RedisClient client, string commands) =>
            [.. (await client.RunAsync(commands)).Split("; ")
                .Select(reply => double.Parse(reply.TrimStart(':'), CultureInfo.InvariantCulture))];
    });

    private async Task BesideRedisAsync(int protocol, Func<RedisClient, RedisClient, Task> compare, bool isAtomic = false)
    {
        using var ports = PortRange.Take();
        string[] options = ["--bind", "127.0.0.1", "--port", $"{ports.First}", "--save", "", "--logfile", Platform.NullDevice];
        using var server = Platform.Start("redis-server", options);
        try
        {
            await Eventually.EqualAsync("PONG", async _ => (await Tools.RunAsync("redis-cli", "-p", $"{ports.First}", "PING")).Trim(), TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken);
            using var redis = await RedisClient.ConnectAsync(ports.First);
            using var ours = await (isAtomic ? node.EmptyAtomicAsync() : node.EmptyAsync());
            await Task.WhenAll(redis.RunAsync($"HELLO {protocol}"), ours.RunAsync($"HELLO {protocol}"));
            await compare(redis, ours);
        }
        finally
        {
            server.Kill();
        }
    }

    private static async Task CompareAsync(RedisClient redis, RedisClient ours, string[] pipelines)
    {
        foreach (var pipeline in pipelines.Select(commands => $"DEL a b c; {commands}"))
            Assert.Equal((pipeline, await redis.RunAsync(pipeline)), (pipeline, await ours.RunAsync(pipeline)));
    }

    private static async Task CompareAsync(RedisClient redis, RedisClient ours, string[] known, Random random)
    {
        var history = new List<string>();
        for (var round = 0; round < known.Length * (LongTests.AreOn ? 8 : 2); round++)
        {
            // Neighbours in the list are mostly about the same type.
            var near = random.Next(known.Length);
            var patterns =
                Enumerable.Range(0, 25).Select(_ => known[(near + random.Next(16)) % known.Length]).Prepend("DEL key key").ToArray();
            var commands = Array.ConvertAll(patterns, pattern => Fill(pattern, random));
            var (expected, actual) = ((await redis.RunAsync(string.Join("; ", commands))).Split("; "), (await ours.RunAsync(string.Join("; ", commands))).Split("; "));
            for (var i = 0; i < commands.Length; i++)
            {
                history.Add($"{commands[i]} -> {expected[i]}");
                Assert.True(Plain(patterns[i], expected[i]) == Plain(patterns[i], actual[i]), $"{string.Join('\n', history.TakeLast(40))}\nbut the node replies {actual[i]}");
            }
        }
    }

    /// <summary>If several errors apply, either may be reported.</summary>
    private static string Plain(string pattern, string reply) =>
        reply.StartsWith("-ERR", StringComparison.Ordinal) || reply.StartsWith("-WRONGTYPE", StringComparison.Ordinal) ? "an error"
        : pattern[0] == '~' ? string.Join(' ', reply.Split('[', ']', ' ').Order(StringComparer.Ordinal))
        : reply;
}
