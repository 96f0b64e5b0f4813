using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Node.Tests.Redis;

/// <summary>What one connection sees of another and does to it, in Redis and on a node.</summary>
[Collection(RedisNodeTests.Name)]
public sealed class ClientOracleTests(RedisNode node)
{
    [Theory]
    [InlineData("CLIENT SETNAME worker")]
    [InlineData("SELECT 3; GET a")]
    [InlineData("MULTI; SET a 1; GET a")]
    [InlineData("SUBSCRIBE a; PSUBSCRIBE b*")]
    [InlineData("SUBSCRIBE a; RESET")]
    public async Task The_list_shows_the_state_of_another_client(string commands)
    {
        using var server = await Twins.StartRedisAsync();
        using var observer = await Twins.ConnectAsync(server, node, Twins.Plain);
        using var other = await Twins.ConnectAsync(server, node, Twins.Plain);
        var ids = await IdsOfAsync(other);

        await other.CompareAsync(commands);

        var lines = await RunEachAsync(observer, side => $"CLIENT LIST ID {ids[side]}");
        Assert.Equal(Twins.WithoutOwnValues(lines[0]), Twins.WithoutOwnValues(lines[1]));
    }

    [Theory]
    [InlineData(Twins.Plain, "BLPOP a 0")]
    [InlineData(Twins.Atomic, "BZPOPMIN a 0")]
    [InlineData(Twins.Atomic, "BLMOVE a b LEFT LEFT 0")]
    [InlineData(Twins.Atomic, "XREAD BLOCK 0 STREAMS a $")]
    public async Task A_blocked_client_is_woken_and_then_disconnected(int database, string command)
    {
        using var server = await Twins.StartRedisAsync();
        using var admin = await Twins.ConnectAsync(server, node, database);
        using var worker = await Twins.ConnectAsync(server, node, database);
        var ids = await IdsOfAsync(worker);
        Assert.Equal([":0", ":0"], await RunEachAsync(admin, side => $"CLIENT UNBLOCK {ids[side]}"));

        foreach (var end in (string[])["UNBLOCK ID", "UNBLOCK ID ERROR", "KILL TYPE normal id ID"])
        {
            var waiting = worker.RunAsync(command);
            await Eventually.EqualAsync(true, _ => AreBlockedAsync(), admin.Ours.Patience, TestContext.Current.CancellationToken);

            var counts = await RunEachAsync(admin, side => $"CLIENT {end.Replace("ID", ids[side], StringComparison.Ordinal)}");

            Assert.Equal([":1", ":1"], counts);
            var (expected, actual) = await waiting;
            Assert.Equal(expected, actual);
        }

        Assert.Equal([":0", ":0"], await RunEachAsync(admin, side => $"CLIENT KILL ID {ids[side]}"));

        async Task<bool> AreBlockedAsync() => Array.TrueForAll(
            await RunEachAsync(admin, side => $"CLIENT LIST ID {ids[side]}"), line => line.Contains("flags=b", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_client_that_kills_itself_gets_the_reply_first()
    {
        using var server = await Twins.StartRedisAsync();
        using var twins = await Twins.ConnectAsync(server, node, Twins.Plain);
        var ids = await IdsOfAsync(twins);

        var replies = await RunEachAsync(twins, side => $"CLIENT KILL ID {ids[side]}; CLIENT KILL ID {ids[side]} SKIPME no");

        Assert.Equal([":0; :1", ":0; :1"], replies);
        Assert.Equal([RedisClient.Closed, RedisClient.Closed], await Task.WhenAll(twins.Both.Select(client => client.ReadAsync())));
    }

    [Theory]
    [InlineData("CLIENT REPLY OFF|INCR a|FOO|MULTI|INCR a|EXEC|CLIENT REPLY SKIP|CLIENT REPLY ON|INCR a")]
    [InlineData("CLIENT REPLY SKIP|INCR a|INCR a|CLIENT REPLY SKIP|CLIENT REPLY SKIP|INCR a|INCR a")]
    [InlineData("CLIENT REPLY SKIP|CLIENT REPLY ON|INCR a|CLIENT REPLY OFF|INCR a|RESET|INCR a")]
    public async Task A_client_gets_only_the_replies_that_it_wants(string commands)
    {
        using var server = await Twins.StartRedisAsync();
        using var twins = await Twins.ConnectAsync(server, node, Twins.Plain);

        var replies = await Task.WhenAll(twins.Both.Select(async client =>
        {
            await client.SendAsync($"{commands}|ECHO end|".Replace("|", "\r\n", StringComparison.Ordinal));
            List<string> all = [];
            while (all is not [.., "end" or RedisClient.Closed]) all.Add(await client.ReadAsync());
            return all;
        }));

        Assert.Equal(replies[0], replies[1]);
    }

    private static async Task<string[]> IdsOfAsync(Twins twins) => [.. (await RunEachAsync(twins, _ => "CLIENT ID")).Select(id => id[1..])];

    /// <summary>For commands with ids, which differ between the two servers.</summary>
    private static Task<string[]> RunEachAsync(Twins twins, Func<int, string> commandsOf) =>
        Task.WhenAll(twins.Both.Select((client, side) => client.RunAsync(commandsOf(side))));
}
