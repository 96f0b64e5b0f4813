using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Text.RegularExpressions;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Node.Tests.Http;
using GossipCluster.Node.Tests.Telemetry;

namespace GossipCluster.Node.Tests.Released;

/// <summary>The metrics of a running cluster, as OpenTelemetry and Prometheus name them.</summary>
[Collection(LocalClusterTests.Name)]
public sealed partial class ReleasedMetricsTests(LocalCluster cluster)
{
    private const RegexOptions EachLine = RegexOptions.Multiline | RegexOptions.ExplicitCapture;

    [Fact]
    public async Task Metrics_only_grow()
    {
        var cancel = TestContext.Current.CancellationToken;
        using var client = new GossipClusterClient(cluster.Address.AbsoluteUri);
        await client.Counters.IncrementAsync("released", "k", cancel: cancel);
        await client.Counters.ReadAsync("released", "k", cancel: cancel);
        await FirstQuery.RunAsync(cluster.Address, cancel);

        // The nodes of a process share their instruments, so the scrape includes those of the regions.
        await using var regions = new TwoRegions();
        await regions.StartAsync(cancel);
        var instruments = Instruments();
        var (scrape, ofNodes) = (string.Empty, instruments.Count(one => one.Meter.Name != GossipClusterClient.TelemetryName));

        // A metric is exported only after its first measurement.
        await Eventually.EqualAsync(
            ofNodes, async _ => Kinds().Count(scrape = (await cluster.GetAsync("/metrics")).Body), TimeSpan.FromSeconds(60), cancel);

        // OpenMetrics names a counter without _total, and a scrape in that format drops the second metric with a name.
        Assert.Distinct(instruments.Select(instrument => instrument.Name));
        ReleasedList.AssertIs("metrics.txt", [
            .. instruments.Select(instrument => $"{instrument.Name} in {instrument.Unit} of the meter {instrument.Meter.Name}"),
            .. Kinds().Matches(scrape).Select(kind => kind.Groups["kind"].Value),
            .. from series in Series().Matches(scrape)
               from tag in series.Groups["tag"].Captures
               select $"{series.Groups["name"]} tag {tag}",
        ]);
    }

    private static List<Instrument> Instruments()
    {
        ConcurrentQueue<Instrument> all = [];
        using var listener = new MeterListener { InstrumentPublished = (instrument, _) => all.Enqueue(instrument) };
        listener.Start();
        return [.. all.Where(instrument => instrument.Meter.Name.StartsWith("GossipCluster", StringComparison.Ordinal))];
    }

    [GeneratedRegex(@"^# TYPE (?<kind>gossipcluster_\w+ \w+)", EachLine, 5000)]
    private static partial Regex Kinds();

    [GeneratedRegex("""^(?<name>gossipcluster_\w+)\{((?<tag>\w+)="[^"]*",?)+""", EachLine, 5000)]
    private static partial Regex Series();
}
