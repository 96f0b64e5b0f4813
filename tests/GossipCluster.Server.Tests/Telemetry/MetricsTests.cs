using System.Diagnostics.Metrics;
using System.Text.RegularExpressions;

namespace GossipCluster.Node.Tests.Telemetry;

/// <summary>Compares the metrics of a node with the page that explains them.</summary>
[Collection(LocalClusterTests.Name)]
public sealed partial class MetricsTests
{
    [Fact]
    public void The_page_lists_exactly_the_instruments_of_a_running_node()
    {
        var instruments = new List<string>();
        using (var listener = new MeterListener())
        {
            listener.InstrumentPublished = (instrument, _) =>
            {
                // The client's instruments exist only if another test in this process has used a client.
                if (instrument.Meter.Name == Client.GossipClusterClient.TelemetryName) return;
                if (instrument.Meter.Name.StartsWith("GossipCluster.", StringComparison.Ordinal)) instruments.Add($"{NameOf(instrument)} {KindOf(instrument)}");
            };
            listener.Start();
        }

        var explained = OwnRows().Matches(Resource("metrics.md")).Select(row => $"{row.Groups["name"].Value} {row.Groups["kind"].Value}");

        Assert.NotEmpty(instruments);
        Assert.Equal(instruments.Order(StringComparer.Ordinal), explained.Order(StringComparer.Ordinal));
    }

    /// <summary>Makes the Prometheus name by the rules on the page.</summary>
    private static string NameOf(Instrument instrument)
    {
        var unit = instrument.Unit switch
        {
            "s" => "_seconds",
            "By" => "_bytes",
            "By/s" => "_bytes_per_second",
            ['{', .., '}'] => string.Empty,
            _ => throw new InvalidOperationException($"{instrument.Name} has the unit '{instrument.Unit}'."),
        };
        return instrument.Name.Replace('.', '_') + unit + (KindOf(instrument) == "counter" ? "_total" : string.Empty);
    }

    private static string KindOf(Instrument instrument) => instrument switch
    {
        Histogram<double> or Histogram<long> => "histogram",
        ObservableCounter<long> or Counter<long> => "counter",
        _ => "gauge",
    };

    internal static string Resource(string name)
    {
        using var reader = new StreamReader(typeof(MetricsTests).Assembly.GetManifestResourceStream(name)!);
        return reader.ReadToEnd();
    }

    [GeneratedRegex(@"^\| `(?<name>gossipcluster_\w+)` \| (?<kind>\w+) \|", RegexOptions.Multiline | RegexOptions.ExplicitCapture, 1000)]
    private static partial Regex OwnRows();
}
