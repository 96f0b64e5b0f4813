using GossipCluster.MultiNode.TestKit;
using GossipCluster.Node.Telemetry;
using GossipCluster.Node.Tests.Http;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace GossipCluster.Node.Tests.Telemetry;

/// <summary>Alerts and dashboards must work whichever package exports the metrics.</summary>
[Collection(LocalClusterTests.Name)]
public sealed class EmbeddedMetricsTests(LocalCluster cluster)
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Names_kinds_and_labels_are_those_of_the_exporter_of_OpenTelemetry()
    {
        using var metrics = new EmbeddedMetrics();
        await cluster.PostAsync(cluster.PathOf("counters"), "1");

        await Eventually.TrueAsync(
            async _ =>
            {
                var own = LinesOf(metrics.Scrape());
                var exported = LinesOf((await cluster.GetAsync("/metrics")).Body);

                // The exporter is older, so it may have seen events that have not happened again.
                var gauges = exported.Where(line => line.Split(' ', '_') is ["#", "TYPE", "gossipcluster", .., "gauge"]);
                var wanted = gauges.Append("gossipcluster_store_write_duration_seconds_bucket{outcome=\"written\",le=\"+Inf\"}");
                string[] differences = [.. own.Except(exported), .. wanted.Except(own)];
                return differences.Length == 0 ? null : string.Join('\n', differences);
            },
            TimeSpan.FromSeconds(60),
            Cancel);
    }

    [Fact]
    public async Task A_real_Prometheus_reads_the_text()
    {
        Prometheus.Require();
        using var metrics = new EmbeddedMetrics();
        var builder = WebApplication.CreateSlimBuilder(["--urls=http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        await using var application = builder.Build();
        application.MapGet("/metrics", () => Results.Text(metrics.Scrape(), PrometheusText.ContentType));
        await application.StartAsync(Cancel);
        await cluster.PostAsync(cluster.PathOf("counters"), "1");

        await using var prometheus = new Prometheus(new Uri(application.Urls.Single()));

        var median = "histogram_quantile(0.5, gossipcluster_store_write_duration_seconds_bucket{outcome=\"written\"}) > 0";
        Assert.Single(await prometheus.SeriesAsync(median));
    }

    /// <summary>The kinds of the metrics, and their series without values.</summary>
    private static string[] LinesOf(string text) =>
    [
        .. from line in text.Replace("{}", null, StringComparison.Ordinal).Split('\n')
           where line is [not '#', ..] || line.StartsWith("# TYPE", StringComparison.Ordinal)
           select line[0] == '#' ? line : line[..line.LastIndexOf(' ')],
    ];
}
