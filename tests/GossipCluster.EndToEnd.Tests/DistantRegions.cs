using GossipCluster.Commands.Nodes;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests;

/// <summary>The base of benchmarks with the regions eu (n1 to n3) and us (n4 to n6).</summary>
public abstract class DistantRegions : ClusterTest
{
    protected static readonly TimeSpan RoundTrip = TimeSpan.FromMilliseconds(80);
    protected static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private readonly string _devFile = Path.Combine(Path.GetTempPath(), $"gossip-regions-{Guid.NewGuid():N}.json");

    protected static void Print(string line) => TestContext.Current.SendDiagnosticMessage(line);

    protected static void PrintTimes(string name, IEnumerable<double> milliseconds)
    {
        double[] sorted = [.. milliseconds.Order()];
        Print($"{name}: {sorted.Length} times, p50 {sorted[sorted.Length / 2]:0.0} ms, p99 {sorted[sorted.Length * 99 / 100]:0.0} ms");
    }

    protected async Task<ProcessCluster> StartRegionsAsync(int nodes = 6)
    {
        var cluster = await StartCompleteAsync(nodes, new ClusterPlan
        {
            Redis = true,
            IsPatient = true,
            ExtraOf = name => ["--region", name is "n1" or "n2" or "n3" ? "eu" : "us"],
            Environment = new Dictionary<string, string>(StringComparer.Ordinal) { [DevFile.Variable] = _devFile },
        });
        await Operator.WaitSettledAsync(cluster, nodes, Patience, Cancel);
        return cluster;
    }

    /// <summary>From now on, the regions of this cluster are <see cref="RoundTrip"/> apart.</summary>
    protected void MoveApart(ProcessCluster cluster)
    {
        DevRegion[] regions = [RegionOf(cluster.Take(3)), RegionOf(cluster.Skip(3))];
        new DevFile(string.Empty, []) { Regions = regions, Latency = RoundTrip }.Write(_devFile);
    }

    protected override ValueTask CleanUpAsync()
    {
        File.Delete(_devFile);
        return ValueTask.CompletedTask;
    }

    private static DevRegion RegionOf(IEnumerable<ClusterNode> nodes) =>
        new([.. nodes.Select(node => new Uri($"tcp://{node.Remote}").Port)], IsCutOff: false);
}
