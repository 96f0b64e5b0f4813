using System.Text.Json.Nodes;
using GossipCluster.EndToEnd.Tests.Nemesis.Running;
using GossipCluster.EndToEnd.Tests.Specs;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Releases;

/// <summary>The steps of docs/operate/upgrading.md, while HTTP and Redis clients write and locks are held.</summary>
internal static class RollingUpgrade
{
    private const int RequestsBetweenSteps = 200;
    private const int IncrementsBetweenSteps = 100;
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    /// <summary>Upgrades all nodes. No acknowledged write and no earlier data may be lost, and totals must be exact.</summary>
    /// <param name="cluster">Running nodes of the old version.</param>
    /// <param name="recording">What the old version has answered.</param>
    /// <param name="upgrade">Installs the new version on a stopped node.</param>
    /// <param name="cancel">Stops the clients.</param>
    /// <returns>How many requests were made.</returns>
    public static async Task<string> RunAsync(
        ProcessCluster cluster, Recording recording, Action<ClusterNode> upgrade, CancellationToken cancel)
    {
        using var load = new RetryingLoad([.. cluster], cancel);
        using var gate = new LoadGate(clients: 2);
        var redis = new RedisClients(gate, () => cluster);
        using var counters = new BusyCounters(cluster, recording.HasRedis, cancel);
        var locks = new HeldLocks(cluster, cancel);
        await locks.TakeAsync();

        var steps = StepsAsync();
        await Task.WhenAll(steps, counters.RunAsync(steps), redis.RunAsync(steps, cancel), locks.CompeteAsync(steps));
        await load.StopAsync();

        Assert.Empty(load.Failures);
        await AssertCopiesAreEqualAsync(cluster, cancel);
        foreach (var node in cluster)
        {
            await load.AssertNothingLostAsync(node);
            await recording.AssertAnswersAsync(node);
            await recording.AssertAtomicAnswersAsync(node);
        }

        var ofRedis = await redis.CheckAsync(cluster, Patience, cancel);
        var ofCounters = await counters.CheckAsync();
        var ofLocks = await locks.CheckAsync();
        return $"HTTP: {load.Done} requests were answered. {ofRedis}. {ofLocks}\n{ofCounters}";

        async Task StepsAsync()
        {
            await WaitForRequestsAsync();
            foreach (var node in cluster)
            {
                await node.StopAsync();
                upgrade(node);
                await node.RestartAsync();
                await cluster.WaitRingCompleteAsync(Patience, cancel);
                await WaitForRequestsAsync();
                foreach (var through in cluster) await recording.AssertDocumentsAsync(through);
            }
        }

        async Task WaitForRequestsAsync()
        {
            var enough = load.Done + RequestsBetweenSteps;
            await counters.WaitForMoreAsync(IncrementsBetweenSteps, Patience);
            await Eventually.TrueAsync(_ => Task.FromResult(load.Done < enough ? "too few requests" : null), Patience, cancel);
        }
    }

    /// <summary>Waits until the nodes have the same changes. Then an audit compares the data itself.</summary>
    public static async Task AssertCopiesAreEqualAsync(ProcessCluster cluster, CancellationToken cancel)
    {
        await Healing.WaitConvergedAsync(cluster, Patience, cancel);
        await Eventually.TrueAsync(
            async _ =>
            {
                var audit = await cluster[0].ChangeAsync(HttpMethod.Post, "/cluster/audit?wait=60s", "{}");

                // A single copy has no peer to be compared with.
                var partitions = JsonNode.Parse(audit)!["partitions"]!.AsArray().Where(one => (int)one!["n_val"]! > 1).ToList();
                Assert.True(partitions.All(partition => (long)partition!["differences_total"]! == 0), audit);
                return partitions.All(partition => (string?)partition!["result"] == "equal") ? null : audit;
            },
            Patience,
            cancel);
    }
}
