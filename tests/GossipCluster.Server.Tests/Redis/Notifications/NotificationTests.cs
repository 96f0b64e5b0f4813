using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Node.Tests.Redis.Notifications;

/// <summary>Keyspace notifications on one node, in the cases that random commands do not reach.</summary>
[Collection(RedisNodeTests.Name)]
public sealed class NotificationTests(RedisNode node) : IAsyncLifetime
{
    private RedisClient _client = null!;
    private EventListener _events = null!;

    public async ValueTask InitializeAsync()
    {
        _client = await node.EmptyAsync();
        await _client.RunAsync("CONFIG SET notify-keyspace-events EA");
        _events = await EventListener.ConnectAsync(node.Port);
    }

    public async ValueTask DisposeAsync()
    {
        await _client.RunAsync("CONFIG SET notify-keyspace-events ");
        _client.Dispose();
        _events.Dispose();
    }

    [Theory]
    [InlineData(0, "SET k 2")]
    [InlineData(0, "SET k 2 NX")]
    [InlineData(16, "SET k 2")]
    public async Task An_expiry_is_reported_once_and_before_the_next_write_of_its_key(int database, string write)
    {
        await _client.RunAsync($"SELECT {database}; SET k 1 PX 1");
        await Eventually.EqualAsync(":0", _ => _client.RunAsync("EXISTS k"), _client.Patience, TestContext.Current.CancellationToken);
        await _client.RunAsync(write);
        Assert.Equal("set k, expire k, expired k, set k", await EventsAsync());

        await _client.RunAsync("PEXPIRE k 1");
        Assert.Equal([$"__keyevent@{database}__:expire k"], await _events.ReadUntilAsync(":expired k"));
        await _client.RunAsync(write);
        Assert.Equal("set k", await EventsAsync());
    }

    [Theory]
    [InlineData(0)]
    [InlineData(16)]
    public async Task Commands_that_are_taken_back_have_no_events(int database)
    {
        var stopped = $"EVAL redis.call('ltrim','k',0,-1)redis.call('del','k')redis.call('get','{new string('x', 2000)}') 1 k";
        await _client.RunAsync($"SELECT {database}; RPUSH k a; {stopped}; LPUSH k b; MULTI; LPOP k; {stopped}; EXEC");
        await _client.RunAsync("WATCH k; RPOP k; MULTI; DEL k; EXEC");

        Assert.Equal("rpush k, lpush k, rpop k", await EventsAsync());
    }

    [Theory]
    [InlineData(0, "BLPOP a 0", "rpush a, lpop a, del a")]
    [InlineData(16, "BRPOP a 0", "rpush a, rpop a, del a")]
    [InlineData(16, "BLMOVE a b RIGHT LEFT 0", "rpush a, lpush b, rpop a, del a")]
    public async Task A_client_that_has_waited_causes_its_events(int database, string command, string expected)
    {
        using var waiter = await RedisClient.ConnectAsync(node.Port);
        var waiting = waiter.RunAsync($"SELECT {database}; {command}");
        await Eventually.EqualAsync(
            "1", _ => RedisNode.InfoAsync(_client, "blocked_clients"), _client.Patience, TestContext.Current.CancellationToken);
        await _client.RunAsync($"SELECT {database}; RPUSH a job");
        await waiting;

        Assert.Equal(expected, await EventsAsync());
    }

    [Fact]
    public async Task A_large_key_has_its_new_name_in_all_events_after_a_rename()
    {
        await _client.RunAsync($"SELECT 16; RPUSH a {new string('x', 2 << 20)}; RENAME a b; LPUSH b x; SET a 1; PEXPIRE b 1");

        var events = await _events.ReadUntilAsync(":expired b");
        Assert.Equal("rpush a, rename_from a, rename_to b, lpush b, set a, expire b", Show(events));
    }

    [Fact]
    public async Task Binary_and_empty_keys_keep_their_names_and_conditional_commands_of_later_versions_have_events()
    {
        foreach (var command in "SET \u00ff EX; SET \u00ff 1 IFEQ EX; DELIFEQ \u00ff 2; DELEX \u00ff IFEQ 1; SET  1".Split("; "))
            await _client.RunAsync(command);

        Assert.Equal("set \u00ff, set \u00ff, del \u00ff, set ", await EventsAsync());
    }

    [Fact]
    public async Task A_write_over_HTTP_has_no_event()
    {
        await _client.RunAsync("SET k 1");
        using var http = new HttpClient();
        using var deleted = await http.DeleteAsync(
            new Uri(node.Node.Url, "types/redis/buckets/0/keys/k"), TestContext.Current.CancellationToken);

        Assert.Equal(":0", await _client.RunAsync("EXISTS k"));
        Assert.Equal("set k", await EventsAsync());
    }

    [Theory]
    [InlineData("KEA", "set, k, expire, k, expired")]
    [InlineData("AKE", "set, k, expire, k, expired")]
    [InlineData("Egx", "k")]
    public async Task The_values_that_libraries_set_are_accepted_and_select_their_events(string classes, string beforeExpiry)
    {
        Assert.Equal("+OK; +OK", await _client.RunAsync($"CONFIG SET notify-keyspace-events {classes}; SET k 1 PX 1"));

        var messages = await _events.ReadUntilAsync("__keyevent@0__:expired k");
        Assert.Equal(beforeExpiry, string.Join(", ", messages.Select(message => message.Split(' ')[1])));
    }

    [Theory]
    [InlineData("EQ", "Invalid event class character")]
    [InlineData("Em", "Leave out the class 'm'")]
    public async Task A_class_that_does_not_exist_here_is_refused(string classes, string reason)
    {
        Assert.Contains(reason, await _client.RunAsync($"CONFIG SET notify-keyspace-events {classes}"), StringComparison.Ordinal);
        Assert.Equal("*[notify-keyspace-events AE]", await _client.RunAsync("CONFIG GET notify-keyspace-events"));
    }

    private static string Show(List<string> messages) => string.Join(", ", messages.Select(message => message.Split(':')[1]));

    private async Task<string> EventsAsync()
    {
        await _client.RunAsync("SET end 1");
        return Show(await _events.ReadUntilAsync(":set end"));
    }
}
