using System.Net.Sockets;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Node.Redis;

namespace GossipCluster.Node.Tests.Redis;

[Collection(RedisNodeTests.Name)]
public sealed class BlockingPopTests(RedisNode node)
{
    [Fact]
    public async Task Clients_get_elements_in_the_order_in_which_they_began_to_wait()
    {
        using var producer = await node.EmptyAsync();
        using var otherType = await BlockAsync(producer, "BZPOPMIN b 0", place: 1);
        using var first = await BlockAsync(producer, "BLPOP a b b 0", place: 2);
        using var second = await BlockAsync(producer, "BLPOP b 0", place: 3);

        await producer.RunAsync("RPUSH b 1 2");

        Assert.Equal(("*[b 1]", "*[b 2]"), (await first.ReadAsync(), await second.ReadAsync()));
        await producer.RunAsync("ZADD b 7 x");
        Assert.Equal("*[b x 7]", await otherType.ReadAsync());
    }

    [Fact]
    public async Task A_client_that_is_gone_takes_nothing()
    {
        using var producer = await node.EmptyAsync();

        (await BlockAsync(producer, "BLPOP k 0\r\nBLPOP k 0", place: 1)).Dispose();

        await WaitBlockedAsync(producer, 0);
        Assert.Equal(":1; *[k x]", await producer.RunAsync("RPUSH k x; BLPOP k 0"));
    }

    [Theory]
    [InlineData("BLMPOP 0 1 k LEFT COUNT 2", "RPUSH k a b", "LRANGE k 0 -1", "*[a b]")]
    [InlineData("BZMPOP 0 1 k MAX COUNT 2", "ZADD k 1 a 2.5 b", "ZRANGE k 0 -1 WITHSCORES", "*[a 1 b 2.5]")]
    public async Task If_a_client_leaves_while_it_is_woken_the_elements_are_sent_or_stay(string pop, string add, string read, string all)
    {
        using var producer = await node.EmptyAsync();
        for (var delay = 0; delay < 20; delay++)
        {
            var stream = (NetworkStream)await RedisClient.OpenAsync(node.Port);
            using var client = new RedisClient(stream);
            await client.SendAsync($"{pop}\r\n");
            await WaitBlockedAsync(producer, 1);

            await producer.RunAsync(add);
            for (var i = 0; i < delay; i++) await producer.RunAsync("INCR other");
            stream.Socket.Shutdown(SocketShutdown.Send);

            var left = await client.ReadAsync() == RedisClient.Closed ? $"{all}; :1" : "*[]; :0";
            Assert.Equal(left, await producer.RunAsync($"{read}; DEL k"));
        }
    }

    [Fact]
    public async Task A_client_that_leaves_during_its_first_attempt_takes_nothing()
    {
        using var producer = await node.EmptyAsync();

        // The pop can be faster than the end of the connection. Then it is repeated.
        await Eventually.EqualAsync(RedisClient.Closed, _ => PopAndLeaveAsync(), producer.Patience, TestContext.Current.CancellationToken);

        Assert.Equal("*[x]", await producer.RunAsync("LRANGE k 0 -1"));

        async Task<string> PopAndLeaveAsync()
        {
            await producer.RunAsync("RPUSH k x");
            var stream = (NetworkStream)await RedisClient.OpenAsync(node.Port);
            using var client = new RedisClient(stream);
            await client.SendAsync("BLPOP k 0\r\n");
            stream.Socket.Shutdown(SocketShutdown.Send);
            return await client.ReadAsync();
        }
    }

    [Fact]
    public async Task Timeouts_lose_no_element()
    {
        using var producer = await node.EmptyAsync();
        using var worker = await RedisClient.ConnectAsync(node.Port);

        for (var i = 1; i < 30; i++)
        {
            var popped = worker.RunAsync($"BLPOP k {i}e-3");
            await producer.RunAsync("RPUSH k x");
            Assert.Equal(await popped == "*[k x]" ? ":0" : ":1", await producer.RunAsync("DEL k"));
        }
    }

    [Fact]
    public async Task The_number_of_keys_is_limited()
    {
        using var client = await node.EmptyAsync();

        var reply = await client.RunAsync($"BLPOP {string.Join(' ', Enumerable.Range(0, RedisLimits.PopKeysMax + 1))} 0");

        Assert.StartsWith("-ERR Too many keys in a pop", reply, StringComparison.Ordinal);
    }

    private static Task WaitBlockedAsync(RedisClient observer, int count) => Eventually.EqualAsync(
        $"{count}", _ => RedisNode.InfoAsync(observer, "blocked_clients"), observer.Patience, TestContext.Current.CancellationToken);

    /// <summary>Also checks that an earlier reply does not wait for the pop.</summary>
    private async Task<RedisClient> BlockAsync(RedisClient observer, string pop, int place)
    {
        var client = await RedisClient.ConnectAsync(node.Port);
        await client.SendAsync($"PING\r\n{pop}\r\n");
        Assert.Equal("+PONG", await client.ReadAsync());
        await WaitBlockedAsync(observer, place);
        return client;
    }
}
