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
        var node = (await StartCompleteAsync(1, new ClusterPlan { Redis = true, Extra = ["--partitions", "4"] }))[0];
        using var client = await RedisClient.ConnectAsync(node.RedisPort);
        await Eventually.EqualAsync("+OK", _ => client.RunAsync("SET k 0"), Patience, Cancel);

        // The node cannot commit while another connection has a transaction on its log.
        await using var log = new SqliteConnection($"Data Source={Path.Combine(node.DataFolder, "log.db")};Pooling=False");
        await log.OpenAsync(Cancel);
        await using var hang = await log.BeginTransactionAsync(Cancel);

        var replies = (await client.RunAsync(string.Join("; ", Enumerable.Repeat("INCR k", 2000)) + "; PING")).Split("; ");
        Assert.StartsWith("-UNCERTAIN ", replies[0], StringComparison.Ordinal);
        Assert.DoesNotContain(replies, reply => reply.StartsWith("-TRYAGAIN ", StringComparison.Ordinal));
        Assert.StartsWith("-UNAVAILABLE ", replies[^2], StringComparison.Ordinal);
        Assert.Matches("^-UNAVAILABLE .*; :0$", await client.RunAsync("INCR j; PUBLISH c m"));
        Assert.StartsWith("-TRYAGAIN ", await client.RunAsync("INCR j"), StringComparison.Ordinal);
    }
}
