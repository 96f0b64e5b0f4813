using System.Globalization;

namespace GossipCluster.Simulation.Tests;

/// <summary>Runs the seeds that GOSSIPCLUSTER_FIRST_SEED and GOSSIPCLUSTER_SEEDS select.</summary>
internal static class Seeds
{
    /// <summary>A seed that fails runs again with a trace.</summary>
    public static void Run(int countDefault, Func<int, bool, (Exception? Broken, string Trace)> run)
    {
        var first = Setting("GOSSIPCLUSTER_FIRST_SEED") ?? 0;
        Parallel.For(first, first + (Setting("GOSSIPCLUSTER_SEEDS") ?? countDefault), LowPriority.OneThreadPerCore, seed =>
        {
            if (run(seed, false).Broken is { } broken) Assert.Fail($"{run(seed, true).Trace}\nseed {seed}: {broken}");
        });
    }

    private static int? Setting(string name) => int.TryParse(Environment.GetEnvironmentVariable(name), CultureInfo.InvariantCulture, out var value) ? value : null;
}
