using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Releases;

/// <summary>Data of every kind that a cluster can store, and the reads that show it.</summary>
/// <param name="cluster">Three nodes.</param>
/// <param name="hasRedis">Whether their version has Redis keys, lists and sorted sets.</param>
/// <param name="hasDecisions">Whether it also has decisions, atomic buckets, regions, eviction, and expiry in all types.</param>
internal sealed class SampleData(ProcessCluster cluster, bool hasRedis, bool hasDecisions = false)
{
    // Seven of at most ten years, so that a backup can be restored also on a machine whose clock is years behind.
    private const int LongSeconds = 7 * 365 * 86_400;
    private const int ShortSeconds = 600;

    // Each node has all keys of these types, so one node alone can show them.
    private static readonly (string Path, string Props)[] Schema =
    [
        ("/types/expiring", """{"datatype":"set","n_val":4,"ttl":0,"retry_window":60}"""),
        ("/types/expiring/buckets/other/props", """{"w":"all","pr":1}"""),
    ];

    private static readonly (string Path, string Props)[] SchemaWithRedis =
        [("/types/lists", """{"datatype":"list"}"""), ("/types/ranks", """{"datatype":"sortedset"}""")];

    private static readonly (string Path, string Props)[] SchemaWithDecisions =
    [
        ("/types/strict", """{"datatype":"map","ttl":0,"evict":true,"regions":"all","decide":"all"}"""),
        ("/types/strict/buckets/other/props", """{"decide":"auto"}"""),
        ("/types/redis/buckets/2/props", """{"decide":"all","multi":"one-key"}"""),
    ];

    private static readonly (string Type, string Json)[] Writes =
    [
        ("counters", """{"increment":5}"""),
        ("sets", """{"add_all":["milk","tea"]}"""),
        ("sets", """{"remove":"milk"}"""),
        ("gsets", """{"add":"a"}"""),
        ("hlls", """{"add_all":["a","b"]}"""),
        ("registers", """{"assign":"Ann"}"""),
        ("caches", """{"base64":"/wA="}"""),
        ("flags", "\"enable\""),
        ("limits", """{"initial":100,"decrement":3}"""),
        ("expiring", """{"add":"a"}"""),
        ("maps", """{"update":{"n_counter":2,"tags_set":{"add":"new"},"paid_flag":"enable","at_map":{"update":{"zip_register":"1"}}}}"""),
    ];

    private static readonly (string Type, string Json)[] WritesWithRedis =
        [("lists", """{"prepend":["a"],"append":["b","c"]}"""), ("ranks", """{"add_all":[["ann",1.5],["bob","-inf"]]}""")];

    // A counter that is removed and then incremented keeps a note about the reset.
    private static readonly (string Type, string Json)[] WritesWithDecisions =
        [("maps", """{"remove":"n_counter"}"""), ("maps", """{"update":{"n_counter":3}}""")];

    // The # stands for the name of the sample. The character ÿ is a byte that is not valid UTF-8.
    private static readonly (string Write, string Read)[] Commands =
    [
        ("SET #:ÿ textÿ", "GET #:ÿ"),
        ("INCRBY #:number 5", "GET #:number"),
        ("INCRBYFLOAT #:float 1.25", "GET #:float"),
        ("HSET #:hash a x; HINCRBY #:hash n 2", "HGETALL #:hash"),
        ("SADD #:set a b; SREM #:set a", "SMEMBERS #:set"),
        ("ZADD #:zset 1 a; ZINCRBY #:zset 2.5 b", "ZRANGE #:zset 0 -1 WITHSCORES"),
        ("RPUSH #:list a b; LPUSH #:list c; RPOP #:list", "LRANGE #:list 0 -1"),
        ("PFADD #:hll a b c", "PFCOUNT #:hll"),
        ("SET #:deleted a; DEL #:deleted", "EXISTS #:deleted"),
        ("SELECT 1; SET #:other b", "SELECT 1; GET #:other"),
    ];

    private static readonly (string Write, string Read)[] CommandsWithDecisions =
    [
        ("SET #:lock a NX; SET #:lock b IFEQ a", "GET #:lock"),
        ("EVAL return(redis.call('hincrby',KEYS[1],'n',2)) 1 #:script", "HGETALL #:script"),
        ("INCRBY #:reset 5; DEL #:reset; INCRBY #:reset 2", "GET #:reset"),
    ];

    private readonly List<string> _names = [];

    /// <summary>The paths of keys that do not expire, and of deleted keys.</summary>
    public IEnumerable<string> Keys =>
        from name in _names
        from path in AllWrites.Select(write => PathOf(write.Type, name)).Append(PathOf("sets", $"{name}-deleted")).Distinct()
        select path;

    /// <summary>The paths of keys that expire.</summary>
    public IEnumerable<string> ExpiringKeys =>
        from name in _names
        from seconds in (int[])[ShortSeconds, LongSeconds]
        from bucket in Known(["expiring/buckets/b"], ["redis/buckets/0"], ["counters/buckets/b"])
        select $"/types/{bucket}/datatypes/{name}-{seconds}";

    /// <summary>The paths of the properties of bucket types and buckets.</summary>
    public IEnumerable<string> Properties =>
        AllSchema.Select(part => part.Path.EndsWith("/props", StringComparison.Ordinal) ? part.Path : $"{part.Path}/props");

    /// <summary>Redis commands that read.</summary>
    public IEnumerable<string> RedisReads => from name in _names from command in AllCommands select With(name, command.Read);

    private IEnumerable<(string Path, string Props)> AllSchema => Known(Schema, SchemaWithRedis, SchemaWithDecisions);

    private IEnumerable<(string Type, string Json)> AllWrites => Known(Writes, WritesWithRedis, WritesWithDecisions);

    private IEnumerable<(string Write, string Read)> AllCommands => Known([], Commands, CommandsWithDecisions);

    /// <summary>Creates the bucket types. Call it first.</summary>
    public async Task CreateTypesAsync()
    {
        foreach (var (path, props) in AllSchema) await cluster[0].ChangeAsync(HttpMethod.Put, path, $$"""{"props":{{props}}}""");
    }

    /// <summary>Writes one key of each kind: through one node without idempotency keys, and through another with them.</summary>
    public async Task WriteAsync(string name)
    {
        _names.Add(name);
        foreach (var node in cluster.Take(2))
        {
            Guid? NewId() => node == cluster[0] ? null : Guid.CreateVersion7();
            foreach (var (type, json) in AllWrites) await node.ChangeAsync(HttpMethod.Post, $"{PathOf(type, name)}?w=all", json, NewId());
            foreach (var (write, _) in AllCommands) await WriteRedisAsync(node, With(name, write));
        }

        foreach (var seconds in (int[])[ShortSeconds, LongSeconds])
        {
            await cluster[2].ChangeAsync(HttpMethod.Post, $"{PathOf("expiring", $"{name}-{seconds}")}?ttl={seconds}", """{"add":"a"}""");
            if (hasRedis) await WriteRedisAsync(cluster[2], $"SET {name}-{seconds} a EX {seconds}");
            var decided = $"{PathOf("counters", $"{name}-{seconds}")}?ttl={seconds}&w=decide";
            foreach (var node in hasDecisions ? cluster.Take(2) : [])
                await node.ChangeAsync(HttpMethod.Post, decided, "1", Guid.CreateVersion7());
        }

        await cluster[2].ChangeAsync(HttpMethod.Post, $"{PathOf("sets", $"{name}-deleted")}?w=all", """{"add":"a"}""");
    }

    /// <summary>Deletes one key of each sample. A backup that was made before still has it.</summary>
    public async Task DeleteAsync()
    {
        foreach (var name in _names) await cluster[2].ChangeAsync(HttpMethod.Delete, $"/types/sets/buckets/b/keys/{name}-deleted", null);
    }

    private T[] Known<T>(T[] always, T[] withRedis, T[] withDecisions) =>
        [.. always, .. hasRedis ? withRedis : [], .. hasDecisions ? withDecisions : []];

    private static Task WriteRedisAsync(ClusterNode node, string commands) => Eventually.TrueAsync(
        async _ => await node.RedisAsync(commands) is var replies && replies.Split("; ").Any(reply => reply[0] == '-') ? replies : null,
        TimeSpan.FromSeconds(60),
        TestContext.Current.CancellationToken);

    private static string With(string name, string commands) => commands.Replace("#", name, StringComparison.Ordinal);

    private static string PathOf(string type, string key) => $"/types/{type}/buckets/b/datatypes/{key}";
}
