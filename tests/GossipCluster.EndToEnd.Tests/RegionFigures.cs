using System.Diagnostics;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests;

/// <summary>Measures a long cut between two regions of three nodes, for docs/operate/benchmarks.md.</summary>
public sealed class RegionFigures(ITestOutputHelper output) : ClusterTest
{
    private const int Keys = 1000;
    private const int CutMinutes = 10;
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private readonly long[] _counts = new long[Keys];

    [Fact(Explicit = true, DisableParallelization = true)]
    public async Task No_request_fails_during_a_cut_of_ten_minutes_and_counters_are_exact_after_it()
    {
        var cluster = await StartCompleteAsync(6, new ClusterPlan
        {
            LinkFaults = true,
            ExtraOf = name => ["--region", name is "n1" or "n2" or "n3" ? "eu" : "us"],
        });
        await Operator.WaitSettledAsync(cluster, 6, Patience, Cancel);

        await cluster.Links.PartitionAsync([.. cluster.Take(3)], [.. cluster.Skip(3)]);
        for (var minute = 1; minute <= CutMinutes; minute++)
        {
            await Task.WhenAll(cluster.Select(IncrementForAMinuteAsync));
            output.WriteLine($"minute {minute}: {_counts.Sum()} increments, largest process {cluster.Max(MegabytesOf)} MB");
        }

        await cluster.Links.HealAllAsync();
        var time = Stopwatch.StartNew();
        await Task.WhenAll(ExpectCountsAsync(cluster[1]), ExpectCountsAsync(cluster[4]));
        output.WriteLine($"Both regions have read all counters exactly {time.Elapsed.TotalSeconds:0.0} s after the heal.");
    }

    private static long MegabytesOf(ClusterNode node)
    {
        using var process = Process.GetProcessById(node.ProcessId);
        return process.WorkingSet64 >> 20;
    }

    private async Task IncrementForAMinuteAsync(ClusterNode node)
    {
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(40));
        for (var (time, key) = (Stopwatch.StartNew(), 0); time.Elapsed < TimeSpan.FromMinutes(1); key = (key + 1) % Keys)
        {
            await node.Client.Counters.IncrementAsync("b", $"k{key}", cancel: Cancel);
            Interlocked.Increment(ref _counts[key]);
            await pace.WaitForNextTickAsync(Cancel);
        }
    }

    private Task ExpectCountsAsync(ClusterNode node) => Parallel.ForAsync(0, Keys, Cancel, async (key, stop) =>
        await Eventually.EqualAsync<Int128>(
            _counts[key], async cancel => (await node.Client.Counters.ReadAsync("b", $"k{key}", cancel: cancel)).Value, Patience, stop));
}
