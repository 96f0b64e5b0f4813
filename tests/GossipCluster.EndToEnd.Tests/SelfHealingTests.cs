using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests;

/// <summary>After a fault, the cluster converges without help and reports this.</summary>
public sealed class SelfHealingTests : ClusterTest
{
    private const int Counters = 2000;
    private static readonly TimeSpan Ready = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan Heal = TimeSpan.FromSeconds(90);

    [Fact]
    public async Task A_node_that_was_down_soon_receives_all_writes_that_it_missed()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, new ClusterPlan { Processes = ClusterPlan.EveryNode });
        await cluster[2].KillAsync();
        await Healing.IncrementAsync(cluster[0], Counters, times: 5, Cancel);

        await cluster[2].RestartAsync();
        await cluster[2].WaitReadyAsync(Ready, Cancel);
        await Healing.WaitConvergedAsync(cluster, Heal, Cancel);

        await cluster[0].KillAsync();
        await cluster[1].KillAsync();
        await Healing.AssertCountersAsync(cluster[2], Counters, 5, Cancel);
    }

    [Fact]
    public async Task A_lost_disk_is_refilled_even_if_the_node_is_killed_during_the_refill()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, new ClusterPlan { Processes = ClusterPlan.EveryNode });
        await Healing.IncrementAsync(cluster[0], Counters, times: 3, Cancel);
        await Healing.WaitConvergedAsync(cluster, Heal, Cancel);
        await cluster[2].KillAsync();

        await cluster[2].RestartAsync(emptyDisk: true);
        await Eventually.TrueAsync(
            async token => await Healing.TryEntropyAsync(cluster[2], token) is { } entropy && entropy.GetProperty("replicas").EnumerateArray().Any(replica => replica.GetProperty("keys").GetInt32() > 0) ? null : "n3 has received no data yet",
            Ready,
            Cancel);
        await cluster[2].KillAsync();
        await Healing.IncrementAsync(cluster[0], Counters, times: 1, Cancel);
        await cluster[2].RestartAsync();
        await cluster[2].WaitReadyAsync(Ready, Cancel);

        // The node serves requests during the refill and gets missing data from the others.
        await Healing.AssertCountersAsync(cluster[2], Counters, 4, Cancel);
        await Healing.WaitConvergedAsync(cluster, Heal, Cancel);
        await cluster[0].KillAsync();
        await cluster[1].KillAsync();
        await Healing.AssertCountersAsync(cluster[2], Counters, 4, Cancel);
    }

    [Fact]
    public async Task A_node_with_an_older_disk_reuses_no_dot_and_receives_what_it_missed()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, new ClusterPlan { Processes = ["n3"] });
        await Healing.IncrementAsync(cluster[2], Counters, times: 1, Cancel);
        await cluster[2].StopAsync();
        var copy = cluster[2].CopyDisk();
        await cluster[2].RestartAsync();
        await cluster.WaitRingCompleteAsync(Ready, Cancel);
        await Healing.IncrementAsync(cluster[2], Counters, times: 2, Cancel);
        await cluster[2].KillAsync();

        await cluster[2].RestartAsync(disk: copy);
        await cluster[2].WaitReadyAsync(Ready, Cancel);
        await Healing.IncrementAsync(cluster[2], Counters, times: 1, Cancel);
        await Healing.WaitConvergedAsync(cluster, Heal, Cancel);

        foreach (var node in cluster) await Healing.AssertCountersAsync(node, Counters, 4, Cancel);
    }

    [Fact]
    public async Task Hints_are_delivered_although_both_nodes_are_killed_during_the_handoff()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(4, new ClusterPlan { Processes = ClusterPlan.EveryNode });
        await cluster[1].KillAsync();
        await Healing.IncrementAsync(cluster[0], Counters, times: 3, Cancel);
        foreach (var node in cluster.Where(node => node.IsRunning)) await Healing.OrderAsync(node, "hints/pause", Cancel);

        await cluster[1].RestartAsync();
        await cluster[1].WaitReadyAsync(Ready, Cancel);
        var held = 0L;
        foreach (var node in cluster) held += (await Healing.TryEntropyAsync(node, Cancel))!.Value.GetProperty("hints").GetProperty("bytes").GetInt64();
        Assert.True(held > 0, "no node holds a hint");

        // Both nodes are killed during the handoff. The restart also resumes the paused handoff.
        foreach (var node in new[] { cluster[3], cluster[2] })
        {
            await Healing.OrderAsync(node, "hints/resume", Cancel);
            await node.KillAsync();
        }

        await cluster[1].KillAsync();
        foreach (var node in new[] { cluster[1], cluster[2], cluster[3] }) await node.RestartAsync();
        await cluster.WaitRingCompleteAsync(Ready, Cancel);
        await Healing.OrderAsync(cluster[0], "hints/resume", Cancel);

        foreach (var node in cluster) Assert.True((await Healing.GetAsync(node, "/cluster/hints?wait=30s", Cancel)).GetProperty("done").GetBoolean());
        await Healing.WaitConvergedAsync(cluster, Heal, Cancel);
        await cluster[0].KillAsync();
        await Healing.AssertCountersAsync(cluster[1], Counters, 3, Cancel);
    }

    [Fact]
    public async Task A_convergence_request_names_the_node_that_lacks_a_write_until_all_have_it()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, new ClusterPlan { Processes = ["n3"] });
        await cluster[2].PauseAsync();
        var token = await cluster[0].Client.Sets.AddAsync("carts", "alice", "milk", cancel: Cancel);

        // n2 must first ask n1 what it has. This can take longer than the request waits.
        await Eventually.EqualAsync("n3", LackingAsync, Heal, Cancel);

        await cluster[2].ResumeAsync();
        var after = await Healing.GetAsync(cluster[1], $"/cluster/convergence/{token.Context}?wait=20s", Cancel);
        Assert.True(after.GetProperty("converged").GetBoolean(), after.GetRawText());

        async Task<string> LackingAsync(CancellationToken cancel)
        {
            var before = await Healing.GetAsync(cluster[1], $"/cluster/convergence/{token.Context}?wait=200ms", cancel);
            Assert.False(before.GetProperty("converged").GetBoolean());
            return string.Join(' ', before.GetProperty("replicas").EnumerateArray().Where(replica => !replica.GetProperty("has").GetBoolean()).Select(replica => replica.GetProperty("node").GetString()));
        }
    }
}
