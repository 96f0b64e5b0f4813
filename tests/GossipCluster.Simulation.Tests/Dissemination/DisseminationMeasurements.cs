using System.Globalization;
using GossipCluster.Core.Cluster.Dissemination;

namespace GossipCluster.Simulation.Tests.Dissemination;

/// <summary>Measures the numbers in docs/operate/benchmarks.md and draws their plot. Takes minutes, so it runs only on request.</summary>
/// <remarks>
/// GOSSIPCLUSTER_SPREAD_NODES: the network sizes, such as "100,1000,10000". GOSSIPCLUSTER_SPREAD_OUT: a folder for dissemination.md (the
/// tables) and dissemination.svg.
/// </remarks>
public sealed class DisseminationMeasurements(ITestOutputHelper output)
{
    private readonly List<string> _lines = [];

    [Fact(Explicit = true)]
    public void Measure()
    {
        var sizes = (Environment.GetEnvironmentVariable("GOSSIPCLUSTER_SPREAD_NODES") ?? "100,1000,10000")
            .Split(',').Select(size => int.Parse(size, CultureInfo.InvariantCulture)).ToList();

        Say("### Stable network\n\n" + DisseminationReport.Head);
        var stable = new List<DisseminationRun>();
        foreach (var route in Enum.GetValues<DisseminationRoute>().Except([DisseminationRoute.Auto]))
        {
            foreach (var size in sizes) stable.AddRange(((double[])[0, 0.01, 0.1]).Select(loss => Row(DisseminationRun.Stable(new DisseminationPlan(route, size, loss)))));
        }

        Say("\n### Twenty nodes publish at once\n\n" + DisseminationReport.Head);
        foreach (var size in sizes) Row(DisseminationRun.Crowd(new DisseminationPlan(DisseminationRoute.Cooperative, size)));

        Say("\n### A tenth of the nodes fails at once\n\n" + DisseminationReport.CourseHead);
        var deaths = sizes.Select(size => Course(DisseminationRun.Deaths(new DisseminationPlan(DisseminationRoute.Cooperative, size)))).ToList();
        foreach (var size in sizes) Course(DisseminationRun.Deaths(new DisseminationPlan(DisseminationRoute.Cooperative, size, Loss: 0.01)));
        foreach (var size in sizes) Course(DisseminationRun.Deaths(new DisseminationPlan(DisseminationRoute.Cooperative, size, Loss: 0.1)));

        Say("\n### Half of the nodes fail at once\n\n" + DisseminationReport.CourseHead);
        foreach (var size in sizes) Course(DisseminationRun.Deaths(new DisseminationPlan(DisseminationRoute.Cooperative, size), share: 0.5));

        Say("\n### A network split of 10 s\n\n" + DisseminationReport.CourseHead);
        foreach (var size in sizes) Course(DisseminationRun.CutAndHealed(new DisseminationPlan(DisseminationRoute.Cooperative, size)));

        var plot = new DisseminationPlot();
        var largest = sizes[^1];
        var n = largest.ToString("N0", CultureInfo.InvariantCulture);
        plot.Reached($"Time to reach {n} nodes",
        [
            ("direct", Of(DisseminationRoute.Direct, 0), largest),
            ("cooperative", Of(DisseminationRoute.Cooperative, 0), largest),
            ("cooperative, loss 10 %", Of(DisseminationRoute.Cooperative, 0.1), largest),
            ("cooperative, while a tenth fails", deaths[^1].Measured[0], deaths[^1].World.LiveCount),
        ]);
        plot.Redundancy("The tree forms and is repaired", markAt: 11, "a tenth fails", [.. deaths.Select(run =>
            ($"{run.Plan.Nodes.ToString("N0", CultureInfo.InvariantCulture)} nodes", (IReadOnlyList<double>)[.. run.Warming.Concat(run.Measured).Select(spread => spread.Redundancy)]))]);
        if (Environment.GetEnvironmentVariable("GOSSIPCLUSTER_SPREAD_OUT") is not { } folder) return;
        File.WriteAllText(Path.Combine(folder, "dissemination.svg"), plot.ToString());
        File.WriteAllLines(Path.Combine(folder, "dissemination.md"), _lines);

        Spread Of(DisseminationRoute route, double loss) => stable.First(run => run.Plan.Route == route && run.Plan.Nodes == largest && run.Plan.Loss == loss).Measured[^1];
    }

    private DisseminationRun Row(DisseminationRun run)
    {
        Say(DisseminationReport.Row(run));
        return Checked(run);
    }

    private DisseminationRun Course(DisseminationRun run)
    {
        Say(DisseminationReport.Course(run));
        return Checked(run);
    }

    private static DisseminationRun Checked(DisseminationRun run)
    {
        Assert.All(run.Warming.Concat(run.Measured), spread => Assert.True(run.World.ReachedAll(spread), $"{run.Name}, {run.Plan}: {spread.Id} reached {spread.ReachedCount}"));
        Assert.All(run.Warming.Concat(run.Measured), spread => Assert.Equal(0, spread.Repeated));
        return run;
    }

    private void Say(string line)
    {
        output.WriteLine(line);
        _lines.Add(line);
    }
}
