using GossipCluster.Commands.Security;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Node.Tests.Redis.Tracking;

public sealed class TrackingAccessTests : ClusterTest
{
    [Fact]
    public async Task A_client_hears_only_of_keys_that_its_token_may_read()
    {
        TakesLong(inEveryFifth: true);
        var environment = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["GOSSIPCLUSTER__CLUSTER_SECRET"] = ClusterSecret.Create(),
        };
        var plan = new ClusterPlan { Redis = true, Environment = environment, Extra = ["--partitions", "8"] };
        var node = (await StartCompleteAsync(1, plan))[0];
        var token = (await GossipCli.RunAsync(node, ["token", "create", "shop", "read:redis/1"], Cancel)).Output.Trim();
        var foreign = (await GossipCli.RunAsync(node, ["token", "create", "other", "read:sets"], Cancel)).Output.Trim();
        using var admin = await RedisClient.ConnectAsync(node.RedisPort);
        await Eventually.EqualAsync("+OK; +OK", _ => admin.RunAsync($"AUTH {node.Token}; SET k 1"), admin.Patience, Cancel);
        var adminId = (await admin.RunAsync("CLIENT ID"))[1..];
        using var client = new TrackingRedisClient(await RedisClient.ConnectAsync(node.RedisPort));

        await client.RunAsync($"HELLO 3 AUTH default {foreign}");
        Assert.StartsWith("-NOPERM", await client.RunAsync("CLIENT TRACKING ON BCAST"), StringComparison.Ordinal);

        Assert.Equal("+OK; +OK; +OK", await client.RunAsync($"AUTH {node.Token}; CLIENT TRACKING ON BCAST; AUTH {token}"));
        Assert.Equal(TrackingRedisClient.Everything, await client.TakeAsync());
        Assert.StartsWith("-NOPERM", await client.RunAsync($"CLIENT TRACKING ON BCAST REDIRECT {adminId}"), StringComparison.Ordinal);

        // The writes of a tracking client are reported before their replies.
        await admin.RunAsync("CLIENT TRACKING ON; SET secret 1; SELECT 17; SET atomic 1; SELECT 1; SET open 1");
        Assert.Equal("open", await client.TakeAsync());
    }
}
