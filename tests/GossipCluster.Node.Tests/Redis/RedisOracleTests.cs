using System.Globalization;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Node.Tests.Redis;

/// <summary>Sends the same random commands to Redis and to a node, and compares the replies.</summary>
[Collection(RedisNodeTests.Name)]
public sealed class RedisOracleTests(RedisNode node)
{
    // Words in lower case stand for random arguments. Replies after a tilde have no defined order.
    private static readonly string[] Commands =
    [
        "SET key text", "SET key int", "SET key text XX", "SET key int GET", "SET key int KEEPTTL", "SET key text EXAT time", "GET key", "GETSET key int", "GETDEL key", "GETEX key PERSIST", "GETEX key EXAT time",
        "SET key text NX", "SET key int NX GET", "SET key text NX EXAT time", "SETNX key text", "SUBSTR key int int",
        "APPEND key text", "STRLEN key", "GETRANGE key int int", "SETRANGE key int text", "INCR key", "DECRBY key int", "INCRBYFLOAT key real", "MGET key key", "MSET key int key text",
        "DEL key key", "EXISTS key key", "TYPE key", "EXPIREAT key time", "EXPIREAT key time GT", "EXPIREAT key time NX", "EXPIREAT key 1", "PERSIST key", "PEXPIRETIME key", "~KEYS *",
        "HSET key text int", "HSET key text text text int", "HGET key text", "HMGET key text text", "HDEL key text text", "HINCRBY key text int", "HINCRBYFLOAT key text real", "HLEN key", "HSTRLEN key text", "~HGETALL key",
        "HSETNX key text int", "SINTERCARD 2 key key", "ZUNION 2 key key WITHSCORES",
        "SADD key text text", "SREM key text text", "SISMEMBER key text", "SMISMEMBER key text text", "SCARD key", "~SMEMBERS key", "~SUNION key key", "~SDIFF key key", "SUNIONSTORE key key key",
        "LPUSH key text text", "RPUSH key text text text", "RPUSHX key text", "LPOP key", "RPOP key int", "LRANGE key int int", "LINDEX key int", "LLEN key", "LTRIM key int int", "LREM key int text",
        "LPOS key text", "LPOS key text RANK int COUNT int", "LPOS key text MAXLEN int", "LMPOP 2 key key RIGHT COUNT int",
        "ZADD key real text real text", "ZADD key NX real text", "ZADD key GT CH real text", "ZADD key XX INCR real text", "ZINCRBY key real text", "ZREM key text", "ZSCORE key text", "ZMSCORE key text text", "ZCARD key",
        "ZRANK key text", "ZREVRANK key text", "ZCOUNT key bound bound", "ZRANGE key int int WITHSCORES", "ZREVRANGE key int int", "ZRANGE key bound bound BYSCORE REV LIMIT int int",
        "ZRANGEBYSCORE key bound bound WITHSCORES", "ZPOPMIN key", "ZPOPMAX key 2", "ZREMRANGEBYRANK key int int", "ZREMRANGEBYSCORE key bound bound",
        "ZADD key real text real text real text", "ZMPOP 2 key key MIN COUNT 2", "ZINTERCARD 2 key key LIMIT int", "ZDIFF 2 key key",
        "ZINTER 2 key key WEIGHTS 2 1 AGGREGATE MAX WITHSCORES", "ZUNIONSTORE key 2 key key", "ZDIFFSTORE key 2 key key",
        "SORT key", "SORT key ALPHA DESC", "SORT_RO key LIMIT int int ALPHA", "~SORT key BY nosort", "MSETNX key text",
    ];

    // Each group of an atomic database fills keys and then uses them.
    private static readonly string[] AtomicCommands =
    [
        "SET key text", "SET key int EXAT time", "INCR key", "MSETNX key text key int", "MSET key int key text", "MGET key key key",
        "RENAME key key", "RENAMENX key key", "COPY key key", "COPY key key REPLACE", "PEXPIRETIME key", "TYPE key", "DBSIZE", "~KEYS k*",
        "HSET key text int", "HINCRBY key text int", "EXPIREAT key time", "RENAME key key", "~HGETALL key", "UNLINK key key",
        "PFADD hll text int", "COPY hll hll REPLACE", "PFMERGE hll hll hll", "PFCOUNT hll hll",
        "SADD key text text", "SADD key int", "SMOVE key key text", "SINTERSTORE key key key", "SDIFFSTORE key key key", "~SMEMBERS key",
        "SUNIONSTORE key key key", "COPY key key REPLACE", "SORT key ALPHA STORE key", "SORT key GET # GET k* ALPHA",
        "RPUSH key text text text", "LPUSH key int", "LMOVE key key side side", "RPOPLPUSH key key", "LSET key int text",
        "LINSERT key BEFORE text text", "LINSERT key AFTER text int", "LRANGE key 0 -1", "BLMOVE key key side side 0.001",
        "BRPOPLPUSH key key 0.001", "LMPOP 2 key key side COUNT int", "LREM key int text", "RENAME key key", "LRANGE key 0 -1",
        "ZADD key real text real text", "ZINCRBY key real text", "ZRANGESTORE key key int int", "ZRANGESTORE key key bound bound BYSCORE",
        "ZINTERSTORE key 2 key key", "ZUNIONSTORE key 2 key key WEIGHTS 2 3", "ZRANGE key 0 -1 WITHSCORES", "RENAME key key",
        "XADD key id text text", "XADD key id text int text text", "XADD key MAXLEN int id text text", "XADD key NOMKSTREAM id text text",
        "XADD key MINID id id text text", "XLEN key", "XRANGE key - +", "XRANGE key from to COUNT int", "XREVRANGE key to from",
        "XDEL key id id", "XTRIM key MAXLEN int", "XTRIM key MINID id", "XREAD STREAMS key key id id", "XREAD COUNT 1 STREAMS key id",
        "XREAD BLOCK 1 STREAMS key $", "XADD key 9-* text text", "COPY key key REPLACE", "TYPE key", "XADD key id text text",
    ];

    private static readonly Dictionary<string, string[]> Values = new(StringComparer.Ordinal)
    {
        ["key"] = ["k1", "k2", "k3"],
        ["text"] = ["a", "b", "c", "7"],
        ["int"] = ["0", "1", "2", "5", "-1", "-2", "-9"],
        ["real"] = ["1", "2.5", "-0.25", "3"],
        ["bound"] = ["-inf", "+inf", "1", "(1", "(3", "2.5"],
        ["time"] = ["5000000000", "6000000000"],
        ["hll"] = ["h1", "h2"],
        ["side"] = ["LEFT", "RIGHT"],
        ["id"] = ["0-0", "1", "1-1", "2-0", "3-5", "5", "7-1", "9-2"],
        ["from"] = ["-", "1", "(1-1", "3-5", "(5"],
        ["to"] = ["+", "3", "(3-5", "7-1"],
    };

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public Task Random_commands_get_the_replies_of_Redis(int protocol) =>
        BesideRedisAsync(protocol, (redis, ours) => CompareAsync(redis, ours, Commands, new Random(protocol)));

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public Task Random_commands_over_several_keys_get_the_replies_of_Redis(int protocol) => BesideRedisAsync(
        protocol, (redis, ours) => CompareAsync(redis, ours, [.. Commands, .. AtomicCommands], new Random(protocol)), isAtomic: true);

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
            var commands = Array.ConvertAll(patterns, pattern => string.Join(' ', pattern.TrimStart('~').Split(' ').Select(word => random.GetItems(Values.GetValueOrDefault(word, [word]), 1)[0])));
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
