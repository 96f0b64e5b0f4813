using GossipCluster.Actors.Hosting;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;

namespace GossipCluster.Node.Extras;

/// <summary>Collects metrics and traces with OpenTelemetry. Metrics are available at <c>/metrics</c>; the standard OTLP variables enable export.</summary>
internal static class TelemetryServices
{
    private const string ServiceName = "gossip-cluster";

    // OpenTelemetry would reserve 140 kB for 2,000 series of each instrument. Most have one series, or one for each shard.
    private const int FewSeries = 128;

    private static readonly string[] InstrumentsOfProcess = ["gossipcluster.", "dotnet."];
    private static readonly string[] InstrumentsWithManySeries = ["gossipcluster.links.", "gossipcluster.regions.", "dotnet.exceptions"];

    // Any of these enables the export, because each signal can have its own endpoint.
    private static readonly string[] EndpointVariables =
        ["OTEL_EXPORTER_OTLP_ENDPOINT", "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT", "OTEL_EXPORTER_OTLP_METRICS_ENDPOINT", "OTEL_EXPORTER_OTLP_LOGS_ENDPOINT"];

    /// <summary>Registers the metrics of <c>/metrics</c>. Applications can add more meters and exporters through <c>AddOpenTelemetry()</c>.</summary>
    public static void AddNodeMetrics(this IServiceCollection services) => services.AddOpenTelemetry().WithMetrics(metrics => metrics
        .AddMeter(NodeTelemetry.Meters, "System.Runtime", "Microsoft.AspNetCore.Hosting", "Microsoft.AspNetCore.Server.Kestrel")
        .AddMeter(FormerRuntimeMetrics.Meter.Name)
        .AddView("http.server.active_requests", MetricStreamConfiguration.Drop) // It costs two measurements for each request, and gossipcluster.replicas.requests has the same information.
        .AddPrometheusExporter(prometheus => prometheus.ScopeInfoEnabled = false));

    /// <summary>Limits the series of instruments that have few. Not for applications, whose own views would then export twice.</summary>
    public static void LimitSeries(this IServiceCollection services) => services.AddOpenTelemetry().WithMetrics(metrics => metrics
        .AddView(instrument => HasFewSeries(instrument.Name) ? new MetricStreamConfiguration { CardinalityLimit = FewSeries } : null));

    public static bool HasFewSeries(string instrument)
    {
        return Array.Exists(InstrumentsOfProcess, IsPrefix) && !Array.Exists(InstrumentsWithManySeries, IsPrefix);

        bool IsPrefix(string prefix) => instrument.StartsWith(prefix, StringComparison.Ordinal);
    }

    /// <summary>Exports metrics, traces and logs by OTLP if an endpoint is configured. Without one, nothing is traced.</summary>
    /// <param name="services">The services of the process.</param>
    /// <param name="node">The name of the node, which identifies it in the exported data.</param>
    public static void AddNodeExport(this IServiceCollection services, string node)
    {
        var telemetry = services.AddOpenTelemetry().ConfigureResource(resource => resource
            .AddService(ServiceName, serviceVersion: typeof(TelemetryServices).Assembly.GetName().Version?.ToString(3), serviceInstanceId: node)
            .AddEnvironmentVariableDetector());
        if (!EndpointVariables.Any(variable => Environment.GetEnvironmentVariable(variable) is { Length: > 0 })) return;
        telemetry.WithTracing(traces => traces
            .AddSource(NodeTelemetry.Source)
            .AddAspNetCoreInstrumentation());
        telemetry.UseOtlpExporter();
    }
}
