using System.Diagnostics;
using System.Globalization;
using GossipCluster.Extensions;
using GossipCluster.Node;

namespace GossipCluster.Benchmarks;

/// <summary>What an application pays: the start of a node in memory, and a decision of the rate limiter including its fetches.</summary>
internal static class ApplicationCost
{
    private const int Decisions = 10_000_000;

    public static async Task RunAsync(TextWriter output)
    {
        for (var run = 1; run <= 3; run++)
        {
            var watch = Stopwatch.StartNew();
            using var node = new InMemoryNode();
            var started = watch.Elapsed.TotalMilliseconds;
            await node.Client.Counters.IncrementAsync("b", "k");
            var written = watch.Elapsed.TotalMilliseconds;

            await using var limiter = new GossipClusterRateLimiter(node.Client, "api", new() { PermitLimit = 2 * Decisions });
            await limiter.AcquireAsync();
            var allowed = 0;
            watch.Restart();
            for (var i = 0; i < Decisions; i++) allowed += limiter.AttemptAcquire().IsAcquired ? 1 : 0;
            await output.WriteLineAsync(string.Create(
                CultureInfo.InvariantCulture,
                $"node {run}: started after {started:0.0} ms, first write after {written:0.0} ms; {watch.Elapsed.TotalNanoseconds / Decisions:0} ns for each decision, {allowed} allowed"));
        }
    }
}
