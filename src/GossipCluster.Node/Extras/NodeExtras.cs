using GossipCluster.Node.Http.Server;
using Scalar.AspNetCore;
using HttpOptions = GossipCluster.Node.Settings.HttpOptions;

namespace GossipCluster.Node.Extras;

/// <summary>The parts of a node that need YARP, OpenTelemetry's exporters, OpenAPI or Scalar.</summary>
/// <remarks><see cref="INodeExtras.Installed"/> finds this class by its name.</remarks>
internal sealed class NodeExtras : INodeExtras
{
    public void AddTo(IServiceCollection services)
    {
        services.AddHttpForwarder().AddSingleton<IRelay, Relay>();

        // Otherwise every request that is forwarded makes two lines, and a stack trace if a node is down. The caller gets the reason.
        services.AddLogging(logging => logging.AddFilter("Yarp", LogLevel.Error));
        services.AddOpenApiDocument();
        services.AddNodeMetrics();
    }

    public void AddExport(IServiceCollection services, string node)
    {
        services.LimitSeries();
        services.AddNodeExport(node);
    }

    public void Map(IEndpointRouteBuilder routes, HttpOptions options)
    {
        var metrics = routes.CreateApplicationBuilder().UseOpenTelemetryPrometheusScrapingEndpoint(static _ => true).Build();
        routes.MapRead("/metrics", (HttpContext http) => metrics(http))
            .WithTags("Node")
            .WithSummary("Show metrics for Prometheus")
            .WithDescription(
                "The metrics of the node, the HTTP server and the .NET runtime. docs/reference/metrics.md explains each metric.");
        routes.MapOpenApi();
        if (!options.Docs) return;
        routes.MapScalarApiReference("/docs", page => page
            .WithTitle("GossipCluster")
            .DisableDefaultFonts().DisableTelemetry().DisableAgent().DisableMcp().HideDeveloperTools().HideClientButton());
    }
}
