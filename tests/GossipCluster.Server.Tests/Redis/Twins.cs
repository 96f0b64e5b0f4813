using System.Text.RegularExpressions;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Node.Tests.Redis;

/// <summary>One connection to Redis and one to a node, which get the same commands. Errors are compared by their text too.</summary>
internal sealed partial class Twins(RedisClient redis, RedisClient ours) : IDisposable
{
    public const int Plain = 0;
    public const int Atomic = 16;

    public RedisClient Redis => redis;

    public RedisClient Ours => ours;

    public RedisClient[] Both => [redis, ours];

    // Ids, addresses, times and sizes of buffers; and fields that only Redis 7.2 has.
    [GeneratedRegex(@"(?<=\b(id|addr|laddr|fd|age|idle|qbuf|qbuf-free|[a-z]+-mem|rb[sp]|obl|oll|omem|events)=)\S+| lib-(name|ver)=\S*",
        RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex OfOneServer { get; }

    // A node has no radix tree, and only estimates these fields of XINFO.
    [GeneratedRegex(@"radix-tree-\w+ \S+ ", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex OfRadixTree { get; }

    [GeneratedRegex(@"(?<=entries-read \S+ lag )[^ \]]+", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex Lag { get; }

    public static Task<RedisServer> StartRedisAsync() => RedisServer.StartAsync("--databases", "32");

    /// <summary>Connects to both, and empties the database.</summary>
    public static async Task<Twins> ConnectAsync(RedisServer server, RedisNode node, int database, int protocol = 2)
    {
        var ours = await (database == Atomic ? node.EmptyAtomicAsync() : node.EmptyAsync());
        var twins = new Twins(await RedisClient.ConnectAsync(server.Port), ours);
        await twins.RunAsync($"HELLO {protocol}; SELECT {database}; FLUSHDB");
        return twins;
    }

    public static string WithoutOwnValues(string reply) =>
        WithoutLag(OfRadixTree.Replace(OfOneServer.Replace(reply, string.Empty), string.Empty));

    /// <summary>Redis estimates the lag of a group. That of a node is exact, which <c>GroupLagTests</c> checks.</summary>
    public static string WithoutLag(string reply) => Lag.Replace(reply, string.Empty);

    /// <summary>The replies, without what differs between any two servers.</summary>
    public async Task<(string Redis, string Ours)> RunAsync(string commands)
    {
        var replies = await Task.WhenAll(redis.RunAsync(commands), ours.RunAsync(commands));
        return (WithoutOwnValues(replies[0]), WithoutOwnValues(replies[1]));
    }

    /// <summary>Describes how the replies differ; null if they are equal.</summary>
    public async Task<string?> DifferenceAsync(string commands) => await RunAsync(commands) is var (expected, actual) && expected != actual
        ? $"{commands}\n  Redis: {expected}\n  node:  {actual}"
        : null;

    public async Task CompareAsync(string commands)
    {
        if (await DifferenceAsync(commands) is { } difference) Assert.Fail(difference);
    }

    public void Dispose()
    {
        redis.Dispose();
        ours.Dispose();
    }
}
