using System.Globalization;
using GossipCluster.MultiNode.TestKit;
using static System.FormattableString;

namespace GossipCluster.EndToEnd.Tests.Specs;

/// <summary>Clients that hold the memory of a small node, and what monitoring sees of it.</summary>
public sealed class ClientMemorySpec : LimitedMemorySpec
{
    private static readonly string Text = new('x', 500_000);

    [Fact(DisplayName = "Clients that stop reading or sending are disconnected, and the writes of others continue")]
    public async Task Stalled_clients()
    {
        TakesLong();
        var node = (await StartCompleteAsync(1, new ClusterPlan { Environment = HeapOf(192), Redis = true }))[0];
        using var client = await ConnectAsync(node);
        var stalled = new List<RedisClient>();
        for (var room = 0; room < 20; room++) await StallAsync(Invariant($"SUBSCRIBE room{room}\r\n"));
        await Eventually.EqualAsync("20", _ => InfoAsync(client, "pubsub_clients"), Patience, Cancel);

        for (var listening = 20; listening > 0;)
        {
            var messages = Enumerable.Range(0, 20).Select(room => Invariant($"PUBLISH room{room} {Text[..100_000]}"));
            var replies = await RunAllAsync(client, messages);
            listening = replies.Count(reply => reply == ":1");
            Assert.Equal("+OK", await client.RunAsync("SET session 1"));
        }

        Assert.Equal("20", await InfoAsync(client, "evicted_clients"));

        // Half-sent commands and open transactions take all the room for large commands.
        var set = Invariant($"*3\r\n$3\r\nSET\r\n$1\r\nk\r\n${Text.Length}\r\n{Text}");
        for (var i = 0; i < 40; i++) await StallAsync(i % 2 == 0 ? set : $"MULTI\r\n{set}\r\n");
        var large = $"SET large {Text}{Text}{Text}{Text}";
        await Eventually.EqualAsync("+OK", _ => client.RunAsync(large), TimeSpan.FromSeconds(45), Cancel);

        Assert.NotEqual("20", await InfoAsync(client, "evicted_clients"));
        await AssertNeverOutOfMemoryAsync([node]);
        stalled.ForEach(other => other.Dispose());

        async Task StallAsync(string bytes)
        {
            stalled.Add(await RedisClient.ConnectAsync(node.RedisPort));
            await stalled[^1].SendAsync(bytes);
        }
    }

    [Fact(DisplayName = "INFO counts evicted keys, and used_memory passes 90 % of maxmemory before a write is refused")]
    public async Task Alarms()
    {
        TakesLong();
        var node = (await StartCompleteAsync(1, new ClusterPlan { Environment = HeapOf(192), Redis = true }))[0];
        using var client = await ConnectAsync(node);
        Assert.Equal(0, await ExitCodeAsync(node, "types", "set", "redis", "evict=true"));
        await RunAllAsync(client, Enumerable.Range(0, 10).Select(key => Invariant($"SET cached:{key} {Text} EX 3600")));
        var maxmemory = long.Parse(await InfoAsync(client, "maxmemory"), CultureInfo.InvariantCulture);

        var hasFired = false;
        for (var key = 0; !IsOom(await client.RunAsync(Invariant($"SET kept:{key} {Text}"))); key++)
            hasFired |= long.Parse(await InfoAsync(client, "used_memory"), CultureInfo.InvariantCulture) > 0.9 * maxmemory;

        Assert.True(hasFired);
        Assert.Equal("10", await InfoAsync(client, "evicted_keys"));
        Assert.Equal("count=1", await InfoAsync(client, "errorstat_OOM"));
        Assert.Equal(Invariant($"*[maxmemory {maxmemory}]"), await client.RunAsync("CONFIG GET maxmemory"));
    }
}
