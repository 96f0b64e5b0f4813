using System.Diagnostics;
using System.Globalization;

namespace GossipCluster.Simulation.Tests.Scale;

/// <summary>Measures the figures of large clusters in docs/operate/benchmarks.md, and draws their plot. Runs only on request.</summary>
/// <remarks>GOSSIPCLUSTER_SCALE_NODES lists the sizes. GOSSIPCLUSTER_SCALE_OUT names a folder for scale.svg.</remarks>
public sealed class ScaleMeasurements(ITestOutputHelper output)
{
    private const int PartitionsOfNode = 6;

    // Each pair of primaries compares its replicas once in this time.
    private const int RestSeconds = 120;

    private readonly Stopwatch _watch = Stopwatch.StartNew();

    [Fact(Explicit = true)]
    public void Measure()
    {
        var sizes = (Environment.GetEnvironmentVariable("GOSSIPCLUSTER_SCALE_NODES") ?? "10,30,100,300,1000").Split(',');
        var points = sizes.Select(size => MeasureSize(int.Parse(size, CultureInfo.InvariantCulture))).ToList();
        if (Environment.GetEnvironmentVariable("GOSSIPCLUSTER_SCALE_OUT") is { } folder)
            File.WriteAllText(Path.Combine(folder, "scale.svg"), ScalePlot.Of(points));
    }

    private ScalePoint MeasureSize(int nodes)
    {
        var run = new ScaleRun(new LargePlan(nodes, PartitionsOfNode * nodes));
        var cluster = run.Cluster;
        Say($"{nodes} nodes, {cluster.Nodes.Average(node => node.Replicas.Count()):0} replicas each");
        var frames = run.Rest(RestSeconds);
        Say($"  at rest: {frames:0.0} frames a second");
        Say($"  a new bucket type is everywhere after {run.CreateType().TotalSeconds:0.00} s");
        Say($"  false alarms in a minute with 5 % loss: {run.Lose(.05, seconds: 60)}");
        Say($"  a forwarded write: {run.Write():0.0} messages");
        var deaths = run.Kill(.02);
        Say($"  2 % die: all keys decide after {deaths.Decided.TotalSeconds:0.0} s, all know after {deaths.Known.TotalSeconds:0.0} s");
        Say($"  a node joins: all keys decide after {run.Join().TotalSeconds:0.0} s");
        var split = run.Split();
        Say($"  a third is cut off: all keys decide after {split.Decided.TotalSeconds:0.0} s, healed in {split.Healed.TotalSeconds:0.0} s");
        run.CheckEnd();
        var mesh = FramesOfMesh(nodes);
        Say($"  all checks hold; a full mesh sends {mesh:0.0} frames a second");
        return new ScalePoint(nodes, frames, mesh);
    }

    private static double FramesOfMesh(int nodes)
    {
        const int seconds = 2;
        var cluster = new LargeCluster(new LargePlan(nodes, Partitions: 1) { MeshMembersMax = nodes, CalmSeconds = 1 });
        return (double)cluster.Count(() => cluster.Wait(seconds)).Frames / nodes / seconds;
    }

    private void Say(FormattableString line) =>
        output.WriteLine(FormattableString.Invariant($"[{_watch.Elapsed.TotalSeconds,4:0} s] {FormattableString.Invariant(line)}"));
}
