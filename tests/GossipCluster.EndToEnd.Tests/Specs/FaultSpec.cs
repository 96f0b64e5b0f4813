using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;
using Microsoft.Data.Sqlite;

namespace GossipCluster.EndToEnd.Tests.Specs;

/// <summary>Nodes that are killed during an operation, and disks that fail. For handoff and full transfers, see <see cref="SelfHealingTests"/>.</summary>
public sealed class FaultSpec : MultiNodeSpec
{
    private const int Counters = 2_000;

    [Fact(DisplayName = "If the old and the new owner are killed during a ring change, it finishes after their restart and nothing is lost")]
    public async Task Kills_during_a_ring_change()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, new ClusterPlan { Processes = ["n1", "n4"] });
        await Healing.IncrementAsync(cluster[0], Counters, 1, Cancel);
        var joining = cluster.Add();
        await joining.WaitReadyAsync(Patience, Cancel);

        await Task.WhenAll(joining.KillAsync(), cluster[0].KillAsync());
        await Healing.IncrementAsync(cluster[1], Counters, 1, Cancel);
        await Task.WhenAll(joining.RestartAsync(), cluster[0].RestartAsync());
        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        await Operator.WaitSettledAsync([.. cluster], 4, Patience, Cancel);

        foreach (var node in cluster) await Healing.AssertCountersAsync(node, Counters, 2, Cancel);
    }

    [Fact(DisplayName = "A node that is killed several times during its recovery starts with all its data")]
    public async Task Kills_during_recovery()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, new ClusterPlan { Processes = ClusterPlan.EveryNode });
        await Healing.IncrementAsync(cluster[0], Counters, 2, Cancel);
        await cluster[2].KillAsync();
        for (var death = 0; death < 4; death++)
        {
            // Each kill comes a little later in the start.
            await cluster[2].RestartAsync();
            await Task.Delay(TimeSpan.FromMilliseconds(150 + (300 * death)), Cancel);
            await cluster[2].KillAsync();
        }

        await cluster[2].RestartAsync();
        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        await Healing.WaitConvergedAsync(cluster, Patience, Cancel);
        await Task.WhenAll(cluster[0].KillAsync(), cluster[1].KillAsync());
        await Healing.AssertCountersAsync(cluster[2], Counters, 2, Cancel);
    }

    [Fact(DisplayName = "A node with a full disk refuses writes with the reason, other nodes accept the writes of its clients, and it recovers when there is space")]
    public async Task A_full_disk()
    {
        SmallDisk.RequireRoot();
        TakesLong();
        var cluster = Start(3, new ClusterPlan { Processes = ClusterPlan.EveryNode, Later = ["n3"] });
        using var disk = SmallDisk.Under(cluster[2], megabytes: 32);
        try
        {
            await cluster[2].RestartAsync();
            await cluster.WaitRingCompleteAsync(Patience, Cancel);
            await Healing.IncrementAsync(cluster[2], Counters, 1, Cancel);

            disk.Fill();
            await Healing.IncrementAsync(cluster[0], Counters, 1, Cancel);
            await Healing.IncrementAsync(cluster[2], Counters, 1, Cancel);
            await Eventually.TrueAsync(
                async token => (await cluster[2].LogAsync(token)).Contains("Writes are refused.", StringComparison.Ordinal) ? null : "n3 does not log that its disk is full", Patience, Cancel);
            Assert.True((await cluster[2].Client.ReadinessAsync(Cancel)).IsReady);

            disk.Free();
            await Healing.WaitConvergedAsync(cluster, Patience, Cancel);
            await Task.WhenAll(cluster.Select(node => node.KillAsync()));
            await Task.WhenAll(cluster.Select(node => node.RestartAsync()));
            await cluster.WaitRingCompleteAsync(Patience, Cancel);
            await Healing.WaitConvergedAsync(cluster, Patience, Cancel);
            foreach (var node in cluster) await Healing.AssertCountersAsync(node, Counters, 3, Cancel);
        }
        finally
        {
            await cluster[2].KillAsync();
        }
    }

    [Fact(DisplayName = "If a database hangs for 15 s, the clients of its node wait but lose no write, and the node recovers by itself")]
    public async Task A_database_that_hangs()
    {
        TakesLong();
        var cluster = await StartCompleteAsync();
        await Healing.IncrementAsync(cluster[2], Counters, 1, Cancel);

        // This connection holds SQLite's only write lock, so the node waits as if its disk did not answer.
        await using (var connection = new SqliteConnection($"Data Source={Path.Combine(cluster[2].DataFolder, "log.db")};Pooling=False"))
        {
            await connection.OpenAsync(Cancel);
            await using (var begin = connection.CreateCommand())
            {
                begin.CommandText = "BEGIN IMMEDIATE";
                await begin.ExecuteNonQueryAsync(Cancel);
            }

            // The first write needs this disk. No other node may repeat it, because it may have been written. So its client waits.
            var hung = System.Diagnostics.Stopwatch.StartNew();
            using var patient = new GossipClusterClient(new GossipClusterClientOptions { Nodes = [cluster[2].Url], RequestTimeout = Patience });
            var onAllDisks = new WriteOptions { Timeout = Patience, W = Quorum.All };
            var first = patient.Counters.IncrementAsync("pages", "home", 1, onAllDisks, Cancel);

            // For a quorum, the other two primaries are enough.
            var second = await patient.Counters.IncrementAsync("pages", "about", 1, new WriteOptions { Timeout = Patience }, Cancel);
            Assert.Equal(2, second.Copies);
            await Eventually.TrueAsync(
                async token => (await cluster[2].LogAsync(token)).Contains("a write is overdue", StringComparison.Ordinal) ? null : "n3 does not log that its database hangs", Patience, Cancel);
            await Healing.IncrementAsync(cluster[0], Counters, 1, Cancel);
            await Healing.IncrementAsync(cluster[2], Counters, 1, Cancel);
            var left = TimeSpan.FromSeconds(15) - hung.Elapsed;
            if (left > TimeSpan.Zero) await Task.Delay(left, Cancel);
            Assert.False(first.IsCompleted, $"the first write has ended: {(first.IsFaulted ? first.Exception.InnerException!.Message : "it was acknowledged")}");
            await using var end = connection.CreateCommand();
            end.CommandText = "ROLLBACK";
            await end.ExecuteNonQueryAsync(Cancel);
            await first;
        }

        await Healing.WaitConvergedAsync(cluster, Patience, Cancel);
        Assert.Contains("The disk takes writes again", await cluster[2].LogAsync(Cancel), StringComparison.Ordinal);
        foreach (var node in cluster) await Healing.AssertCountersAsync(node, Counters, 3, Cancel);
        Assert.Equal(1, (await cluster[0].Client.Counters.ReadAsync("pages", "home", cancel: Cancel)).Value);
        Assert.Equal(1, (await cluster[2].Client.Counters.ReadAsync("pages", "about", cancel: Cancel)).Value);
    }
}
