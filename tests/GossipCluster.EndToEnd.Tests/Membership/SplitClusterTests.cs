using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Membership;

/// <summary>
/// Nodes restart during a network split and form an Akka.Cluster of their own. After the network has healed, the split clusters merge
/// without help.
/// </summary>
public sealed class SplitClusterTests : ClusterTest
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);

    // Up to two nodes move, one after the other. Each stops, starts and waits for split-after.
    private static readonly TimeSpan Mending = TimeSpan.FromMinutes(2);
    private static readonly ClusterPlan Plan = new()
    {
        LinkFaults = true,
        Processes = ["n1", "n2"],
        Environment = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["GOSSIPCLUSTER__MEMBERSHIP__DOWN_AFTER"] = "1s",
            ["GOSSIPCLUSTER__MEMBERSHIP__SPLIT_AFTER"] = "2s",

            // If nodes start so slowly that they do not find the first seed in time, the cluster splits at once. It must merge before the test begins.
            ["GOSSIPCLUSTER__MEMBERSHIP__RESTART_INTERVAL_MIN"] = "1s",
        },
    };

    [Fact(
        DisplayName = "The first seed and another node restart during a split: data converges at once after it, then the smaller "
            + "cluster joins the larger one without a restart of its process",
        DisableParallelization = true)]
    public Task Two_of_three_restart() => RestartInsideACutAsync(nodes: 3, restarted: 2, moving: [2]);

    [Fact(
        DisplayName = "Half of four nodes restart during a split: one of the two equal clusters joins the other, one node at a time",
        DisableParallelization = true)]
    public Task Two_of_four_restart() => RestartInsideACutAsync(nodes: 4, restarted: 2, moving: [2, 3]);

    [Fact(
        DisplayName = "Two of five nodes restart during a split: these two join the others, which still list their former members",
        DisableParallelization = true)]
    public Task Two_of_five_restart() => RestartInsideACutAsync(nodes: 5, restarted: 2, moving: [0, 1]);

    private async Task RestartInsideACutAsync(int nodes, int restarted, int[] moving)
    {
        TakesLong();
        var cluster = await StartCompleteAsync(nodes, Plan);
        var (there, here) = (cluster.Take(restarted).ToArray(), cluster.Skip(restarted).ToArray());
        await WaitOneClusterAsync(cluster, [.. cluster]);
        using var load = new Load(here, Cancel);

        await cluster.Links.PartitionAsync(there, here);
        await Task.WhenAll(there.Select(node => node.KillAsync()));
        await Task.WhenAll(there.Select(node => node.RestartAsync()));
        await WaitOneClusterAsync(cluster, there);
        await WaitOneClusterAsync(cluster, here);
        await there[0].WaitReadyAsync(Patience, Cancel);
        await there[0].Client.Sets.AddAsync("merged", "both", "there", cancel: Cancel);
        await here[0].Client.Sets.AddAsync("merged", "both", "here", cancel: Cancel);
        var restarts = await RestartsAsync(cluster);

        await cluster.Links.HealAllAsync();

        // The exchange of data does not depend on the members of the Akka.Cluster.
        foreach (var node in new[] { there[0], here[^1] })
        {
            await Eventually.TrueAsync(
                async token => (await node.Client.Sets.ReadAsync("merged", "both", cancel: token)).Value is { Count: 2 } ? null : $"{node.Name} does not have both elements",
                Patience,
                Cancel);
        }

        await WaitOneClusterAsync(cluster, [.. cluster]);
        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        await load.StopAsync();

        // Nodes that stay keep their ActorSystem. A node that moves restarts its ActorSystem once, or twice if the first attempt to join
        // fails, but never its process.
        foreach (var (node, more) in (await RestartsAsync(cluster)).Zip(restarts, (after, before) => after - before).Index())
            Assert.True(moving.Contains(node) ? more is 1 or 2 : more == 0, $"{cluster[node].Name} restarted its ActorSystem {more} times");
        Assert.All(load.Failures, failure => Assert.Equal(Failure.Unavailable, failure.Failure.Failure));
        foreach (var node in cluster) await load.AssertNothingLostAsync(node, Cancel);
    }

    private static Task WaitOneClusterAsync(ProcessCluster cluster, ClusterNode[] nodes) =>
        Eventually.TrueAsync(token => cluster.Links.NotOneClusterAsync(nodes, token), Mending, Cancel);

    private static async Task<int[]> RestartsAsync(ProcessCluster cluster) =>
        await Task.WhenAll(cluster.Select(async node => (await cluster.Links.MembershipAsync(node, Cancel)).Restarts));
}
