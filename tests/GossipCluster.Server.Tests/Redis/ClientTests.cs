using GossipCluster.MultiNode.TestKit;
using StackExchange.Redis;

namespace GossipCluster.Node.Tests.Redis;

/// <summary>Clients that were written for Redis.</summary>
[Collection(RedisNodeTests.Name)]
public sealed class ClientTests(RedisNode node)
{
    [Quick]
    [Theory]
    [InlineData("resp2")]
    [InlineData("resp3")]
    public async Task StackExchange_Redis_works(string protocol)
    {
        using var empty = await node.EmptyAsync();
        await using var redis = await ConnectionMultiplexer.ConnectAsync($"127.0.0.1:{node.Port},protocol={protocol},connectTimeout=60000,syncTimeout=60000,defaultDatabase=2");
        var db = redis.GetDatabase();

        Assert.True(await db.StringSetAsync("visits", 1, TimeSpan.FromHours(1)));
        Assert.Equal(3, await db.StringIncrementAsync("visits", 2));
        Assert.InRange((await db.KeyTimeToLiveAsync("visits"))!.Value.TotalMinutes, 50, 60);
        await db.SortedSetAddAsync("scores", [new("ann", 2), new("bob", 1.5)]);
        Assert.Equal([new("bob", 1.5), new SortedSetEntry("ann", 2)], await db.SortedSetRangeByRankWithScoresAsync("scores"));
        var transaction = db.CreateTransaction();
        _ = transaction.HashSetAsync("cart", [new("tea", 1)]);
        _ = transaction.HashIncrementAsync("cart", "tea");
        Assert.True(await transaction.ExecuteAsync());
        Assert.Equal([new HashEntry("tea", 2)], await db.HashGetAllAsync("cart"));
        Assert.Equal(3, await redis.GetServers()[0].KeysAsync(database: 2).CountAsync(TestContext.Current.CancellationToken));
        Assert.True(await db.LockTakeAsync("lock", "me", TimeSpan.FromHours(1)));
        Assert.False(await db.LockTakeAsync("lock", "you", TimeSpan.FromHours(1)));
        Assert.False(await db.LockReleaseAsync("lock", "you"));
        Assert.True(await db.LockExtendAsync("lock", "me", TimeSpan.FromHours(2)));
        Assert.True(await db.LockReleaseAsync("lock", "me"));

        var messages = await redis.GetSubscriber().SubscribeAsync(RedisChannel.Literal(protocol));
        await db.PublishAsync(RedisChannel.Literal(protocol), "hello");
        Assert.Equal("hello", (await messages.ReadAsync(TestContext.Current.CancellationToken).AsTask().WaitAsync(empty.Patience, TestContext.Current.CancellationToken)).Message);
    }

    [Fact]
    public async Task Redis_py_works()
    {
        var python = Platform.RequirePythonWith("redis");
        using var empty = await node.EmptyAsync();

        var output = await Tools.RunAsync(python, "-c", $$"""
            import redis
            r = redis.Redis(port={{node.Port}}, db=3, decode_responses=True)
            r.zadd('scores', {'ann': 2, 'bob': 1.5})
            print(r.zrange('scores', 0, -1, withscores=True), r.pipeline().incr('n').expire('n', 60).execute(), sorted(r.scan_iter()))
            print(r.pipeline(transaction=False).hset('h', 'f', 'v').rpush('l', 1, 2).hgetall('h').execute(), r.info()['role'])
            """);

        Assert.Equal("[('bob', 1.5), ('ann', 2.0)] [1, True] ['n', 'scores']\n[1, 2, {'f': 'v'}] master\n", output);
    }

    [Fact]
    public async Task Redis_cli_works()
    {
        using var empty = await node.EmptyAsync();

        Assert.Equal("1\n", await Tools.RunAsync("redis-cli", "-3", "-p", $"{node.Port}", "SADD", "tags", "a"));
        Assert.Equal("tags\n", await Tools.RunAsync("redis-cli", "-p", $"{node.Port}", "--scan"));
    }

    [Fact]
    public async Task Redis_benchmark_runs_all_its_default_tests()
    {
        using var empty = await node.EmptyAsync();

        // It ends at the first error. MSET is its last test.
        var output = await Tools.RunAsync("redis-benchmark", "-p", $"{node.Port}", "-n", "200", "-c", "5", "-P", "4", "--csv");

        Assert.Contains("MSET", output, StringComparison.Ordinal);
        Assert.DoesNotContain("WARN", output, StringComparison.Ordinal);
    }
}
