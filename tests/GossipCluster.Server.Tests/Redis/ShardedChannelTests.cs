using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Node.Tests.Redis;

/// <summary>Sharded channels beside plain ones and patterns, compared with Redis.</summary>
[Collection(RedisNodeTests.Name)]
public sealed class ShardedChannelTests(RedisNode node)
{
    private static readonly string[] OfSubscriber =
    [
        "SSUBSCRIBE key", "SSUBSCRIBE key key", "SUNSUBSCRIBE key key", "SUNSUBSCRIBE k1 k2\r\nSUNSUBSCRIBE", "SSUBSCRIBE",
        "SUBSCRIBE key", "UNSUBSCRIBE key", "UNSUBSCRIBE k1 k2\r\nUNSUBSCRIBE", "PSUBSCRIBE k*", "PUNSUBSCRIBE",
        "SPUBLISH other text", "GET key",
    ];

    private static readonly string[] OfPublisher =
    [
        "SPUBLISH key text", "PUBLISH key text", "SPUBLISH key", "SPUBLISH key text text", "PUBSUB SHARDCHANNELS key",
        "PUBSUB CHANNELS key", "PUBSUB SHARDCHANNELS *1", "PUBSUB SHARDCHANNELS key key", "PUBSUB SHARDNUMSUB",
        "PUBSUB SHARDNUMSUB key key", "PUBSUB NUMSUB key", "MULTI; SPUBLISH key m; INCR n; PUBLISH key m; PUBSUB SHARDNUMSUB k1; EXEC",
        "EVAL redis.call('spublish',ARGV[1],'s')redis.call('publish',ARGV[1],'p') 1 n key",
    ];

    [Theory]
    [InlineData(Twins.Plain, 2)]
    [InlineData(Twins.Atomic, 3)]
    public async Task Random_commands_get_the_replies_and_messages_of_Redis(int database, int protocol)
    {
        using var server = await Twins.StartRedisAsync();
        using var subscriber = await Twins.ConnectAsync(server, node, database, protocol);
        using var publisher = await Twins.ConnectAsync(server, node, database, protocol);
        var random = new Random(protocol);
        for (var round = 0; round < 300; round++)
        {
            var command = CommandPatterns.Fill(random.GetItems(OfSubscriber, 1)[0], random);
            Assert.Equal(await OutputAsync(subscriber.Redis, command), await OutputAsync(subscriber.Ours, command));
            await publisher.CompareAsync(CommandPatterns.Fill(random.GetItems(OfPublisher, 1)[0], random));
        }

        await OutputAsync(subscriber.Ours, "RESET");
        Assert.Equal("0", await RedisNode.InfoAsync(publisher.Ours, "pubsubshard_channels"));
    }

    [Fact]
    public async Task Each_kind_of_subscription_has_its_own_count()
    {
        using var client = await node.EmptyAsync();
        await client.RunAsync("HELLO 3; SSUBSCRIBE a; SSUBSCRIBE b; SUBSCRIBE a");

        Assert.Contains(" sub=1 psub=0 ssub=2 ", await client.RunAsync("CLIENT INFO"), StringComparison.Ordinal);
        Assert.Equal("2", await RedisNode.InfoAsync(client, "pubsubshard_channels"));
        Assert.Equal("+RESET; *[]", await client.RunAsync("RESET; PUBSUB SHARDCHANNELS"));
    }

    /// <summary>The waiting messages, and all replies to a command.</summary>
    private static async Task<List<string>> OutputAsync(RedisClient client, string command)
    {
        await client.SendAsync($"{command}\r\nPING end\r\n");
        List<string> output = [];
        while (output is not [.., "end" or "*[pong end]" or RedisClient.Closed]) output.Add(await client.ReadAsync());
        return output;
    }
}
