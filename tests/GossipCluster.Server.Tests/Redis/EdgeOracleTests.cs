namespace GossipCluster.Node.Tests.Redis;

/// <summary>Commands with unusual and wrong arguments, each on a new connection. The texts of errors must be those of Redis too.</summary>
[Collection(RedisNodeTests.Name)]
public sealed class EdgeOracleTests(RedisNode node)
{
    private static readonly string[] Clients =
    [
        "CLIENT", "CLIENT ID x", "CLIENT GETNAME", "CLIENT GETNAME x", "CLIENT SETNAME", "CLIENT SETNAME a b",
        "CLIENT SETNAME a; CLIENT GETNAME; CLIENT SETNAME ; CLIENT GETNAME", "CLIENT SETNAME a\tb", "CLIENT INFO", "CLIENT INFO x",
        "CLIENT LIST TYPE", "CLIENT LIST TYPE foo", "CLIENT LIST TYPE master", "CLIENT LIST ID", "CLIENT LIST ID x", "CLIENT LIST ID 0",
        "CLIENT LIST ID -1", "CLIENT LIST ID 999999", "CLIENT LIST x", "client foo", "CLIENT NO-EVICT x", "CLIENT REPLY ON",
        "CLIENT REPLY x", "CLIENT GETREDIR", "CLIENT TRACKINGINFO", "CLIENT TRACKING off", "CLIENT CACHING yes", "CLIENT UNPAUSE",
        "CLIENT UNBLOCK 99999", "CLIENT UNBLOCK x", "CLIENT KILL ID 99999", "CLIENT KILL 127.0.0.1:1", "CLIENT KILL ID 0",
        "CLIENT KILL TYPE foo", "CLIENT KILL USER ann", "CLIENT KILL ID 1 ADDR", "CLIENT KILL SKIPME x", "CLIENT UNBLOCK 1 x",
        "CLIENT UNBLOCK 1 ERROR x", "CLIENT NO-EVICT off", "CLIENT TRACKING x",
        "CLIENT SETNAME a; SELECT 1; WATCH a; MULTI; RESET; CLIENT INFO; CLIENT GETNAME; EXEC",
        "SUBSCRIBE c; CLIENT GETNAME; GET a; RESET; PUBLISH c m",
    ];

    private static readonly string[] Transactions =
    [
        "MULTI; CLIENT SETNAME a; CLIENT GETNAME; EXEC", "MULTI; CLIENT foo; EXEC", "MULTI; CLIENT SETNAME; EXEC", "MULTI; MULTI; EXEC",
        "MULTI; WATCH a; EXEC", "EXEC", "DISCARD", "MULTI; EXEC x; EXEC", "MULTI; DISCARD x; EXEC", "MULTI x", "MULTI; MULTI x; EXEC",
        "MULTI; WATCH; EXEC", "EXEC x", "UNWATCH x", "MULTI; FOO a b; EXEC", "FOO", "foo a b", "MULTI; GET; EXEC",
        "MULTI; SET a 1 foo; EXEC", "MULTI; MSET a 1 b; EXEC", "MULTI; PING a b; EXEC", "MULTI; ECHO a; PING b; EXEC",
        "MULTI; ROLE; EXEC", "MULTI; WAIT 0 0; EXEC", "MULTI; CONFIG GET timeout; EXEC", "MULTI; PUBSUB NUMPAT; EXEC",
        "MULTI; EVAL return(1) 0; EXEC", "MULTI; EVAL return(1) x; EXEC", "MULTI; EVAL foo( 0; EXEC", "MULTI; BLPOP a x; EXEC",
        "MULTI; BLPOP a -1; EXEC", "MULTI; LMPOP 0 a LEFT; EXEC", "MULTI; LMPOP 1 a UP; EXEC", "MULTI; SINTERCARD 0 a; EXEC",
        "MULTI; ZUNION 2 a; EXEC", "MULTI; ZUNION 0 a; EXEC", "MULTI; SORT a foo; EXEC", "MULTI; HSET a b c d; EXEC",
        "MULTI; MSETNX a 1 b; EXEC", "MULTI; UNWATCH; EXEC", "MULTI; RESET; EXEC", "RESET", "WATCH a; SET a 1; EXEC; MULTI; EXEC",
        "WATCH a; SET a 1; DISCARD; MULTI; EXEC", "WATCH a; SET a 1; MULTI; FOO; EXEC; MULTI; EXEC",
        "WATCH a; SET a 1; MULTI; UNWATCH; EXEC", "WATCH a; SET a 1; WATCH a; MULTI; EXEC", "WATCH a a; MULTI; EXEC",
        "MULTI; PUBLISH a b; EXEC", "HELLO x", "HELLO 4", "HELLO 2 foo", "HELLO 2 SETNAME", "HELLO 2 AUTH a", "WAIT x 0", "WAIT 0 -1",
        "SELECT x", "MULTI; COMMAND foo; EXEC", "MULTI; CONFIG foo; EXEC", "CONFIG GET", "MULTI; TIME x; EXEC", "FLUSHDB x",
        "MULTI; SET a 1; MSET a 2 b; INCR a; EXEC", "SINTERCARD 2 a", "ZINTERCARD 0 a", "ZINTERCARD 2 a", "ZUNION x a",
        "ZUNIONSTORE a 0 b", "ZDIFF 0 a",
    ];

    private static readonly string[] Streams =
    [
        "XADD s 1-1 a", "XADD s 1-1 a b c", "XADD s x a b", "XADD s 0-0 a b", "XADD s 0-* a b", "XADD s 0 a b", "XADD s - a b",
        "XADD s + a b", "XADD s 9-+1 a b", "XADD s +9 a b", "XADD s 09-01 a b", "XADD s 5-* a b", "XADD s 4-* a b", "XADD s 9- a b",
        "XADD s -9 a b", "XADD s MAXLEN x 9 a b", "XADD s MAXLEN -1 9 a b", "XADD s MAXLEN ~ 1 9 a b; XLEN s",
        "XADD s MAXLEN = 1 9 a b; XLEN s", "XADD s MAXLEN 0 9 a b; XLEN s; EXISTS s", "XADD s MAXLEN 1 LIMIT 1 9 a b",
        "XADD s LIMIT 0 9 a b", "XADD s LIMIT 1 9 a b", "XADD s MAXLEN 1 MAXLEN 2 9 a b", "XADD s MINID - 9 a b", "XADD s MINID x 9 a b",
        "XADD s NOMKSTREAM MAXLEN 1", "XADD s MAXLEN 1 9 a", "XADD n NOMKSTREAM 1 a b", "XADD k 1 a b", "XADD k x a b",
        "XADD s 18446744073709551615-18446744073709551615 a b; XADD s * a b; XADD s 1 a b", "XADD s 18446744073709551616 a b",
        "XADD n 0-* a b; XADD n 0-* a b", "XTRIM s MAXLEN", "XTRIM s MAXLEN ~", "XTRIM s MAXLEN ~ 1", "XTRIM s MAXLEN ~ 0",
        "XTRIM s MINID ~ 9", "XTRIM s MAXLEN ~ 0 LIMIT 1", "XTRIM s MAXLEN 1 x", "XTRIM s foo 1", "XTRIM s LIMIT 0", "XTRIM s LIMIT 1",
        "XTRIM s LIMIT -1", "XTRIM n MAXLEN 0", "XTRIM n MAXLEN x", "XTRIM k MAXLEN 0", "XTRIM k MAXLEN x", "XTRIM s MAXLEN 1 NOMKSTREAM",
        "XTRIM s MINID +", "XDEL s x", "XDEL n x", "XDEL s 1-1 x; XLEN s", "XDEL s -", "XDEL s 1-1 1-1", "XDEL k 1", "XDEL s 1", "XLEN k",
        "XLEN n", "XRANGE s - + COUNT", "XRANGE s - + COUNT 0", "XRANGE n - + COUNT 0", "XRANGE s - + COUNT -1", "XRANGE s - + COUNT x",
        "XRANGE s - + foo", "XRANGE s (- +", "XRANGE s - (+", "XRANGE s ( +", "XRANGE s + -", "XRANGE s (0-0 (0-0", "XRANGE s - (0",
        "XRANGE s (1 +", "XRANGE s - (3", "XRANGE s x +", "XRANGE k x +", "XRANGE k - +", "XRANGE s 1-* +",
        "XRANGE s - + COUNT 1 COUNT 2", "XREVRANGE s + - COUNT 1", "XREVRANGE s - +", "XREVRANGE s (5 (1",
        "XRANGE s (18446744073709551615-18446744073709551615 +", "XREAD STREAMS s", "XREAD STREAMS s 0 1", "XREAD STREAMS s >",
        "XREAD STREAMS s x", "XREAD STREAMS s -", "XREAD STREAMS s +", "XREAD STREAMS n x", "XREAD STREAMS k 0", "XREAD STREAMS k x",
        "XREAD STREAMS s k 0 $", "XREAD STREAMS s s 0 3", "XREAD STREAMS s $", "XREAD COUNT x STREAMS s 0", "XREAD COUNT -1 STREAMS s 0",
        "XREAD COUNT 0 STREAMS s 0", "XREAD BLOCK -1 STREAMS s 0", "XREAD BLOCK x STREAMS s 0", "XREAD BLOCK 1 STREAMS s 0",
        "XREAD BLOCK 1 STREAMS n 0", "XREAD BLOCK 1 STREAMS n x", "XREAD BLOCK 1 STREAMS k $", "XREAD BLOCK 1 STREAMS s >",
        "XREAD BLOCK 9223372036854775807 STREAMS s 0", "XREAD GROUP a b STREAMS s 0", "XREAD NOACK STREAMS s 0", "XREAD foo STREAMS s 0",
        "XREAD COUNT 1 foo", "XREAD COUNT 1 COUNT", "XREAD COUNT 1 STREAMS", "XINFO STREAM s", "XINFO STREAM n", "XINFO STREAM k",
        "XINFO STREAM s FULL", "XINFO STREAM s foo", "XINFO STREAM", "XINFO GROUPS s", "XINFO GROUPS n", "XINFO CONSUMERS s g",
        "XINFO foo s", "XINFO foo", "XINFO", "XSETID s 9; XADD s 9-* a b", "XSETID s 1", "XSETID n 1", "XSETID k 1", "XSETID s x",
        "XSETID s 9 foo", "XDEL s 5-0; XSETID s 4; XADD s 4-* a b", "XTRIM s MAXLEN 0; XSETID s 1; XSETID s 0",
        "XTRIM s MAXLEN 0; TYPE s; XINFO STREAM s; XRANGE s - +; XADD s 5 a b; RENAME s t; XADD t 5 a b",
        "LLEN s; GET s; SORT s; RPUSH s a; LMOVE s t LEFT LEFT; BLPOP s 1; SUNION s; ZUNION 1 s; PFCOUNT s; MGET s",
        "SCAN 0 TYPE stream COUNT 1000", "EXPIRE s 100; XADD s 9 a b; TTL s; XTRIM s MAXLEN 0; TTL s",
        "MULTI; XADD s 1 a b; XADD s 9 a b; XREAD STREAMS s 5; XREAD foo a b; XINFO STREAM n; EXEC", "MULTI; XINFO foo; EXEC",
        "MULTI; XREAD BLOCK x STREAMS s 0; EXEC", "MULTI; LMOVE a b UP UP; EXEC", "MULTI; BLMOVE a b LEFT LEFT x; EXEC",
        "MULTI; DBSIZE; EXEC", "MULTI; KEYS s; EXEC", "MULTI; FLUSHDB; EXEC", "MULTI; FLUSHDB x; EXEC",
        "MULTI; SCAN 0 MATCH s COUNT 1000; EXEC",
        "XINFO STREAM s FULL COUNT 1", "XINFO STREAM s FULL COUNT 0", "XINFO STREAM s FULL COUNT", "XINFO GROUPS k", "XSETID s 5",
    ];

    [Theory]
    [InlineData(Twins.Plain, 2)]
    [InlineData(Twins.Atomic, 3)]
    public Task Commands_on_clients_get_the_replies_of_Redis(int database, int protocol) =>
        CompareAsync(Clients, database, protocol, "PING");

    [Theory]
    [InlineData(Twins.Plain, 3)]
    [InlineData(Twins.Atomic, 2)]
    public Task Transactions_get_the_replies_of_Redis(int database, int protocol) => CompareAsync(Transactions, database, protocol, "PING");

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public Task Commands_on_streams_get_the_replies_of_Redis(int protocol) =>
        CompareAsync(Streams, Twins.Atomic, protocol, "XADD s 1-1 a b; XADD s 3-5 c d; XADD s 5-0 e f; SET k 1");

    private async Task CompareAsync(string[] pipelines, int database, int protocol, string preparation)
    {
        using var server = await Twins.StartRedisAsync();
        List<string> differences = [];
        foreach (var pipeline in pipelines)
        {
            using var twins = await Twins.ConnectAsync(server, node, database, protocol);
            await twins.CompareAsync(preparation);
            if (await twins.DifferenceAsync(pipeline) is { } difference) differences.Add(difference);
        }

        Assert.True(differences.Count == 0, string.Join('\n', differences));
    }
}
