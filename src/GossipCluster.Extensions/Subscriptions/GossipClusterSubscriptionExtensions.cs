using System.Diagnostics.CodeAnalysis;
using System.Diagnostics.Metrics;
using GossipCluster.Client;
using GossipCluster.Extensions;
using GossipCluster.Extensions.Subscriptions;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using OpenTelemetry.Metrics;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Subscriptions: handlers that get every changed document, also after an outage. See docs/develop/subscriptions.md.</summary>
public static class GossipClusterSubscriptionExtensions
{
    /// <summary>Runs a handler as a hosted service, with metrics and the health check <c>gossipcluster_subscription_NAME</c>.</summary>
    /// <typeparam name="T">The class of the documents.</typeparam>
    /// <typeparam name="THandler">The handler. It becomes a scoped service, unless you have registered it.</typeparam>
    /// <param name="services">The services of the application, which include an <see cref="IGossipCluster"/>.</param>
    /// <param name="name">Up to 100 of the characters <c>A-Z a-z 0-9 - _ .</c> A new subscription gets all existing documents.</param>
    /// <param name="bucketType">A bucket type of documents.</param>
    /// <param name="bucket">The bucket; null for all present and future buckets of the type.</param>
    /// <param name="options">Further settings.</param>
    /// <exception cref="ArgumentException">A name or setting is not valid, or the application uses the name twice.</exception>
    public static IServiceCollection AddGossipClusterSubscription<
        T, [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] THandler>(
        this IServiceCollection services, string name, string bucketType, string? bucket = null, SubscriptionOptions? options = null)
        where T : class
        where THandler : class, IDocumentHandler<T>
    {
        ArgumentNullException.ThrowIfNull(services);
        var subscription = SubscriptionId.Of(name, bucketType, bucket);
        options ??= new SubscriptionOptions();
        if (options.ErrorOf() is { } error) throw new ArgumentException(error, nameof(options));
        if (services.Any(service => service.ServiceType == typeof(SubscriptionStatus) && Equals(service.ServiceKey, name)))
            throw new ArgumentException($"The application already has a subscription with the name {name}.", nameof(name));

        services.TryAddScoped<THandler>();
        services.AddMetrics().ConfigureOpenTelemetryMeterProvider(metrics => metrics.AddMeter(SubscriptionStatus.MeterName));
        services.AddKeyedSingleton(name, (provider, _) => new SubscriptionStatus(
            name, options.BacklogAgeMax, provider.GetRequiredService<IMeterFactory>(), provider.GetRequiredService<ILoggerFactory>()));

        // Only degraded, because one bad document must not take the application out of its load balancer.
        services.AddHealthChecks().Add(new HealthCheckRegistration(
            $"gossipcluster_subscription_{name}", provider => provider.GetRequiredKeyedService<SubscriptionStatus>(name),
            HealthStatus.Degraded, tags: null));
        return services.AddSingleton<IHostedService>(provider => new SubscriptionService<T, THandler>(provider, subscription, options));
    }

    /// <summary>Deletes what a subscription has stored, but no document. Pass the names with which it was registered.</summary>
    /// <returns>False if there is no such subscription.</returns>
    /// <exception cref="InvalidOperationException">An instance still runs the subscription.</exception>
    /// <exception cref="GossipClusterException">The cluster is unavailable. Call it again to delete the rest.</exception>
    public static async Task<bool> DeleteSubscriptionAsync(
        this IGossipCluster store, string name, string bucketType, string? bucket = null, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(store);
        var subscription = SubscriptionId.Of(name, bucketType, bucket);
        var records = new Records(store, subscription);
        if (!await records.ExistAsync(cancel)) return false;

        var duration = new SubscriptionOptions().LeaseDuration;
        if (await store.Leases.TryRunAsync(SubscriptionId.Home, subscription.Stored, SubscriptionId.Owner, duration, DeleteAsync, cancel))
            return true;
        throw new InvalidOperationException($"An instance still runs the subscription {name}. Remove it from all instances first.");

        async Task DeleteAsync(Lease lease, CancellationToken held)
        {
            await records.ClaimAsync(lease, held);
            await records.DeleteAsync(held);
        }
    }
}
