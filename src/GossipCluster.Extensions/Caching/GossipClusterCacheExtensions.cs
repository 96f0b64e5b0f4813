using GossipCluster.Client;
using GossipCluster.Extensions;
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
    public static IServiceCollection AddGossipClusterCache(this IServiceCollection services, string bucket) =>
        services.AddGossipClusterCache(bucket, tagLifetime: TimeSpan.FromDays(1));

    /// <summary>Like <see cref="AddGossipClusterCache(IServiceCollection, string)"/>, with your own lifetime of tags.</summary>
    /// <param name="services">The services of the application.</param>
    /// <param name="bucket">The bucket of the type <c>caches</c>.</param>
    /// <param name="tagLifetime">
    /// How long an entry of <c>HybridCache</c> stays in the store at most. A removed tag stays an hour longer. 1 second to 1,000 days, and
    /// the same in all instances. Default: 1 day. After you shorten it, call <c>RemoveByTagAsync("*")</c> once.
    /// </param>
    public static IServiceCollection AddGossipClusterCache(this IServiceCollection services, string bucket, TimeSpan tagLifetime)
    {
        StoreKey.ThrowIfNoName(bucket);
        if (tagLifetime < TimeSpan.FromSeconds(1) || tagLifetime > TimeSpan.FromDays(1000))
        {
            throw new ArgumentOutOfRangeException(nameof(tagLifetime), "The lifetime of tags must be 1 second to 1,000 days.");
        }

        return services
            .AddLogging()
            .AddSingleton(provider => new GossipClusterCache(
                provider.GetRequiredService<IGossipCluster>(),
                bucket,
                ActivatorUtilities.CreateInstance<CacheTags>(provider, tagLifetime),
                ApplicationClock.Of(provider)))
            .AddSingleton<IDistributedCache>(provider => provider.GetRequiredService<GossipClusterCache>())
            .AddHostedService<FirstLevelInvalidation>();
    }
}
