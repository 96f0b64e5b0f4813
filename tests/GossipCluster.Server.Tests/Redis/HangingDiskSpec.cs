using GossipCluster.MultiNode.TestKit;
using Microsoft.Data.Sqlite;

namespace GossipCluster.Node.Tests.Redis;

public sealed class HangingDiskSpec : ClusterTest
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    [Fact]
    public async Task No_reply_makes_a_client_repeat_what_may_have_taken_effect()
    {
        TakesLong();
        var node = await StartNodeAsync();
        using var client = await RedisClient.ConnectAsync(node.RedisPort);
        await using var hang = await HangDiskAsync(node);

        var replies = (await client.RunAsync(string.Join("; ", Enumerable.Repeat("INCR k", 2000)) + "; PING")).Split("; ");
        Assert.StartsWith("-UNCERTAIN ", replies[0], StringComparison.Ordinal);
        Assert.DoesNotContain(replies, reply => reply.StartsWith("-TRYAGAIN ", StringComparison.Ordinal));
        Assert.StartsWith("-UNAVAILABLE ", replies[^2], StringComparison.Ordinal);
        Assert.Matches("^-UNAVAILABLE .*; :0$", await client.RunAsync("INCR j; PUBLISH c m"));
        Assert.StartsWith("-TRYAGAIN ", await client.RunAsync("INCR j"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_uncertain_write_invalidates_everything_for_a_tracking_client()
    {
        TakesLong();
        var node = await StartNodeAsync();
        using var client = await TrackingRedisClient.ConnectAsync(node.RedisPort, "CLIENT TRACKING ON");
        await using var hang = await HangDiskAsync(node);

        Assert.StartsWith("-UNCERTAIN ", await client.RunAsync("INCR k"), StringComparison.Ordinal);

        Assert.Equal(TrackingRedisClient.Everything, await client.TakeAsync());
    }

    [Fact]
    public async Task With_NOLOOP_a_hanging_write_does_not_delay_the_invalidation_of_an_expired_key()
    {
        TakesLong();
        var node = await StartNodeAsync(isPatient: true);
        using var client = await RedisClient.ConnectAsync(node.RedisPort);
        await client.RunAsync("HELLO 3; CLIENT TRACKING ON NOLOOP; MULTI; SET brief 1 EX 3; GET brief; EXEC");
        await using var hang = await HangDiskAsync(node);

        await client.SendAsync("INCR k\r\n");

        Assert.StartsWith(">[invalidate ", await client.ReadAsync(), StringComparison.Ordinal);
    }

    /// <summary>The node cannot commit while another connection has a transaction on its log.</summary>
    private static async Task<IAsyncDisposable> HangDiskAsync(ClusterNode node)
    {
        var log = new SqliteConnection($"Data Source={Path.Combine(node.DataFolder, "log.db")};Pooling=False");
        await log.OpenAsync(Cancel);
        await log.BeginTransactionAsync(Cancel);
        return log;
    }

    private async Task<ClusterNode> StartNodeAsync(bool isPatient = false)
    {
        var cluster = await StartCompleteAsync(1, new ClusterPlan { Redis = true, IsPatient = isPatient, Extra = ["--partitions", "4"] });
        using var client = await RedisClient.ConnectAsync(cluster[0].RedisPort);
        await Eventually.EqualAsync("+OK", _ => client.RunAsync("SET k 0"), Patience, Cancel);
        return cluster[0];
    }
}
