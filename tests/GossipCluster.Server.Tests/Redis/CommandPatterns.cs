namespace GossipCluster.Node.Tests.Redis;

/// <summary>Commands for comparisons with Redis.</summary>
/// <remarks>Words in lower case stand for random arguments. Replies after a tilde have no defined order.</remarks>
internal static class CommandPatterns
{
    public static readonly string[] PlainCommands =
    [
        "SET key text", "SET key int", "SET key text XX", "SET key int GET", "SET key int KEEPTTL", "SET key text EXAT time",
        "GET key", "GETSET key int", "GETDEL key", "GETEX key PERSIST", "GETEX key EXAT time",
        "SET key text NX", "SET key int NX GET", "SET key text NX EXAT time", "SETNX key text", "SUBSTR key int int",
        "APPEND key text", "STRLEN key", "GETRANGE key int int", "SETRANGE key int text", "INCR key",
        "DECRBY key int", "INCRBYFLOAT key real", "MGET key key", "MSET key int key text",
        "DEL key key", "EXISTS key key", "TYPE key", "EXPIREAT key time", "EXPIREAT key time GT",
        "EXPIREAT key time NX", "EXPIREAT key 1", "PERSIST key", "PEXPIRETIME key", "~KEYS *",
        "HSET key text int", "HSET key text text text int", "HGET key text", "HMGET key text text", "HDEL key text text",
        "HINCRBY key text int", "HINCRBYFLOAT key text real", "HLEN key", "HSTRLEN key text", "~HGETALL key",
        "HSETNX key text int", "SINTERCARD 2 key key", "ZUNION 2 key key WITHSCORES",
        "SADD key text text", "SREM key text text", "SISMEMBER key text", "SMISMEMBER key text text", "SCARD key",
        "~SMEMBERS key", "~SUNION key key", "~SDIFF key key", "SUNIONSTORE key key key",
        "LPUSH key text text", "RPUSH key text text text", "RPUSHX key text", "LPOP key", "RPOP key int",
        "LRANGE key int int", "LINDEX key int", "LLEN key", "LTRIM key int int", "LREM key int text",
        "LPOS key text", "LPOS key text RANK int COUNT int", "LPOS key text MAXLEN int", "LMPOP 2 key key RIGHT COUNT int",
        "ZADD key real text real text", "ZADD key NX real text", "ZADD key GT CH real text",
        "ZADD key XX INCR real text", "ZINCRBY key real text",
        "ZREM key text", "ZSCORE key text", "ZMSCORE key text text", "ZCARD key",
        "ZRANK key text", "ZREVRANK key text", "ZCOUNT key bound bound",
        "ZRANGE key int int WITHSCORES", "ZREVRANGE key int int", "ZRANGE key bound bound BYSCORE REV LIMIT int int",
        "ZRANGEBYSCORE key bound bound WITHSCORES", "ZPOPMIN key", "ZPOPMAX key 2",
        "ZREMRANGEBYRANK key int int", "ZREMRANGEBYSCORE key bound bound",
        "ZADD key real text real text real text", "ZMPOP 2 key key MIN COUNT 2", "ZINTERCARD 2 key key LIMIT int", "ZDIFF 2 key key",
        "ZINTER 2 key key WEIGHTS 2 1 AGGREGATE MAX WITHSCORES", "ZUNIONSTORE key 2 key key", "ZDIFFSTORE key 2 key key",
        "SORT key", "SORT key ALPHA DESC", "SORT_RO key LIMIT int int ALPHA", "~SORT key BY nosort", "MSETNX key text",
    ];

    // Each group of an atomic database fills keys and then uses them.
    public static readonly string[] AtomicCommands =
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

    /// <summary>A command with random arguments.</summary>
    public static string Fill(string pattern, Random random) =>
        string.Join(' ', pattern.TrimStart('~').Split(' ').Select(word => random.GetItems(Values.GetValueOrDefault(word, [word]), 1)[0]));
}
