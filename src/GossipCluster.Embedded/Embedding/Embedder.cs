using GossipCluster.Node.Network;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace GossipCluster.Node.Embedding;

/// <summary>What an application takes over from a node's host: logs, signals, and the export of telemetry.</summary>
/// <param name="loggers">The application's loggers.</param>
/// <param name="received">Receives the node's request pipeline when the node starts.</param>
internal sealed class Embedder(ILoggerFactory loggers, Action<RequestDelegate> received) : IEmbedder
{
    public void Configure(WebApplicationBuilder node)
    {
        // Otherwise the node would listen on the addresses in the application's settings.
        node.Configuration.Sources.Clear();
        node.Configuration.AddInMemoryCollection();
        node.Services.Replace(ServiceDescriptor.Singleton<IHostLifetime, NoLifetime>());
        node.Logging.ClearProviders().AddProvider(new ApplicationLog(loggers));
    }

    public RequestDelegate Receive(RequestDelegate pipeline)
    {
        received(pipeline);
        return pipeline;
    }
}
