using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests;

public sealed class KillTests : ClusterTest
{
    private static readonly TimeSpan Recovery = TimeSpan.FromSeconds(60);

    [Fact(DisableParallelization = true)]
    public async Task Killing_one_node_under_load_loses_no_acknowledged_write_and_fails_only_its_own_requests()
    {
        var cluster = await StartCompleteAsync(3, new ClusterPlan { Processes = ["n2"] });
        using var load = new Load(cluster, Cancel);
        await load.RunUntilAsync(Load.Duration / 3, Cancel);
        var victim = cluster[1];

        await victim.KillAsync();
        await load.RunUntilAsync(Load.Duration, Cancel);
        await load.StopAsync();

        // Refused connections to the dead node count as its own failures.
        var others = load.Failures.Where(failure => failure.Node != victim.Name).ToArray();
        Assert.True(others.Length == 0, $"{others.Length} requests to running nodes failed, the first: {others.FirstOrDefault().Failure?.Message}");
        await load.AssertNothingLostAsync(cluster[0], Cancel);
        await load.AssertNothingLostAsync(cluster[2], Cancel);

        await victim.RestartAsync();
        await cluster.WaitRingCompleteAsync(Recovery, Cancel);
        await load.AssertNothingLostAsync(victim, Cancel);
    }

    [Fact(DisableParallelization = true)]
    public async Task Killing_all_nodes_at_once_under_load_loses_no_acknowledged_write()
    {
        TakesLong(inEveryFifth: true);
        var cluster = await StartCompleteAsync(3, new ClusterPlan { Processes = ClusterPlan.EveryNode });
        var kills = int.TryParse(Environment.GetEnvironmentVariable("GOSSIPCLUSTER_KILLS"), System.Globalization.CultureInfo.InvariantCulture, out var count) ? count : 1;
        List<Load> loads = [];
        while (loads.Count < kills)
        {
            using var load = new Load(cluster, Cancel);
            loads.Add(load);
            var writes = Random.Shared.Next(300, 1_500);
            await Eventually.TrueAsync(_ => Task.FromResult(load.Acknowledged < writes ? "too few writes" : null), Recovery, Cancel);

            await Task.WhenAll(cluster.Select(node => node.KillAsync()));
            await load.StopAsync();
            foreach (var node in cluster) await node.RestartAsync();
            await cluster.WaitRingCompleteAsync(Recovery, Cancel);

            await load.AssertNothingLostAsync(cluster[loads.Count % cluster.Count], Cancel);
            TestContext.Current.SendDiagnosticMessage($"Kill {loads.Count}: {loads.Sum(each => each.Acknowledged)} writes are acknowledged");
        }

        foreach (var load in loads)
        {
            foreach (var node in cluster) await load.AssertNothingLostAsync(node, Cancel);
        }
    }

    [Fact]
    public async Task A_large_key_survives_kills_during_its_writes_and_is_transferred_to_an_empty_node()
    {
        TakesLong(inEveryFifth: true);
        var cluster = await StartCompleteAsync(3, new ClusterPlan { Processes = ClusterPlan.EveryNode });
        var (majority, one) = (new WriteOptions { Timeout = TimeSpan.FromSeconds(30) }, new ReadOptions { R = Quorum.One, Timeout = TimeSpan.FromSeconds(30) });
        await cluster[0].Client.Sets.UpdateAsync("b", "large", Operation.Add(Elements(0)), majority, Cancel);
        await cluster[1].Client.Sets.UpdateAsync("b", "large", Operation.Add(Elements(1)), majority, Cancel);

        // The third copy may still be between two slices.
        await Task.WhenAll(cluster.Select(node => node.KillAsync()));
        foreach (var node in cluster) await node.RestartAsync();
        await cluster.WaitRingCompleteAsync(Recovery, Cancel);
        await AssertAllHaveAsync([.. Elements(0), .. Elements(1)]);
        await cluster[2].KillAsync();
        await cluster[0].Client.Sets.UpdateAsync("b", "large", Operation.Remove(Elements(0)).Add("last"), majority, Cancel);
        await cluster[2].RestartAsync(emptyDisk: true);
        await cluster.WaitRingCompleteAsync(Recovery, Cancel);

        await AssertAllHaveAsync([.. Elements(1), "last"]);

        static IEnumerable<string> Elements(int part) => Enumerable.Range(0, 50_000).Select(number => $"{number}-{part}");

        Task AssertAllHaveAsync(HashSet<string> expected) => Task.WhenAll(cluster.Select(node => Eventually.TrueAsync(
            async token => (await node.Client.Sets.ReadAsync("b", "large", one, token)).Value is var found && expected.SetEquals(found ?? []) ? null : $"{node.Name} has {found?.Count} elements",
            Recovery,
            Cancel)));
    }

    [Fact]
    public async Task A_node_that_was_down_serves_what_was_written_in_the_meantime()
    {
        TakesLong(inEveryFifth: true);
        var cluster = await StartCompleteAsync(3, new ClusterPlan { Processes = ["n3"] });
        await cluster[0].Client.Sets.AddAsync("carts", "alice", "milk", new WriteOptions { W = Quorum.All }, Cancel);
        await cluster[2].KillAsync();
        await cluster[0].Client.Sets.AddAsync("carts", "alice", "tea", cancel: Cancel);

        await cluster[2].RestartAsync();
        await cluster[2].WaitReadyAsync(Recovery, Cancel);

        await Eventually.TrueAsync(
            async token =>
            {
                var elements = (await cluster[2].Client.Sets.ReadAsync("carts", "alice", new ReadOptions { R = Quorum.One }, token)).Value!;
                return elements.SequenceEqual(["milk", "tea"], StringComparer.Ordinal) ? null : $"n3 has {string.Join(", ", elements)}";
            },
            TimeSpan.FromSeconds(20),
            Cancel);
    }
}
