using GossipCluster.Client;
using GossipCluster.Extensions;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Microsoft.Extensions.Hosting;

/// <summary>Registers clients by the conventions of Aspire. Aspire itself is not needed.</summary>
public static class GossipClusterClientExtensions
{
    /// <summary>Adds an <see cref="IGossipCluster"/> with traces, metrics and the health check <c>gossipcluster_NAME</c>.</summary>
    /// <param name="builder">The application.</param>
    /// <param name="connectionName">The name of the connection string.</param>
    /// <param name="configureSettings">Changes the settings after they were read from the configuration.</param>
    /// <param name="configureOptions">Changes the options that result from the settings.</param>
    /// <remarks>If the connection string is missing or invalid, resolving the client throws an <see cref="InvalidOperationException"/>.</remarks>
    public static IHostApplicationBuilder AddGossipClusterClient(
        this IHostApplicationBuilder builder, string connectionName,
        Action<GossipClusterClientSettings>? configureSettings = null, Func<GossipClusterClientOptions, GossipClusterClientOptions>? configureOptions = null) =>
        Add(builder, connectionName, key: null, configureSettings, configureOptions);

    /// <summary>Like <see cref="AddGossipClusterClient"/>, but as a keyed service. <paramref name="name"/> is the key and the name of the connection string.</summary>
    public static IHostApplicationBuilder AddKeyedGossipClusterClient(
        this IHostApplicationBuilder builder, string name,
        Action<GossipClusterClientSettings>? configureSettings = null, Func<GossipClusterClientOptions, GossipClusterClientOptions>? configureOptions = null) =>
        Add(builder, name, key: name, configureSettings, configureOptions);

    private static IHostApplicationBuilder Add(
        IHostApplicationBuilder builder, string name, string? key, Action<GossipClusterClientSettings>? configure, Func<GossipClusterClientOptions, GossipClusterClientOptions>? change)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(name);
        var (settings, section) = (new GossipClusterClientSettings(), builder.Configuration.GetSection("Aspire:GossipCluster:Client"));
        settings.Read(section);
        settings.Read(section.GetSection(name));
        settings.ConnectionString = builder.Configuration.GetConnectionString(name) ?? settings.ConnectionString;
        configure?.Invoke(settings);

        var (services, check) = (builder.Services, $"gossipcluster_{name}");
        services.AddKeyedSingleton<IGossipCluster>(key, (provider, _) =>
        {
            var options = settings.ToOptions(name);
            var lifetime = provider.GetService<IHostApplicationLifetime>();
            return new GossipClusterClient(change?.Invoke(options) ?? options) { Stopping = lifetime?.ApplicationStopping ?? default };
        });
        if (!settings.DisableTracing) services.AddOpenTelemetry().WithTracing(traces => traces.AddSource(GossipClusterClient.TelemetryName));
        if (!settings.DisableMetrics) services.AddOpenTelemetry().WithMetrics(metrics => metrics.AddMeter(GossipClusterClient.TelemetryName));
        if (!settings.DisableHealthChecks && builder.Properties.TryAdd(check, true))
        {
            services.AddHealthChecks().Add(new HealthCheckRegistration(check, provider => new AnyNodeIsReady(provider.GetRequiredKeyedService<IGossipCluster>(key)), failureStatus: null, tags: null));
        }

        return builder;
    }

    private sealed class AnyNodeIsReady(IGossipCluster store) : IHealthCheck
    {
        public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default) =>
            await store.ReadinessAsync(cancellationToken) is { IsReady: false } not ? new HealthCheckResult(context.Registration.FailureStatus, not.Sentence) : HealthCheckResult.Healthy();
    }
}
