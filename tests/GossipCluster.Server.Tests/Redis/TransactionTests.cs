using System.Net.Http.Json;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Node.Redis;

namespace GossipCluster.Node.Tests.Redis;

[Collection(RedisNodeTests.Name)]
public sealed class TransactionTests(RedisNode node)
{
    [Theory]
    [InlineData("PING", "SET k 1")]
    [InlineData("SET k 1", "SET k 1")]
    [InlineData("SET k 1", "DEL k")]
    [InlineData("SET k 1", "EXPIRE k 99")]
    [InlineData("INCR k", "INCR k")]
    [InlineData("SADD k a b", "SREM k a")]
    public async Task After_a_change_of_the_watched_key_nothing_runs(string before, string change)
    {
        using var client = await node.EmptyAsync();
        using var other = await RedisClient.ConnectAsync(node.Port);
        await client.RunAsync($"{before}; WATCH k; MULTI; SET k mine; PUBLISH c early");

        await other.RunAsync($"{change}; SUBSCRIBE c");

        Assert.Equal("*-1", await client.RunAsync("EXEC"));
        Assert.NotEqual("mine", await client.RunAsync("GET k"));
        await client.RunAsync("MULTI; PUBLISH c late; EXEC");
        Assert.Equal("*[message c late]", await other.ReadAsync());
    }

    [Fact]
    public async Task A_value_that_the_client_has_read_aborts_its_transaction_even_if_it_is_gone_again()
    {
        using var client = await node.EmptyAsync();
        using var other = await RedisClient.ConnectAsync(node.Port);
        await client.RunAsync("WATCH k");

        await other.RunAsync("SET k 1");
        Assert.Equal("*[$-1 1]", await client.RunAsync("MGET j k"));
        await other.RunAsync("DEL k");

        Assert.Equal("+OK; +QUEUED; *-1", await client.RunAsync("MULTI; SET k 2; EXEC"));
    }

    [Quick]
    [Fact]
    public async Task A_client_can_watch_again_after_a_refusal()
    {
        using var client = await node.EmptyAsync();
        Assert.StartsWith("-CROSSSLOT", await client.RunAsync("WATCH a b"), StringComparison.Ordinal);

        Assert.Equal("+OK; +OK; +QUEUED; *[:1]", await client.RunAsync("WATCH k; MULTI; INCR k; EXEC"));
    }

    [Fact]
    public async Task A_key_that_fails_has_its_own_error_and_nothing_is_published()
    {
        using var client = await node.EmptyAsync();

        var replies = await client.RunAsync($"MULTI; INCR {new string('k', 1025)}; INCR a; PUBLISH c m; EXEC");

        Assert.Matches(@"\*\[-ERR The key has 1025 .* :1 -ERR A key of the transaction has failed", replies);
    }

    [Theory]
    [InlineData(1, ":0")]
    [InlineData(300, ":300")]
    public async Task The_number_of_commands_is_limited_for_each_key(int keys, string size)
    {
        using var client = await node.EmptyAsync();
        var commands = Enumerable.Range(0, RedisLimits.TransactionCommandsMax + 1).Select(i => $"INCR k{i % keys}");

        await client.RunAsync($"MULTI; {string.Join("; ", commands)}; EXEC");

        Assert.Equal(size, await client.RunAsync("DBSIZE"));
    }

    [Fact]
    public async Task A_database_can_refuse_several_keys()
    {
        using var client = await node.EmptyAsync();
        using var http = new HttpClient { BaseAddress = node.Node.Url };
        await client.RunAsync("SELECT 13; GET a");
        var body = new { props = new { multi = "one-key" } };

        (await http.PutAsJsonAsync("/types/redis/buckets/13/props", body, TestContext.Current.CancellationToken)).EnsureSuccessStatusCode();

        Assert.Matches("QUEUED; -CROSSSLOT .*; -EXECABORT .*; :0$", await client.RunAsync("MULTI; SET a 1; SET b 1; EXEC; DBSIZE"));
    }
}
