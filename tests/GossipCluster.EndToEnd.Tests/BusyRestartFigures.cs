using System.Diagnostics;
using GossipCluster.MultiNode.TestKit;
using static System.FormattableString;

namespace GossipCluster.EndToEnd.Tests;

/// <summary>Measures how soon a killed node of a busy cluster votes again. Figures for docs/operate/benchmarks.md, not checks.</summary>
/// <remarks>Set <c>GOSSIPCLUSTER_PUBLISHED_NODE</c> to measure a node that is compiled ahead.</remarks>
public sealed class BusyRestartFigures : ClusterTest
{
    private const int Starts = 3;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(12);
    private static readonly TimeSpan Away = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromMilliseconds(50);

    [Fact(Explicit = true, DisableParallelization = true)]
    public async Task Start_in_a_busy_cluster_of_five()
    {
        var cluster = await StartCompleteAsync(5, new ClusterPlan { Redis = true, Processes = ClusterPlan.EveryNode });
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        var clients = Task.WhenAll(cluster.SkipLast(1).Select(node => KeepBusyAsync(node, stop.Token)));
        await Task.Delay(WarmUp, Cancel);

        for (var start = 0; start < Starts; start++) await MeasureAsync(cluster[4]);

        await stop.CancelAsync();
        await clients;
    }

    private static async Task MeasureAsync(ClusterNode node)
    {
        await node.KillAsync();
        await Task.Delay(Away, Cancel);

        var watch = Stopwatch.StartNew();
        await node.RestartAsync();
        await node.WaitReadyAsync(Patience, Cancel);
        var ready = watch.Elapsed.TotalSeconds;

        using var client = await RedisClient.ConnectAsync(node.RedisPort);
        var slowest = 0.0;
        do
        {
            slowest = Math.Max(slowest, await SecondsOfAsync(client, "INCR probe"));
            slowest = Math.Max(slowest, await SecondsOfAsync(client, Invariant($"SET lock:{watch.ElapsedTicks} 1 NX")));
            await Task.Delay(ProbeInterval, Cancel);
        }
        while (!await VotesEverywhereAsync(node));

        var voting = watch.Elapsed.TotalSeconds;
        var line = Invariant($"ready after {ready:0.0} s, votes everywhere after {voting:0.0} s, slowest request between {slowest:0.00} s");
        TestContext.Current.TestOutputHelper!.WriteLine(line);
    }

    /// <summary>Sends pipelines of eight increments and a lock, without a pause.</summary>
    private static async Task KeepBusyAsync(ClusterNode node, CancellationToken stop)
    {
        using var client = await RedisClient.ConnectAsync(node.RedisPort);
        for (var round = 0; !stop.IsCancellationRequested; round++)
        {
            var increments = Enumerable.Range(8 * round, 8).Select(number => Invariant($"INCR counter:{number % 5000}"));
            var takeLock = Invariant($"SET lock:{node.Name}:{round % 500} 1 NX PX 200");
            await client.RunAsync(string.Join("; ", increments.Append(takeLock)));
        }
    }

    private static async Task<double> SecondsOfAsync(RedisClient client, string command)
    {
        var watch = Stopwatch.StartNew();
        var reply = await client.RunAsync(command);
        Assert.False(reply.StartsWith('-'), reply);
        return watch.Elapsed.TotalSeconds;
    }

    private static async Task<bool> VotesEverywhereAsync(ClusterNode node)
    {
        using var http = new HttpClient { BaseAddress = node.Url };
        var metrics = await http.GetStringAsync("/metrics", Cancel);
        var counts = metrics.Split('\n').Where(line => line.StartsWith("gossipcluster_replicas_nonvoters", StringComparison.Ordinal));
        return counts.Select(line => line.Split(' ')[1]).Distinct().SequenceEqual(["0"]);
    }
}
