using GossipCluster.MultiNode.TestKit;
using GossipCluster.Node.Redis.Tracking;

namespace GossipCluster.Node.Tests.Redis.Tracking;

/// <summary>The cases of client tracking in which a node does more than Redis, or does it in another way.</summary>
[Collection(RedisNodeTests.Name)]
public sealed class TrackingTests(RedisNode node)
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(Twins.Plain, "ON", "GET k", "PEXPIRE k 1")]
    [InlineData(Twins.Plain, "ON", "GET k", "FLUSHALL")]
    [InlineData(Twins.Atomic, "ON", "GET k", "FLUSHDB")]
    [InlineData(Twins.Plain, "ON NOLOOP", "GET k; SET k 2", "SET k 3")]
    [InlineData(Twins.Plain, "ON OPTIN", "MULTI; CLIENT CACHING yes; GET k; EXEC", "DEL k")]
    [InlineData(Twins.Atomic, "ON", "EVAL return(redis.call('GET','k')) 0", "DEL k")]
    [InlineData(Twins.Atomic, "ON", "RPUSH list k; SORT_RO list BY nosort GET *", "DEL k")]
    public async Task A_key_that_was_read_is_invalidated(int database, string mode, string read, string write)
    {
        using var writer = await node.EmptyAsync();
        await writer.RunAsync($"SELECT {database}; SET k 1");
        using var reader = await ConnectAsync(database, mode);
        await reader.RunAsync(read);
        Assert.Empty(await reader.TakeAsync());

        await writer.RunAsync(write);

        Assert.Equal("k", await reader.TakeAsync("k"));
    }

    [Theory]
    [InlineData(Twins.Plain, "ON", "SET k 1 PX 200; GET k")]
    [InlineData(Twins.Atomic, "ON", "MULTI; SET k 1 PX 200; GET k; EXEC")]
    [InlineData(Twins.Plain, "ON BCAST PREFIX k NOLOOP", "SET k 1 PX 1")]
    public async Task A_key_is_invalidated_when_it_has_expired(int database, string mode, string commands)
    {
        using var other = await EmptyAsync();
        using var reader = await ConnectAsync(database, mode);

        await reader.RunAsync(commands);

        Assert.Equal("k", await reader.TakeAsync("k"));
        Assert.Equal("_", await reader.RunAsync("GET k"));
    }

    [Fact]
    public async Task A_large_key_is_tracked_under_the_name_that_a_rename_gave_it()
    {
        using var writer = await node.EmptyAtomicAsync();
        await writer.RunAsync($"RPUSH old {string.Join(' ', Enumerable.Repeat(new string('x', 1000), 2000))}");
        using var reader = await ConnectAsync(Twins.Atomic, "ON");
        await reader.RunAsync("EXISTS old new");

        await writer.RunAsync("RENAME old new");
        Assert.Equal("new old", await reader.TakeAsync("new", "old"));

        await reader.RunAsync("EXISTS old new; LPOP new");
        Assert.Equal("new", await reader.TakeAsync());

        await reader.RunAsync("LLEN new");
        await writer.RunAsync("LPOP new");
        Assert.Equal("new", await reader.TakeAsync("new"));
    }

    [Fact]
    public async Task A_blocked_client_gets_its_invalidations()
    {
        using var writer = await node.EmptyAsync();
        using var reader = await RedisClient.ConnectAsync(node.Port);
        await reader.RunAsync("HELLO 3; CLIENT TRACKING ON NOLOOP; GET k");
        await reader.SendAsync("BLPOP list 0\r\n");
        await Eventually.EqualAsync("1", _ => RedisNode.InfoAsync(writer, "blocked_clients"), writer.Patience, Cancel);

        await writer.RunAsync("SET k 1");

        Assert.Equal(">[invalidate *[k]]", await reader.ReadAsync());
    }

    [Fact]
    public async Task A_write_invalidates_for_the_other_connections_of_a_pool_before_its_reply()
    {
        using var other = await node.EmptyAsync();
        using var reader = await ConnectAsync(Twins.Plain, "ON");
        using var writer = await ConnectAsync(Twins.Plain, "ON");
        await reader.RunAsync("GET k");

        await writer.RunAsync("SET k 1");

        Assert.Equal("k", await reader.TakeAsync());
    }

    [Fact]
    public async Task Everything_is_invalidated_after_reads_that_were_not_tracked()
    {
        using var other = await node.EmptyAtomicAsync();
        using var reader = await ConnectAsync(Twins.Atomic, "OFF");

        await reader.RunAsync("MULTI; CLIENT TRACKING ON; GET k; EXEC");
        Assert.Equal(TrackingRedisClient.Everything, await reader.TakeAsync());

        await reader.RunAsync($"EXISTS {string.Join(' ', Enumerable.Range(0, 1100).Select(number => $"{number}".PadLeft(1000, 'k')))}");
        Assert.Equal(TrackingRedisClient.Everything, await reader.TakeAsync());
    }

    [Fact]
    public async Task Prefixes_are_limited_for_a_client_and_for_the_node()
    {
        using var client = await EmptyAsync();
        var tooMany = await client.RunAsync($"CLIENT TRACKING {WithPrefixes(0)} PREFIX x");
        Assert.Equal("-ERR Too many tracked prefixes: at most 100 are allowed.", tooMany);

        var numbers = Enumerable.Range(0, TrackingSession.NodePrefixesMax / TrackingOptions.PrefixesMax);
        var others = await Task.WhenAll(numbers.Select(number => ConnectAsync(Twins.Plain, WithPrefixes(number))));
        var refusal = await client.RunAsync("CLIENT TRACKING ON BCAST; CLIENT GETREDIR");
        Array.ForEach(others, other => other.Dispose());
        Assert.Equal("-ERR Too many tracked prefixes on this node: at most 1000 are allowed.; :-1", refusal);

        static string WithPrefixes(int owner) =>
            $"ON BCAST {string.Join(' ', Enumerable.Range(0, TrackingOptions.PrefixesMax).Select(number => $"PREFIX {owner}:{number}:"))}";
    }

    [Fact]
    public async Task Info_counts_what_is_tracked_until_its_clients_leave()
    {
        using var observer = await EmptyAsync();
        using var one = await ConnectAsync(Twins.Plain, "ON; MGET a b");
        using var two = await ConnectAsync(Twins.Plain, "ON; MGET a b");
        using var three = await ConnectAsync(Twins.Plain, "ON BCAST PREFIX p");
        Assert.Equal("3 2 4 1", await CountsAsync(observer));

        await one.RunAsync("RESET");
        await three.RunAsync("CLIENT TRACKING OFF");
        Assert.Equal("1 2 2 0", await CountsAsync(observer));

        await two.RunAsync("QUIT");
        await Eventually.EqualAsync("0 0 0 0", _ => CountsAsync(observer), observer.Patience, Cancel);
    }

    private static async Task<string> CountsAsync(RedisClient client)
    {
        var lines = (await client.RunAsync("INFO clients stats")).Split("\r\n");
        var fields = lines.Where(line => line.StartsWith("tracking_", StringComparison.Ordinal));
        return string.Join(' ', fields.Select(line => line.Split(':')[1]));
    }

    /// <summary>Also waits until the tracking clients of earlier tests are gone.</summary>
    private async Task<RedisClient> EmptyAsync()
    {
        var client = await node.EmptyAsync();
        await Eventually.EqualAsync("0 0 0 0", _ => CountsAsync(client), client.Patience, Cancel);
        return client;
    }

    private Task<TrackingRedisClient> ConnectAsync(int database, string mode) =>
        TrackingRedisClient.ConnectAsync(node.Port, $"SELECT {database}; CLIENT TRACKING {mode}");
}
