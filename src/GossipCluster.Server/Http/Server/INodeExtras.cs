using System.Text;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Settings;
using GossipCluster.Node.Telemetry;

namespace GossipCluster.Node.Http.Server;

/// <summary>What the package GossipCluster.Node adds to a node, because it needs further libraries.</summary>
/// <remarks>
/// An embedded node loads it by name at run time, so an application gets these features just by referencing that package.
/// </remarks>
internal interface INodeExtras
{
    /// <summary>Those of GossipCluster.Node if the program has that package, otherwise none.</summary>
    /// <remarks>Found by name, because an application only references the package and calls nothing in it.</remarks>
    static INodeExtras Installed { get; } =
        Type.GetType("GossipCluster.Node.Extras.NodeExtras, GossipCluster.Node") is { } extras
            ? (INodeExtras)Activator.CreateInstance(extras)!
            : new None();

    /// <summary>Registers an <see cref="IRelay"/>, and what the endpoints of <see cref="Map"/> need.</summary>
    void AddTo(IServiceCollection services);

    /// <summary>Registers the export of telemetry, for a node that has its own process.</summary>
    void AddExport(IServiceCollection services, string node);

    /// <summary>Maps the metrics, the OpenAPI document and its page.</summary>
    void Map(IEndpointRouteBuilder routes, HttpOptions options);

    private sealed class None : INodeExtras
    {
        private static readonly Refusal Missing = new(
            404, "unknown-path", "This node is part of an application. To serve this address, add the package GossipCluster.Node to it.");

        public void AddTo(IServiceCollection services) => services.AddSingleton<EmbeddedMetrics>();

        public void AddExport(IServiceCollection services, string node)
        {
        }

        public void Map(IEndpointRouteBuilder routes, HttpOptions options)
        {
            var metrics = routes.ServiceProvider.GetRequiredService<EmbeddedMetrics>();
            routes.MapRead("/metrics", () => new Answer(200, PrometheusText.ContentType, Encoding.UTF8.GetBytes(metrics.Scrape())));
            foreach (var path in (string[])["/openapi/v1.json", "/docs"]) routes.MapRead(path, () => Missing);
        }
    }
}
