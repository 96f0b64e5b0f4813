using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Specs;

/// <summary>
/// Nodes that are killed and restarted. For the effects on Akka.Cluster, see <see cref="Membership.MembershipTests"/> and <see
/// cref="Membership.SplitClusterTests"/>.
/// </summary>
public sealed class RestartSpec : MultiNodeSpec
{
    private static readonly TimeSpan LoadTime = TimeSpan.FromSeconds(1);

    [Fact(DisplayName = "A node that is killed and restarted at once, on the same or other ports or on another address, stays the same member and keeps its data")]
    public async Task A_quick_restart()
    {
        TakesLong();
        // Only Linux provides the loopback addresses besides 127.0.0.1 without configuration.
        Platform.RequireLinux("a second loopback address");
        var cluster = await StartCompleteAsync(3, new ClusterPlan { Processes = ["n2"], LinkFaults = true });
        for (var round = 1; round <= 3; round++)
        {
            await cluster[1].Client.Counters.IncrementAsync("pages", "home", cancel: Cancel);
            await cluster[1].KillAsync();
            await cluster[1].RestartAsync(otherPorts: round == 2, host: round == 3 ? "127.0.0.2" : null);
            await cluster.WaitRingCompleteAsync(Patience, Cancel);
            await cluster[1].Client.Counters.IncrementAsync("pages", "home", 1, new WriteOptions { PW = Quorum.Of(2) }, Cancel);
            Assert.Equal(2 * round, (await cluster[2].Client.Counters.ReadAsync("pages", "home", new ReadOptions { PR = Quorum.Of(2) }, Cancel)).Value);
            Assert.Equal(3, (await cluster[0].Client.MembersAsync(Cancel)).Count);
        }
    }

    [Fact(DisplayName = "If the first seed dies, the others keep working and admit a new node, and the seed joins them again")]
    public async Task The_first_seed_dies_and_comes_back()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, new ClusterPlan { Processes = ["n1"], LinkFaults = true });
        await cluster[0].KillAsync();
        await cluster[1].Client.Counters.IncrementAsync("pages", "home", cancel: Cancel);
        var added = cluster.Add();
        await added.WaitReadyAsync(Patience, Cancel);
        await added.Client.Counters.IncrementAsync("pages", "home", cancel: Cancel);

        await cluster[0].RestartAsync();
        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        await Operator.WaitSettledAsync([.. cluster], 4, Patience, Cancel);
        foreach (var node in cluster) Assert.Equal(2, (await node.Client.Counters.ReadAsync("pages", "home", cancel: Cancel)).Value);
    }

    [Fact(
        DisplayName = "During a rolling restart under load, no request fails if clients retry once on another node",
        DisableParallelization = true)]
    public async Task A_rolling_restart()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, new ClusterPlan { Processes = ClusterPlan.EveryNode });
        using var load = new RetryingLoad([.. cluster], Cancel);
        await load.RunForAsync(LoadTime);
        foreach (var node in cluster)
        {
            await node.StopAsync();
            await load.RunForAsync(LoadTime);
            await node.RestartAsync();
            await cluster.WaitRingCompleteAsync(Patience, Cancel);
            await load.RunForAsync(LoadTime);
        }

        await load.StopAsync();
        Assert.True(load.Failures.IsEmpty, $"{load.Failures.Count} of {load.Done + load.Failures.Count} requests failed on two nodes, the first: {load.Failures.FirstOrDefault()}");
        Assert.True(load.Done > 500, $"only {load.Done} requests, which is too little load");
        await Healing.WaitConvergedAsync(cluster, Patience, Cancel);
        foreach (var node in cluster) await load.AssertNothingLostAsync(node);
    }
}
