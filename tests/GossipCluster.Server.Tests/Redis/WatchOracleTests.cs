using GossipCluster.MultiNode.TestKit;
using GossipCluster.Node.Redis;
using GossipCluster.Redis;
using GossipCluster.Redis.Atomic;

namespace GossipCluster.Node.Tests.Redis;

/// <summary>One connection watches a key while another one writes. EXEC must fail exactly if it fails in Redis.</summary>
[Collection(RedisNodeTests.Name)]
public sealed class WatchOracleTests(RedisNode node)
{
    // For each type: a value of the key k, and writes. Each write runs on the watched key with that value, and on a missing key.
    private static readonly (string Value, string Writes)[] Cases =
    [
        ("SET k 7", "SET k 7|SET k 8|SET k 7 NX|SET k 7 XX|SET k 7 GET|SET k 7 KEEPTTL|SETNX k 7|SETEX k 99 7|PSETEX k 99000 7|GETSET k 7"
            + "|GETDEL k|GETEX k|GETEX k PERSIST|GETEX k EX 99|APPEND k |APPEND k a|SETRANGE k 0 |SETRANGE k 0 7|INCR k|DECR k|INCRBY k 0"
            + "|DECRBY k 0|INCRBYFLOAT k 0|MSET k 7|MSETNX k 7|MSETNX j 7 k 7|DEL k|DEL j|UNLINK k|PERSIST k|EXPIRE k 99|EXPIRE k 99 XX"
            + "|PEXPIRE k 0|EXPIRE k 99 GT|TOUCH k|LPUSH k a|PFADD k a|RENAME k k|RENAME k j|RENAMENX k j|COPY k j|FLUSHDB|FLUSHALL"
            + "|EVAL return(redis.call('GET',KEYS[1])) 1 k|EVAL return(redis.call('SET',KEYS[1],7)) 1 k"),
        ("SET k 7 EXAT 5000000000; SET j 7", "EXPIREAT k 5000000000|PEXPIREAT k 5000000000000 GT|EXPIREAT k 6000000000 NX|PERSIST k"
            + "|GETEX k PERSIST|GETEX k EXAT 5000000000|RENAME j k|RENAMENX j k|COPY j k|COPY j k REPLACE"),
        ("SETBIT k 1 1", "SETBIT k 1 1|SETBIT k 1 0|SETBIT k 2 0|SETBIT k 99 0|BITFIELD k GET u8 0|BITFIELD k SET u8 0 64"
            + "|BITFIELD k INCRBY u8 0 0|BITFIELD k INCRBY u8 0 1|BITOP OR k k|BITOP NOT j k|BITOP AND k none|INCR k"),
        ("INCRBY k 7", "INCRBY k 0|DECRBY k 0|INCRBYFLOAT k 0"),
        ("HINCRBY k a 7", "HINCRBY k a 0|HINCRBYFLOAT k a 0"),
        ("HSET k a 1", "HSET k a 1|HSET k b 1|HMSET k a 1|HSETNX k a 2|HDEL k a|HDEL k b|HINCRBY k a 0|HINCRBYFLOAT k a 0"),
        ("SADD k a b; SADD j a c", "SADD k a|SADD k a c|SREM k a|SREM k c|SPOP k 0|SMOVE k k a|SMOVE k j a|SMOVE k j z|SMOVE j k a"
            + "|SMOVE j k c|SUNIONSTORE k k|SUNIONSTORE j k|SINTERSTORE k k none|SDIFFSTORE k k none"
            + "|SORT j ALPHA STORE k|SORT none STORE k"),
        ("SADD k a", "SPOP k"),
        ("RPUSH k a b", "LPUSH k a|RPUSH k a|LPUSHX k a|RPUSHX k a|LPOP k|LPOP k 0|RPOP k|LTRIM k 0 -1|LTRIM k 1 1|LREM k 0 a|LREM k 0 z"
            + "|LSET k 0 a|LSET k 9 a|LINSERT k BEFORE a c|LINSERT k AFTER z c|LMOVE k k LEFT LEFT|LMOVE j k LEFT LEFT|RPOPLPUSH k j"
            + "|LMPOP 1 k LEFT|BLPOP k 0.001|BRPOP k 0.001|BLMPOP 0.001 1 k LEFT|BLMOVE k j LEFT LEFT 0.001|BRPOPLPUSH k k 0.001"
            + "|EVAL return(redis.call('LTRIM',KEYS[1],0,-1)) 1 k"),
        ("ZADD k 1 a 2 b", "ZADD k 1 a|ZADD k 3 a|ZADD k 1 a 1 c|ZADD k 3 a 1 a|ZADD k NX 3 a|ZADD k XX 1 a|ZADD k GT 1 a|ZADD k INCR 0 a"
            + "|ZINCRBY k 0 a|ZINCRBY k 0 c|ZINCRBY k 1 a|ZREM k a|ZREM k z|ZPOPMIN k|ZPOPMAX k 0|ZMPOP 1 k MIN|BZPOPMIN k 0.001"
            + "|BZPOPMAX k 0.001|BZMPOP 0.001 1 k MAX|ZREMRANGEBYRANK k 5 9|ZREMRANGEBYRANK k 0 0|ZREMRANGEBYSCORE k 5 9"
            + "|ZREMRANGEBYLEX k [x [z|ZUNIONSTORE k 1 k|ZINTERSTORE k 2 k none|ZDIFFSTORE k 1 k"
            + "|ZRANGESTORE k k 0 -1|ZRANGESTORE k j 0 -1"),
        ("GEOADD k 1 1 a", "GEOADD k 1 1 a|GEOADD k 2 2 a|GEOADD k NX 2 2 a|GEORADIUS k 1 1 5 km|GEORADIUS k 1 1 5 km STORE k"
            + "|GEORADIUSBYMEMBER k a 5 km STOREDIST j|GEOSEARCHSTORE k j FROMLONLAT 1 1 BYRADIUS 5 km"),
        ("PFADD k a", "PFADD k|PFADD k a|PFADD k b|PFMERGE k|PFMERGE k k j|PFMERGE j k"),
        ("XADD k 1 a b; XADD k 2 a b", "XADD k 3 a b|XADD k 1 a b|XADD k NOMKSTREAM 3 a b|XADD k MAXLEN 0 3 a b|XDEL k 1|XDEL k 9"
            + "|XTRIM k MAXLEN 1|XTRIM k MAXLEN 9|XTRIM k MINID 1|XTRIM k MAXLEN ~ 1|XSETID k 2|XSETID k 1|XSETID k 9 ENTRIESADDED 5"),
        ("XADD k 1 a b; XGROUP CREATE k g 0; XREADGROUP GROUP g c STREAMS k >; XADD k 2 a b",
            "XREADGROUP GROUP g c STREAMS k >|XACK k g 1|XCLAIM k g d 0 1|XAUTOCLAIM k g d 0 0|XGROUP CREATE k h 0 MKSTREAM"
            + "|XGROUP SETID k g 0|XGROUP CREATECONSUMER k g d|XGROUP DELCONSUMER k g c|XGROUP DESTROY k g"),
    ];

    // A plain database compares the items of a key. These writes renew items, so that they win against concurrent writes.
    private static readonly string[] CountOnlyHere =
        ["SADD k a", "ZADD k 1 a", "ZADD k XX 1 a", "ZADD k INCR 0 a", "ZINCRBY k 0 a", "GEOADD k 1 1 a"];

    // And these leave all items as they are.
    private static readonly string[] CountOnlyInRedis =
    [
        "EXPIREAT k 5000000000", "GETEX k EXAT 5000000000", "LTRIM k 0 -1", "EVAL return(redis.call('LTRIM',KEYS[1],0,-1)) 1 k",
        "PFMERGE k", "PFMERGE k k j",
    ];

    [Fact]
    public void The_cases_have_every_write_that_Redis_has_too()
    {
        string[] newer = ["DELEX", "DELIFEQ", "PFIMPORT"];
        var writes = BucketCommand.All.Values.Where(command => command is { IsForClients: true, Use: not KeyUse.Read });
        var tested = Cases.SelectMany(one => one.Writes.Split('|')).Select(write => write.Split(' ')[0]);

        Assert.Empty(writes.Select(command => command.Name).Except([.. tested, .. newer], StringComparer.Ordinal));
    }

    [Theory]
    [InlineData(Twins.Plain)]
    [InlineData(Twins.Atomic)]
    public async Task A_write_aborts_a_transaction_if_it_does_in_Redis(int database)
    {
        using var server = await Twins.StartRedisAsync();
        using var watcher = await Twins.ConnectAsync(server, node, database);
        using var writer = await Twins.ConnectAsync(server, node, database);
        List<string> differences = [];
        foreach (var (value, write) in Cases.SelectMany(one => one.Writes.Split('|'), (one, write) => (one.Value, write)))
        {
            if (database == Twins.Plain && !IsPlain(write)) continue;
            foreach (var exists in (bool[])[true, false])
            {
                await watcher.CompareAsync($"DEL k j; {value}; {(exists ? "EXISTS" : "DEL")} k; WATCH k");
                var reply = await writer.DifferenceAsync(write);
                var (expected, actual) = await watcher.RunAsync("MULTI; PING; EXEC");
                if (exists && database == Twins.Plain) expected = InPlainDatabase(value, write) ?? expected;
                if (reply is not null) differences.Add(reply);
                if (expected != actual) differences.Add($"{write} on {(exists ? value : "no key")}: {actual} instead of {expected}");
            }
        }

        Assert.True(differences.Count == 0, string.Join('\n', differences));
    }

    [Fact]
    public async Task Two_connections_with_random_transactions_get_the_replies_of_Redis()
    {
        string[] frame =
        [
            "WATCH key", "WATCH key key", "WATCH key", "UNWATCH", "MULTI", "MULTI", "MULTI", "EXEC", "EXEC", "EXEC", "EXEC", "DISCARD",
            "CLIENT SETNAME text", "MSET key int key", "XINFO STREAM key", "XINFO GROUPS key", "DEL key",
        ];
        string[] known = [.. CommandPatterns.PlainCommands.Concat(CommandPatterns.AtomicCommands).Where(pattern => pattern[0] != '~')];
        using var server = await Twins.StartRedisAsync();
        using var one = await Twins.ConnectAsync(server, node, Twins.Atomic);
        using var other = await Twins.ConnectAsync(server, node, Twins.Atomic, protocol: 3);
        var random = new Random(1);
        List<string> history = [];
        for (var step = 0; step < (LongTests.AreOn ? 12_000 : 1_500); step++)
        {
            // Neighbours in the list are mostly about the same type.
            var pattern = random.Next(3) == 0 ? frame[random.Next(frame.Length)] : known[((step / 6) + random.Next(16)) % known.Length];
            var command = CommandPatterns.Fill(pattern, random);
            var client = random.Next(2) == 0 ? one : other;
            var (expected, actual) = await client.RunAsync(command);
            history.Add($"{(client == one ? 1 : 2)}: {command} -> {expected}");
            if (expected != actual) Assert.Fail($"{string.Join('\n', history.TakeLast(40))}\nbut the node replies {actual}");
        }
    }

    private static bool IsPlain(string write) =>
        RedisCommand.All.ContainsKey(write.Split(' ')[0]) && !write.StartsWith("SORT", StringComparison.Ordinal)
            && write != "MSETNX j 7 k 7";

    private static string? InPlainDatabase(string value, string write) =>
        CountOnlyHere.Contains(write, StringComparer.Ordinal) ? "+OK; +QUEUED; *-1"
        : CountOnlyInRedis.Contains(write, StringComparer.Ordinal) || AddsZeroToShare(value, write) ? "+OK; +QUEUED; *[+PONG]"
        : null;

    private static bool AddsZeroToShare(string value, string write) =>
        value.Contains("INCRBY", StringComparison.Ordinal) && !write.Contains("FLOAT", StringComparison.Ordinal);
}
