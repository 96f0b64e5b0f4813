using GossipCluster.Client;
using GossipCluster.Node;
using GossipCluster.Node.Embedding;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Internal;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Runs an application against an <see cref="InMemoryNode"/> in a test.</summary>
public static class GossipClusterTestExtensions
{
    /// <summary>
    /// Replaces the node of <c>AddGossipCluster</c> or the client of <c>AddGossipClusterClient</c>. The application then opens no port
    /// and writes no file for its cluster, so tests can run in parallel.
    /// </summary>
    /// <param name="services">The services of the application, after its own registrations, as in <c>ConfigureTestServices</c>.</param>
    /// <param name="node">
    /// The node, which the caller disposes of. Its clock becomes the application's <see cref="TimeProvider"/>. Default: a new node on the
    /// application's clock, which ends with the application. In both cases it is a service.
    /// </param>
    public static IServiceCollection ReplaceGossipCluster(this IServiceCollection services, InMemoryNode? node = null)
    {
        ArgumentNullException.ThrowIfNull(services);
        services.RemoveAll<InMemoryNode>().RemoveAll<IGossipCluster>().RemoveAll<IApplicationNode>();
        services.AddSingleton<IApplicationNode, ReplacedNode>().TryAddSingleton<TestStore>();
        if (node is null)
        {
            services.AddSingleton(provider => new InMemoryNode(provider.GetService<TimeProvider>()));
            services.AddSingleton(provider => provider.GetRequiredService<InMemoryNode>().Client);
        }
        else
        {
            // The container does not dispose of instances, so several applications can share the node.
            services.AddSingleton(node).AddSingleton(node.Client);
            if (node.Client.Clock != TimeProvider.System) services.RemoveAll<TimeProvider>().AddSingleton(node.Client.Clock);
        }

        // HybridCache keeps its first level in the memory cache, which does not know TimeProvider.
        services.AddOptions<MemoryCacheOptions>()
            .Configure<IGossipCluster>((cache, store) => cache.Clock ??= new CacheClock(store.Clock));
        return services;
    }

    /// <summary>Replaces a client of <c>AddKeyedGossipClusterClient</c>.</summary>
    /// <param name="services">The services of the application, after its own registrations.</param>
    /// <param name="name">The key of the client.</param>
    /// <param name="node">The node, which the caller disposes of.</param>
    public static IServiceCollection ReplaceKeyedGossipCluster(this IServiceCollection services, string name, InMemoryNode node)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentNullException.ThrowIfNull(node);
        return services.RemoveAllKeyed<IGossipCluster>(name).AddKeyedSingleton(name, node.Client);
    }

    private sealed class CacheClock(TimeProvider clock) : ISystemClock
    {
        public DateTimeOffset UtcNow => clock.GetUtcNow();
    }
}
