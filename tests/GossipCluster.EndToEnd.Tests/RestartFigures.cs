using System.Diagnostics;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests;

/// <summary>Measures how soon a node serves requests after <c>kill -9</c>, and what its start costs. Figures for docs/operate/benchmarks.md, not checks.</summary>
/// <remarks>Set <c>GOSSIP_NODE_BINARY</c> to measure a published node. The default is the node of the build, which is not compiled ahead of time.</remarks>
public sealed class RestartFigures : ClusterTest
{
    private const int Starts = 3;
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    [Theory(Explicit = true, DisableParallelization = true)]
    [InlineData(0, 0)]
    [InlineData(10_000, 60)]
    [InlineData(100_000, 1)]
    [InlineData(1_000_000, 1)]
    public async Task Start_after_a_kill(int counters, int writesOfEach)
    {
        var cluster = await StartCompleteAsync(binary: Environment.GetEnvironmentVariable("GOSSIP_NODE_BINARY"));
        var node = cluster[2];
        await cluster[0].Client.Counters.IncrementAsync("restarts", "figures", cancel: Cancel);
        await Healing.IncrementAsync(cluster[0], counters, writesOfEach, Cancel);
        await Healing.WaitConvergedAsync(cluster, Patience, Cancel);

        Say($"{counters:n0} counters, {writesOfEach} writes of each:");
        for (var start = 0; start < Starts; start++)
        {
            await node.KillAsync();
            var watch = Stopwatch.StartNew();
            await node.RestartAsync();
            await UntilAsync(async () => (await node.Client.Counters.ReadAsync("restarts", "figures", cancel: Cancel)).Value == 1);
            var served = watch.Elapsed;
            await UntilAsync(async () => (await node.Client.ReadinessAsync(Cancel)).IsReady);
            var ready = watch.Elapsed;
            using var process = Process.GetProcessById(node.ProcessId);
            Say($"  first request served after {served.TotalSeconds:0.0} s, own data after {ready.TotalSeconds:0.0} s, {process.TotalProcessorTime.TotalSeconds:0.0} s of CPU");
            await Healing.WaitConvergedAsync(cluster, Patience, Cancel);
        }
    }

    private static async Task UntilAsync(Func<Task<bool>> isSo)
    {
        while (!await IsSoAsync()) await Task.Delay(10, Cancel);

        async Task<bool> IsSoAsync()
        {
            try
            {
                return await isSo();
            }
            catch (GossipClusterException)
            {
                return false;
            }
        }
    }

    private static void Say(FormattableString line) => TestContext.Current.TestOutputHelper!.WriteLine(FormattableString.Invariant(line));
}
