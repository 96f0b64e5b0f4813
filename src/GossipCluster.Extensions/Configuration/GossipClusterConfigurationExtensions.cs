using GossipCluster.Client;
using GossipCluster.Extensions;
using GossipCluster.Extensions.Configuration;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection.Extensions;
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
    /// <remarks><c>ValidateOnStart</c> runs when the values have arrived, before the hosted services of the application start.</remarks>
    public static IHostApplicationBuilder AddGossipClusterConfiguration(this IHostApplicationBuilder builder, string bucket, string copyFile)
    {
        ArgumentNullException.ThrowIfNull(builder);
        LateValidation.AddTo(builder.Services);
        builder.Configuration.Add(Mirror(builder.Services, "registers", bucket, copyFile));
        return builder;
    }

    /// <summary>Uses the flags of a bucket as features of Microsoft.FeatureManagement. Also call <c>AddFeatureManagement</c>.</summary>
    /// <param name="services">The services of the application.</param>
    /// <param name="bucket">The bucket of the type <c>flags</c>. Features without a flag come from the configuration.</param>
    /// <param name="copyFile">The file for the last known flags.</param>
    /// <remarks>If you pass a configuration to <c>AddFeatureManagement</c>, call that method first. Otherwise the start fails.</remarks>
    public static IServiceCollection AddGossipClusterFeatures(this IServiceCollection services, string bucket, string copyFile)
    {
        ArgumentNullException.ThrowIfNull(services);
        var flags = Mirror(services, "flags", bucket, copyFile);
        services.TryAddSingleton<IFeatureDefinitionProvider>(
            provider => new ConfigurationFeatureDefinitionProvider(provider.GetRequiredService<IConfiguration>()));
        var others = ReplacedService.Take<IFeatureDefinitionProvider>(services);
        services.Add(new ServiceDescriptor(
            typeof(IFeatureDefinitionProvider), provider => new FlagDefinitions(flags, others.From(provider)), others.Lifetime));
        return services.AddHostedService<FlagsCheck>();
    }

    private static BucketCopy Mirror(IServiceCollection services, string type, string bucket, string copyFile)
    {
        StoreKey.ThrowIfNoName(bucket);
        ArgumentException.ThrowIfNullOrWhiteSpace(copyFile);
        var (key, file) = (new DataKey(type, bucket, null), Path.GetFullPath(copyFile));
        if (Directory.Exists(file)) throw new ArgumentException($"{file} is a directory. Give the name of a file.", nameof(copyFile));
        if (services.Any(service => service.ImplementationInstance is CopyOwner owner && owner.File == file && owner.Bucket != key))
        {
            throw new ArgumentException($"{file} is already the copy of another bucket. Give each bucket its own file.", nameof(copyFile));
        }

        // At the front, so that the hosted services of the application start with the values.
        var copy = new BucketCopy(file);
        services.AddSingleton(new CopyOwner(file, key));
        services.Insert(0, ServiceDescriptor.Singleton<IHostedService>(provider =>
        {
            if (provider.GetService<TestStore>() is not null) copy.IgnoreFile();
            return ActivatorUtilities.CreateInstance<BucketMirror>(provider, key, copy);
        }));
        return copy;
    }

    private sealed record CopyOwner(string File, DataKey Bucket);
}
