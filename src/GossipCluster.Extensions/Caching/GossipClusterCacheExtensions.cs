using GossipCluster.Client;
using GossipCluster.Extensions.Caching;
using Microsoft.Extensions.Caching.Distributed;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Uses the registered <see cref="IGossipCluster"/> as a cache.</summary>
public static class GossipClusterCacheExtensions
{
    /// <summary>Adds an <see cref="IDistributedCache"/>. <c>HybridCache</c> uses it as its second level, and changes by other instances then invalidate its first level.</summary>
    /// <param name="services">The services of the application.</param>
    /// <param name="bucket">The bucket of the type <c>caches</c>. Applications with the same bucket share their entries.</param>
    /// <remarks>An entry must be smaller than 4 MiB. If no node answers, the cache throws a <see cref="GossipClusterException"/>.</remarks>
    public static IServiceCollection AddGossipClusterCache(this IServiceCollection services, string bucket)
    {
        ArgumentException.ThrowIfNullOrEmpty(bucket);
        return services
            .AddSingleton(provider => new GossipClusterCache(provider.GetRequiredService<IGossipCluster>(), bucket, provider.GetService<TimeProvider>() ?? TimeProvider.System))
            .AddSingleton<IDistributedCache>(provider => provider.GetRequiredService<GossipClusterCache>())
            .AddHostedService<FirstLevelInvalidation>();
    }
}
