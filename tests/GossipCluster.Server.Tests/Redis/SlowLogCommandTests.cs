using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Node.Tests.Redis;

/// <summary>With a threshold of 0, every request is slow.</summary>
[Collection(RedisNodeTests.Name)]
public sealed class SlowLogCommandTests(RedisNode node) : IAsyncLifetime
{
    private RedisClient _client = null!;

    public async ValueTask InitializeAsync()
    {
        _client = await node.EmptyAsync();
        await _client.RunAsync("CLIENT SETNAME shop; CONFIG SET slowlog-log-slower-than 0; SLOWLOG RESET");
    }

    public async ValueTask DisposeAsync()
    {
        await _client.RunAsync("CONFIG SET slowlog-log-slower-than 100000");
        _client.Dispose();
    }

    [Theory]
    [InlineData("SET k secret", "SET k")]
    [InlineData("GET \u00ff\u0001", "GET \u00ff\u0001")]
    [InlineData("SELECT 16; SET k secret", "SET k")]
    [InlineData("SELECT 16; EVAL return'a' 2 k j secret", "EVAL return'a' k")]
    [InlineData("MULTI; INCR k; EVAL return'a' 1 k; INCR k; EXEC", @"EVAL return'a' k \.\.\. \(2 more commands\)")]
    [InlineData("SELECT 16; MULTI; GET config; SADD huge a b c; EXEC", @"SADD huge \.\.\. \(1 more commands\)")]
    [InlineData("WATCH k; MULTI; INCR k; EXEC", "INCR k")]
    [InlineData("KEYS *", "KEYS")]
    public async Task An_entry_has_the_command_the_key_and_the_client_but_no_value(string commands, string words)
    {
        await _client.RunAsync(commands);

        Assert.Matches($@"\*\[:\d+ :\d{{10}} :\d+ \*\[{words}\] 127\.0\.0\.1:\d+ shop\]", await _client.RunAsync("SLOWLOG GET -1"));
    }

    [Fact]
    public async Task The_address_of_an_entry_ends_its_client()
    {
        using var culprit = await RedisClient.ConnectAsync(node.Port);
        await culprit.RunAsync("INCR culprit");
        var address = (await _client.RunAsync("SLOWLOG GET")).Split("culprit] ")[1].Split(' ')[0];

        Assert.Equal("+OK", await _client.RunAsync($"CLIENT KILL {address}"));
        Assert.Equal(RedisClient.Closed, await culprit.ReadAsync());
    }

    [Fact]
    public async Task The_steps_of_a_listing_are_no_requests_of_its_client() =>
        Assert.DoesNotMatch("listed", await _client.RunAsync("SET listed 1; SLOWLOG RESET; DBSIZE; SLOWLOG GET"));

    [Fact]
    public async Task A_negative_threshold_turns_the_log_off()
    {
        await _client.RunAsync("GET k; CONFIG SET slowlog-log-slower-than -5");

        Assert.NotEqual(":0", await _client.RunAsync("SLOWLOG LEN"));
        Assert.Equal("+OK; $-1; :0; *[]", await _client.RunAsync("SLOWLOG RESET; GET k; SLOWLOG LEN; SLOWLOG GET"));
        Assert.Equal("*[slowlog-log-slower-than -1 slowlog-max-len 640]", await _client.RunAsync("CONFIG GET slowlog*"));
    }

    [Theory]
    [InlineData("SLOWLOG GET -2", "-ERR count should be")]
    [InlineData("SLOWLOG GET x", "-ERR count should be")]
    [InlineData("SLOWLOG GET 1 2", "-ERR unknown subcommand or wrong number")]
    [InlineData("SLOWLOG SHOW", "-ERR unknown subcommand")]
    [InlineData("CONFIG SET slowlog-log-slower-than soon", "-ERR value is not an integer")]
    [InlineData("CONFIG SET slowlog-log-slower-than 9223372036854775807", "+OK")]
    public async Task Odd_arguments_get_a_clear_reply(string command, string start) =>
        Assert.StartsWith(start, await _client.RunAsync(command), StringComparison.Ordinal);
}
