using GossipCluster.Actors.Hosting;
using OpenTelemetry;
using OpenTelemetry.Metrics;

namespace GossipCluster.Node.Telemetry;

/// <summary>Collects the metrics of a node in an application that lacks the package GossipCluster.Node.</summary>
/// <remarks>OpenTelemetry's exporter for Prometheus is a prerelease, and an application must not get one.</remarks>
internal sealed class EmbeddedMetrics : IDisposable
{
    private readonly Lock _gate = new();
    private readonly Exporter _exporter = new();
    private readonly BaseExportingMetricReader _reader;
    private readonly MeterProvider _provider;

    /// <summary>The meters of ASP.NET Core are left out, because they would mix the application's requests with the node's.</summary>
    public EmbeddedMetrics()
    {
        _reader = new BaseExportingMetricReader(_exporter);
        _provider = Sdk.CreateMeterProviderBuilder().AddMeter(NodeTelemetry.Meters, "System.Runtime").AddReader(_reader).Build();
    }

    public string Scrape()
    {
        lock (_gate)
        {
            _reader.Collect();
            return _exporter.Text;
        }
    }

    public void Dispose()
    {
        _provider.Dispose();
        _reader.Dispose();
        _exporter.Dispose();
    }

    private sealed class Exporter : BaseExporter<Metric>
    {
        public string Text { get; private set; } = string.Empty;

        public override ExportResult Export(in Batch<Metric> batch)
        {
            var text = new PrometheusText();
            foreach (var metric in batch) text.Add(metric);
            Text = text.ToString();
            return ExportResult.Success;
        }
    }
}
