using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;
using Microsoft.Data.Sqlite;

namespace GossipCluster.EndToEnd.Tests.Specs;

/// <summary>
/// A full disk, simulated without root rights by a limit on the size of the log file. For a real file system that is full, see <see
/// cref="FaultSpec"/>.
/// </summary>
public sealed class FullLogSpec : MultiNodeSpec
{
    private const string Bucket = "filling";
    private const int Writers = 6;
    private const int WritesMax = 3_000;
    private static readonly string Text = new('x', 2_000);

    [Fact(DisplayName = "A node whose log is full reports this and refuses writes, other nodes accept them, no data is lost, and the node catches up when there is space")]
    public async Task A_full_log()
    {
        TakesLong();
        var bound = new BoundedLog("n3", pages: 256);
        var cluster = await StartCompleteAsync(3, new ClusterPlan
        {
            Processes = ClusterPlan.EveryNode,
            EnvironmentOf = bound.EnvironmentOf,
        });
        var (one, two, full) = (cluster[0], cluster[1], cluster[2]);
        var written = new ConcurrentDictionary<string, string>(StringComparer.Ordinal);
        await FillAsync(cluster, async () => (await full.Client.ReadinessAsync(Cancel)).Sentence.Contains("it cannot write to its disk", StringComparison.Ordinal), written);
        Assert.NotEmpty(written);

        // The node serves reads and reports the problem. The other two nodes accept all writes.
        var readiness = await full.Client.ReadinessAsync(Cancel);
        Assert.True(readiness.IsReady);
        Assert.Contains("full", readiness.Sentence, StringComparison.Ordinal);
        foreach (var (node, number) in cluster.SelectMany(node => Enumerable.Range(0, 20).Select(number => (node, number))))
        {
            var key = string.Create(CultureInfo.InvariantCulture, $"full-{node.Name}-{number}");
            Assert.Equal(2, (await node.Client.Registers.AssignAsync(Bucket, key, key, cancel: Cancel)).Copies);
            written[key] = key;
        }

        // If no other node is left, writes are refused with the reason, but reads still work.
        await Task.WhenAll(one.StopAsync(), two.StopAsync());
        var refused = await Assert.ThrowsAsync<GossipClusterException>(() => full.Client.Counters.IncrementAsync(Bucket, "refused", cancel: Cancel));
        Assert.Equal((HttpStatusCode.ServiceUnavailable, "unavailable", false), (refused.Status, refused.Title, refused.MayHaveBeenApplied));
        Assert.Contains("No disk accepts the write.", refused.Message, StringComparison.Ordinal);
        Assert.Contains("full", refused.Message, StringComparison.Ordinal);
        Assert.NotNull(refused.RetryAfter);
        var early = written.Keys.First(key => key.EndsWith("-0", StringComparison.Ordinal) && !key.StartsWith("full", StringComparison.Ordinal));
        Assert.Equal(written[early], (await full.Client.Registers.ReadAsync(Bucket, early, cancel: Cancel)).Value);
        await Task.WhenAll(one.RestartAsync(), two.RestartAsync());
        await cluster.WaitRingCompleteAsync(Patience, Cancel);

        await full.KillAsync();
        AssertWhole(full.CopyDisk());
        bound.Lift();
        await full.RestartAsync();
        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        await Healing.WaitConvergedAsync(cluster, Patience, Cancel);

        // All three nodes accept writes again, and this node has the writes that it missed on its own disk.
        Assert.Equal(3, (await full.Client.Registers.AssignAsync(Bucket, "after", "after", new WriteOptions { PW = Quorum.All }, Cancel)).Copies);
        Assert.DoesNotContain("it cannot write to its disk", (await full.Client.ReadinessAsync(Cancel)).Sentence, StringComparison.Ordinal);
        var audit = await GossipCli.RunAsync(one, ["audit", "--wait"], Cancel);
        Assert.True(audit.ExitCode == 0, audit.Output + audit.Error);
        await Task.WhenAll(one.KillAsync(), two.KillAsync());
        foreach (var (key, text) in written) Assert.Equal(text, (await full.Client.Registers.ReadAsync(Bucket, key, cancel: Cancel)).Value);
        Assert.Equal(0, (await full.Client.Counters.ReadAsync(Bucket, "refused", cancel: Cancel)).Value);
    }

    [Fact(DisplayName = "The write that fills the log of its coordinator succeeds on the other primaries, and reads there go on")]
    public async Task A_log_fills_up_during_a_write()
    {
        TakesLong();
        var bound = new BoundedLog("n3", pages: 256);
        var cluster = await StartCompleteAsync(3, new ClusterPlan { Redis = true, EnvironmentOf = bound.EnvironmentOf });
        await Healing.WaitConvergedAsync(cluster, Patience, Cancel);
        using var client = await RedisClient.ConnectAsync(cluster[2].RedisPort);
        var value = new string('x', 20_000);

        for (var number = 0; number < 100; number++)
        {
            Assert.Equal("+OK", await client.RunAsync($"SET key-{number} {value}"));
            Assert.Equal(":20000", await client.RunAsync($"STRLEN key-{number}"));
        }

        Assert.Contains("full", (await cluster[2].Client.ReadinessAsync(Cancel)).Sentence, StringComparison.Ordinal);
    }

    [Theory(DisplayName = "A node whose log is full can leave the ring, whichever node gets the command, and no data is lost")]
    [InlineData(0)]
    [InlineData(2)]
    public async Task A_full_node_leaves(int asked)
    {
        TakesLong();
        var bound = new BoundedLog("n3", pages: 256);
        var cluster = await StartCompleteAsync(3, new ClusterPlan { Processes = ["n3"], EnvironmentOf = bound.EnvironmentOf });
        var full = cluster[2];
        var written = new ConcurrentDictionary<string, string>(StringComparer.Ordinal);
        await Eventually.TrueAsync(WriteMoreAsync, 3 * Patience, Cancel);

        await Eventually.TrueAsync(LeaveAsync, 3 * Patience, Cancel);

        Assert.True(await IsFullAsync());
        await full.KillAsync();
        await Operator.WaitSettledAsync([cluster[0], cluster[1]], 2, 3 * Patience, Cancel);
        foreach (var (key, text) in written)
            Assert.Equal(text, (await cluster[0].Client.Registers.ReadAsync(Bucket, key, cancel: Cancel)).Value);

        async Task<string?> WriteMoreAsync(CancellationToken cancel)
        {
            var key = string.Create(CultureInfo.InvariantCulture, $"key-{written.Count}");
            var text = key + new string('x', 20_000);
            await cluster[0].Client.Registers.AssignAsync(Bucket, key, text, cancel: cancel);
            written[key] = text;
            return await IsFullAsync() ? null : "the log is not full yet";
        }

        async Task<bool> IsFullAsync() => (await Healing.GetAsync(full, "/cluster/self", Cancel))
            .GetProperty("disk").GetProperty("trouble").GetString()!.Contains("full", StringComparison.Ordinal);

        async Task<string?> LeaveAsync(CancellationToken cancel)
        {
            var leave = await GossipCli.RunAsync(cluster[asked], ["cluster", "leave", full.Name, "--timeout", "30s"], cancel);
            var hasHandedOff = leave.Error.Contains("All data is where it belongs", StringComparison.Ordinal);
            return leave.ExitCode == 0 && hasHandedOff ? null : leave.Error;
        }
    }

    /// <summary>Writes through all nodes until <c>isEnough</c> returns true. A write that was not acknowledged may be present or not.</summary>
    private static async Task FillAsync(ProcessCluster cluster, Func<Task<bool>> isEnough, ConcurrentDictionary<string, string> written)
    {
        using var enough = new CancellationTokenSource();
        await Task.WhenAll(Enumerable.Range(0, Writers).Select(WriteAsync).Append(CheckAsync()));

        async Task WriteAsync(int writer)
        {
            for (var number = 0; number < WritesMax && !enough.IsCancellationRequested; number++)
            {
                var (key, text) = (string.Create(CultureInfo.InvariantCulture, $"w{writer}-{number}"), string.Create(CultureInfo.InvariantCulture, $"{writer} {number} {Text}"));
                try
                {
                    await cluster[(writer + number) % cluster.Count].Client.Registers.AssignAsync(Bucket, key, text, cancel: Cancel);
                    written[key] = text;
                }
                catch (GossipClusterException refused)
                {
                    // Only writes that were waiting for the disk when it became full may fail.
                    Assert.Contains("a disk accepts no writes", refused.Message, StringComparison.Ordinal);
                }
            }
        }

        async Task CheckAsync()
        {
            try
            {
                await Eventually.TrueAsync(async _ => await isEnough() ? null : "the node does not report that its disk is full", Patience, Cancel);
            }
            finally
            {
                await enough.CancelAsync();
            }
        }
    }

    private static void AssertWhole(string disk)
    {
        using var connection = new SqliteConnection($"Data Source={Path.Combine(disk, "log.db")};Pooling=False");
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = "PRAGMA integrity_check";
        Assert.Equal("ok", command.ExecuteScalar());
    }
}
