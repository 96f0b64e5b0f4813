using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Membership;

/// <summary>A cluster with <c>remove-dead-after</c> replaces the copies of dead nodes without an operator.</summary>
public sealed class DeadNodeSpec : ClusterTest
{
    private const int Counters = 300;
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private static readonly ClusterPlan Plan = new()
    {
        Environment = new Dictionary<string, string>(StringComparer.Ordinal) { ["GOSSIPCLUSTER__REMOVE_DEAD_AFTER"] = "15s" },
    };

    [Fact(DisplayName = "Two of five nodes die one after the other and are removed, a third one is not, and nothing is lost")]
    public async Task Two_of_five_nodes_die()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(5, Plan with { Processes = ["n3", "n4", "n5"] });
        var (first, second) = (cluster[4], cluster[3]);
        await Operator.WaitSettledAsync([.. cluster], 5, Patience, Cancel);
        await Healing.IncrementAsync(cluster[0], Counters, 1, Cancel);

        await first.KillAsync();
        await Operator.WaitSettledAsync([.. cluster.Take(4)], 4, Patience, Cancel);
        await Healing.IncrementAsync(cluster[0], Counters, 1, Cancel);
        await second.KillAsync();
        Directory.Delete(second.DataFolder, recursive: true);
        await Operator.WaitSettledAsync([.. cluster.Take(3)], 3, Patience, Cancel);

        await Healing.WaitConvergedAsync(cluster.Take(3), Patience, Cancel);
        foreach (var node in cluster.Take(3)) await Healing.AssertCountersAsync(node, Counters, 2, Cancel);
        Assert.Contains("The cluster removed n5 from the ring", await cluster[0].LogAsync(Cancel), StringComparison.Ordinal);

        // Three members are the fewest for three copies.
        await cluster[2].KillAsync();
        await WaitUntilHeldAsync(async cancel => (await GossipCli.RunAsync(cluster[0], ["ring", "plan", "--dead"], cancel)).Output);
        await WaitUntilHeldAsync(async cancel => (await GossipCli.RunAsync(cluster[0], ["doctor", "--output", "json"], cancel)).Output);
        await WaitUntilHeldAsync(async cancel =>
            (await Healing.GetAsync(cluster[0], "/cluster/overview", cancel)).GetProperty("statements").GetRawText());

        // The first node returns with its old disk.
        await cluster[2].RestartAsync();
        await first.RestartAsync();
        await first.WaitReadyAsync(Patience, Cancel);
        await cluster[2].WaitReadyAsync(Patience, Cancel);
        ClusterNode[] members = [.. cluster.Take(3), first];
        await Operator.WaitSettledAsync(members, 4, Patience, Cancel);
        await Healing.WaitConvergedAsync(members, Patience, Cancel);
        await Healing.AssertCountersAsync(first, Counters, 2, Cancel);
    }

    private static Task WaitUntilHeldAsync(Func<CancellationToken, Task<string>> read) => Eventually.TrueAsync(
        async cancel =>
        {
            var text = await read(cancel);
            return text.Contains("does not remove n3 by itself, because too few members", StringComparison.Ordinal) ? null : text;
        },
        Patience,
        Cancel);
}
