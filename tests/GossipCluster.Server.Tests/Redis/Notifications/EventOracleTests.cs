using GossipCluster.MultiNode.TestKit;
using GossipCluster.Redis;
using GossipCluster.Redis.Atomic;
using static GossipCluster.Node.Tests.Redis.CommandPatterns;

namespace GossipCluster.Node.Tests.Redis.Notifications;

/// <summary>Sends the same random commands to Redis and to a node, and compares their keyspace notifications.</summary>
[Collection(RedisNodeTests.Name)]
public sealed class EventOracleTests(RedisNode node) : IAsyncDisposable
{
    private static readonly string[] MorePlain =
    [
        "SETEX key 900 text", "PSETEX key 900000 text", "SET key EX", "GETEX key", "GETEX key EXAT 1", "PEXPIRE key -1", "DECR key",
        "INCRBY key 0", "HMSET key text text", "LPUSHX key text", "SADD key a", "SPOP key 99", "SPOP key 0", "SINTERSTORE key key key",
        "ZADD key 0 a", "ZINCRBY key 0 text", "ZINTERSTORE key 1 key", "ZREMRANGEBYLEX key - +", "BZPOPMAX key 0.001",
        "RPUSH key text", "BRPOP key 0.001", "PFADD hll text", "PFADD hll", "PFMERGE hll hll", "UNLINK hll", "FLUSHDB",
        "GEOADD key int int text", "GEOADD key XX CH 1 1 text", "GEOSEARCHSTORE key key FROMLONLAT 1 1 BYRADIUS 200 km",
        "GEOADD key 1 1 a", "GEORADIUS key 1 1 200 km STORE key", "GEORADIUSBYMEMBER key a 200 km STORE key",
        "SETBIT key int 1", "SETBIT key 99 0", "BITFIELD key SET u8 0 int", "BITFIELD key GET u8 0", "BITFIELD key INCRBY i8 8 int",
        "BITOP OR key key key", "BITOP NOT key key", "APPEND key text",
    ];

    private static readonly string[] MoreAtomic =
    [
        "XADD key id a b", "XSETID key id", "XADD key MAXLEN 0 id a b", "XGROUP CREATE key g 0 MKSTREAM", "XADD s id a b",
        "XGROUP CREATE s g 0 MKSTREAM", "XREADGROUP GROUP g text STREAMS s >", "XGROUP SETID s g id", "XGROUP DELCONSUMER s g text",
        "XCLAIM s g text 0 id", "XGROUP CREATECONSUMER s g text", "XAUTOCLAIM s g text 0 0", "XGROUP DELCONSUMER s g text",
        "XREADGROUP GROUP g text STREAMS s 0", "XACK s g id", "COPY s key REPLACE", "XGROUP DESTROY s g",
    ];

    public async ValueTask DisposeAsync()
    {
        using var client = await RedisClient.ConnectAsync(node.Port);
        await client.RunAsync("CONFIG SET notify-keyspace-events ");
    }

    [Theory]
    [InlineData(Twins.Plain, 2, "KEAn")]
    [InlineData(Twins.Atomic, 3, "KEAn")]
    [InlineData(Twins.Atomic, 2, "E$lh")]
    [InlineData(Twins.Atomic, 2, "E$gs")]
    [InlineData(Twins.Atomic, 2, "E$zls")]
    public async Task Random_commands_have_the_events_of_Redis(int database, int protocol, string classes)
    {
        using var server = await Twins.StartRedisAsync();
        using var twins = await Twins.ConnectAsync(server, node, database);
        await twins.CompareAsync($"CONFIG SET notify-keyspace-events {classes}");
        using var ofRedis = await EventListener.ConnectAsync(server.Port, setUp: $"HELLO {protocol}");
        using var ours = await EventListener.ConnectAsync(node.Port, setUp: $"HELLO {protocol}");
        var isAtomic = database == Twins.Atomic;
        var rounds = classes == "KEAn" && LongTests.AreOn ? 50 : 15;
        List<string> history = [];
        foreach (var commands in Generate(new Random(classes.Length + protocol), isAtomic, rounds))
        {
            history.Add($"{commands} -> {await twins.RunAsync(commands)}");
            await twins.RunAsync("SET end 1");
            var expected = Show(await ofRedis.ReadUntilAsync(":set end"));
            var actual = Show(await ours.ReadUntilAsync(":set end"));
            Assert.True(expected == actual, $"{string.Join('\n', history.TakeLast(12))}\nRedis: {expected}\nnode:  {actual}");
        }

        // In a plain database, the keys of one command have no order.
        string Show(List<string> messages) => string.Join(", ", isAtomic ? messages : messages.OrderBy(KeyOf, StringComparer.Ordinal));

        static string KeyOf(string message) => message.Split(':', ' ')[message.StartsWith("__keyspace", StringComparison.Ordinal) ? 1 : 2];
    }

    [Fact]
    public async Task The_setting_is_shown_as_in_Redis()
    {
        using var server = await Twins.StartRedisAsync();
        using var twins = await Twins.ConnectAsync(server, node, Twins.Plain);
        foreach (var classes in "KEA AKE Exe Egx xxEE g$lshzxetd tezhsl$gK nE d K ".Split(' '))
            await twins.CompareAsync($"CONFIG SET NOTIFY-keyspace-events {classes}; CONFIG GET notify-*");

        await twins.CompareAsync("MULTI; CONFIG SET notify-keyspace-events El; CONFIG GET NOTIFY-*; CONFIG GET TimeOut timeout; EXEC");
    }

    /// <summary>Neighbours in the lists are mostly about the same type.</summary>
    private static IEnumerable<string> Generate(Random random, bool isAtomic, int rounds)
    {
        string[] all = isAtomic ? [.. PlainCommands, .. MorePlain, .. AtomicCommands, .. MoreAtomic] : [.. PlainCommands, .. MorePlain];
        var writes = Array.FindAll(all, pattern => BucketCommand.All[pattern.TrimStart('~').Split(' ')[0]].Use != KeyUse.Read);
        for (var round = 0; round < rounds; round++)
        {
            yield return Fill("DEL key key key", random);
            var near = round * writes.Length / rounds;
            for (var i = 0; i < 12; i++) yield return Wrap(Fill(writes[(near + random.Next(8)) % writes.Length], random));
        }

        string Wrap(string command)
        {
            var words = command.Split(' ');
            var hasOneKey = KeyCommand.All.ContainsKey(words[0]) && !PlannedCommand.All.Any(planned => planned.Name == words[0]);
            return random.Next(isAtomic || hasOneKey ? 4 : 1) switch
            {
                2 => $"MULTI; {command}; {command}; EXEC",
                3 when words.Length > 1 => $"EVAL return(redis.call(unpack(ARGV))) 1 {words[1]} {command}",
                _ => command,
            };
        }
    }
}
