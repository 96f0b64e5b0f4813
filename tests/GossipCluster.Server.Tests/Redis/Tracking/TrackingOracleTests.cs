using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Node.Tests.Redis.Tracking;

/// <summary>Random commands of tracking clients get the replies and the invalidations of Redis.</summary>
[Collection(RedisNodeTests.Name)]
public sealed class TrackingOracleTests(RedisNode node)
{
    private static readonly int Rounds = LongTests.AreRequested ? 3 : 1;

    private static readonly string[] Options =
    [
        "BCAST", "bcast", "BCAST PREFIX a", "OPTIN", "OPTOUT", "NOLOOP", "PREFIX ab", "PREFIX b BCAST", "PREFIX", "REDIRECT", "REDIRECT x",
        "REDIRECT 0", "REDIRECT 999999", "x",
    ];

    private static readonly string[] Others =
    [
        "CLIENT CACHING yes", "CLIENT CACHING NO", "CLIENT CACHING x", "CLIENT CACHING", "CLIENT GETREDIR", "CLIENT GETREDIR x", "GET a",
        "CLIENT TRACKING", "CLIENT INFO", "NOSUCH", "RESET", "MULTI; CLIENT TRACKINGINFO; EXEC", "MULTI; CLIENT TRACKING off; EXEC",
    ];

    // The first letter of a key gives its type. "@" is one of three digits with a tag, "~" the tag, and "#" a new number.
    private static readonly string[] Reads =
    [
        "GET s@", "MGET s@ s@", "EXISTS s@ h@", "STRLEN s@", "TTL h@", "TYPE l@", "HGET h@ f", "LLEN l@", "SINTERCARD 2 t@ t@",
        "ZUNION 2 z@ z@", "MULTI; GET s@; HLEN h@; EXEC", "EVAL_RO return(redis.call('GET',KEYS[1])) 1 s@", "LLEN s@", "DBSIZE", "KEYS s@",
        "EVAL return(redis.call('GET',KEYS[1])) 1 s@", "WATCH s@; UNWATCH", "CLIENT CACHING yes; GET s@; HLEN h@",
        "CLIENT CACHING no; GET s@; HLEN h@", "CLIENT CACHING yes; MULTI; GET s@; LLEN l@; EXEC",
        "GETBIT s@ 3", "BITCOUNT s@", "LCS s@ s@ LEN", "GEODIST g@ a b", "GEORADIUS_RO g@ 50 50 1 km",
    ];

    // None removes the last member of a key. The node deletes the rest of such a key later, and invalidates it again.
    private static readonly string[] Writes =
    [
        "SET s@ #", "SETNX s@ #", "MSET s@ # s@ #", "INCR s@", "DEL s@ h@ t@", "GETDEL s@", "HSET h@ f # g 1", "HDEL h@ f", "RPUSH l@ #",
        "LPUSHX l@ #", "SADD t@ #", "ZADD z@ # m#", "EXPIRE s@ 1#000", "MULTI; GET s@; SET s@ #; EXEC", "GET s@; INCR s@",
        "SADD t1~ #; SUNIONSTORE t0~ t1~", "GEOADD g@ 1 2 m#",
    ];

    private static readonly string[] AtomicReads =
        [.. Reads, "XLEN x@", "XREAD COUNT 1 STREAMS x@ x@ 0 0", "SORT_RO l@", "XPENDING x@ none"];

    private static readonly string[] AtomicWrites =
        [.. Writes, "RENAME s0~ s1~", "COPY l0~ l1~", "XADD x@ #-1 f v", "EVAL return(redis.call('INCR','s@')) 0"];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Options_are_read_as_in_Redis(int protocol)
    {
        using var server = await Twins.StartRedisAsync();
        using var twins = await Twins.ConnectAsync(server, node, Twins.Plain, protocol);
        var random = new Random(protocol);

        for (var step = 0; step < 300 * Rounds; step++)
        {
            string[] words = [Pick(random, ["on", "ON", "on", "off", "x"]), .. random.GetItems(Options, random.Next(3))];
            var command = random.Next(2) == 0 ? $"CLIENT TRACKING {string.Join(' ', words)}" : Pick(random, Others);
            await twins.CompareAsync($"{command}; CLIENT TRACKINGINFO");
            if (command == "RESET") await twins.RunAsync($"HELLO {protocol}");
        }
    }

    [Theory]
    [InlineData(Twins.Plain, "ON")]
    [InlineData(Twins.Plain, "ON OPTIN")]
    [InlineData(Twins.Plain, "ON BCAST NOLOOP")]
    [InlineData(Twins.Plain, "ON BCAST PREFIX s PREFIX l1")]
    [InlineData(Twins.Atomic, "ON")]
    [InlineData(Twins.Atomic, "ON OPTOUT")]
    [InlineData(Twins.Atomic, "ON BCAST NOLOOP")]
    public async Task The_same_keys_are_invalidated_as_in_Redis(int database, string mode)
    {
        using var server = await Twins.StartRedisAsync();
        using var writer = await Twins.ConnectAsync(server, node, database);
        await Eventually.EqualAsync("0", _ => RedisNode.InfoAsync(writer.Ours, "tracking_clients"), writer.Ours.Patience, Cancel);
        using var redis = await TrackingRedisClient.ConnectAsync(server.Port, $"SELECT {database}; CLIENT TRACKING {mode}");
        using var ours = await TrackingRedisClient.ConnectAsync(node.Port, $"SELECT {database}; CLIENT TRACKING {mode}");
        var random = new Random(database + mode.Length);
        var (reads, writes) = database == Twins.Atomic ? (AtomicReads, AtomicWrites) : (Reads, Writes);

        // The node still cleans up after earlier tests, which invalidates their keys.
        var tag = $"_{Guid.NewGuid():N}";
        ours.Ignores = name => name != TrackingRedisClient.Everything && !name.EndsWith(tag, StringComparison.Ordinal);

        for (var step = 1; step <= 100 * Rounds; step++)
        {
            var isRead = random.Next(2) == 0;
            var commands = Fill(Pick(random, isRead ? reads : writes), random, step).Replace("~", tag, StringComparison.Ordinal);

            // The node may report the two writes of a pipeline together or one by one, so the other client sends none.
            var isOwn = isRead || random.Next(2) == 0 || commands.Contains(';', StringComparison.Ordinal);

            // With BCAST, Redis does not count the writes of a script as those of its client.
            if (mode == "ON BCAST NOLOOP" && commands.Contains("'INCR'", StringComparison.Ordinal)) isOwn = false;
            if (isOwn) Assert.Equal($"{commands}: {await redis.RunAsync(commands)}", $"{commands}: {await ours.RunAsync(commands)}");
            else await writer.CompareAsync(commands);

            // Own writes need no wait.
            var expected = await redis.TakeAsync();
            var actual = await ours.TakeAsync(isOwn ? [] : expected.Split(' ', StringSplitOptions.RemoveEmptyEntries));
            Assert.Equal($"{step} {commands}: {expected}", $"{step} {commands}: {actual}");
        }
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public async Task A_redirect_gets_the_messages_of_Redis_until_it_breaks(int protocol)
    {
        using var server = await Twins.StartRedisAsync();
        using var target = await Twins.ConnectAsync(server, node, Twins.Plain, protocol);
        using var reader = await Twins.ConnectAsync(server, node, Twins.Plain, protocol: 3);

        Assert.Equal(await RedirectAsync(reader.Redis, target.Redis), await RedirectAsync(reader.Ours, target.Ours));
    }

    private static async Task<string> RedirectAsync(RedisClient reader, RedisClient target)
    {
        var id = (await target.RunAsync("CLIENT ID"))[1..];
        string[] seen =
        [
            await target.RunAsync("SUBSCRIBE __redis__:invalidate"),
            await reader.RunAsync($"CLIENT TRACKING on REDIRECT {id} REDIRECT {id}; CLIENT TRACKING on REDIRECT {id}; CLIENT GETREDIR"),
            await reader.RunAsync("GET \u00ff; SET \u00ff v"),
            await target.ReadAsync(),
            await reader.RunAsync($"GET k; CLIENT KILL ID {id}"),

            // A push may come before or after the reply to the write that has caused it.
            .. new[] { await reader.RunAsync("SET k v"), await reader.ReadAsync() }.Order(StringComparer.Ordinal),
            await reader.RunAsync("CLIENT TRACKINGINFO"),
            Twins.WithoutOwnValues(await reader.RunAsync("CLIENT INFO")),
        ];
        return string.Join('\n', seen)
            .Replace($":{id}", ":ID", StringComparison.Ordinal)
            .Replace($"redir={id}", "redir=ID", StringComparison.Ordinal);
    }

    private static string Pick(Random random, string[] from) => from[random.Next(from.Length)];

    private static string Fill(string pattern, Random random, int step) =>
        string.Concat(pattern.Select(letter => letter switch { '@' => $"{random.Next(3)}~", '#' => $"{step}", _ => $"{letter}" }));
}
