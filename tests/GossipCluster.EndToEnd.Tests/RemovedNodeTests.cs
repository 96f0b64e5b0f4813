using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests;

/// <summary>What happens after an operator has removed a node from the ring.</summary>
public sealed class RemovedNodeTests : ClusterTest
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private static readonly ClusterPlan Plan = new() { Redis = true, Extra = ["--partitions", "8"] };

    [Fact]
    public async Task Nodes_that_leave_and_return_on_empty_disks_one_after_another_keep_the_data()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, Plan);
        await cluster.Client.Counters.IncrementAsync("pages", "home", 7, cancel: Cancel);

        foreach (var node in cluster.Reverse())
        {
            await Operator.LeaveAsync(node, node.Name, Cancel);
            await Operator.WaitEmptyAsync(node, Patience, Cancel);
            await node.StopAsync();
            await node.RestartAsync(emptyDisk: true);
            await Operator.WaitSettledAsync([.. cluster], 3, Patience, Cancel);
        }

        foreach (var node in cluster) Assert.Equal(7, (await node.Client.Counters.ReadAsync("pages", "home", cancel: Cancel)).Value);
    }

    [Fact]
    public async Task Channels_and_scripts_reach_a_node_that_restarts_while_a_removed_one_is_dead()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, Plan with { Processes = ["n3"] });
        await cluster[2].KillAsync();
        await Operator.LeaveAsync(cluster[0], cluster[2].Name, Cancel);
        await cluster[1].StopAsync();
        await cluster[1].RestartAsync();
        await Operator.WaitSettledAsync([cluster[0], cluster[1]], 2, Patience, Cancel);

        await AssertReachesAsync(cluster[0], cluster[1]);
        await AssertReachesAsync(cluster[1], cluster[0]);
    }

    private static async Task AssertReachesAsync(ClusterNode from, ClusterNode to)
    {
        using var here = await RedisClient.ConnectAsync(from.RedisPort);
        using var there = await RedisClient.ConnectAsync(to.RedisPort);
        var sha1 = await here.RunAsync($"SCRIPT LOAD return'{from.Name}'");
        await Eventually.EqualAsync(from.Name, _ => there.RunAsync($"EVALSHA {sha1} 0"), Patience, Cancel);

        await there.RunAsync("SUBSCRIBE news");
        await here.RunAsync("PUBLISH news one; PUBLISH news two");
        Assert.Equal("*[message news one]", await there.ReadAsync());
        Assert.Equal("*[message news two]", await there.ReadAsync());
    }
}
