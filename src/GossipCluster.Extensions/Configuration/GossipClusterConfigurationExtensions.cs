using GossipCluster.Client;
using GossipCluster.Extensions.Configuration;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;
using Microsoft.FeatureManagement;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Reads settings and feature flags from the registered <see cref="IGossipCluster"/>. The last known values stay in force during any failure of the store.</summary>
public static class GossipClusterConfigurationExtensions
{
    /// <summary>Adds the registers of a bucket to the configuration, and reloads it when they change. Their keys are keys of the configuration, such as <c>Shop:Greeting</c>.</summary>
    /// <param name="builder">The application.</param>
    /// <param name="bucket">The bucket of the type <c>registers</c>.</param>
    /// <param name="copyFile">The file for the last known values. Before the host starts, the configuration has only these.</param>
    public static IHostApplicationBuilder AddGossipClusterConfiguration(this IHostApplicationBuilder builder, string bucket, string copyFile)
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Configuration.Add(Mirror(builder.Services, "registers", bucket, copyFile));
        return builder;
    }

    /// <summary>Uses the flags of a bucket as features of Microsoft.FeatureManagement. Also call <c>AddFeatureManagement</c>.</summary>
    /// <param name="services">The services of the application.</param>
    /// <param name="bucket">The bucket of the type <c>flags</c>. Features without a flag come from the configuration.</param>
    /// <param name="copyFile">The file for the last known flags.</param>
    public static IServiceCollection AddGossipClusterFeatures(this IServiceCollection services, string bucket, string copyFile)
    {
        var flags = Mirror(services, "flags", bucket, copyFile);
        return services.AddSingleton<IFeatureDefinitionProvider>(provider => new FlagDefinitions(flags, provider.GetRequiredService<IConfiguration>()));
    }

    private static BucketCopy Mirror(IServiceCollection services, string type, string bucket, string file)
    {
        ArgumentException.ThrowIfNullOrEmpty(bucket);
        var copy = new BucketCopy(Path.GetFullPath(file));
        services.AddSingleton<IHostedService>(provider => ActivatorUtilities.CreateInstance<BucketMirror>(provider, new DataKey(type, bucket, null), copy));
        return copy;
    }
}
