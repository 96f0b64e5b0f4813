using System.Globalization;
using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Publishing;
using GossipCluster.Client;
using GossipCluster.Commands.Security;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Aspire.Hosting;

/// <summary>Adds a cluster to an app host.</summary>
public static class GossipClusterBuilderExtensions
{
    private const int HttpPort = 8098;
    private const int RedisPort = 6379;
    private const string RemotePort = "4053";

    /// <summary>Adds a cluster of one node, with a connection string and a health check. The cluster is healthy if any node is ready.</summary>
    /// <param name="builder">The app host.</param>
    /// <param name="name">The name of the resource and of the connection string.</param>
    /// <remarks>The parameters <c>NAME-secret</c> and <c>NAME-token</c> are generated for local runs. For a deployment, create them with the <c>gossip</c> command.</remarks>
    public static IResourceBuilder<GossipClusterResource> AddGossipCluster(this IDistributedApplicationBuilder builder, [ResourceName] string name)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var secret = AddSecret(builder, $"{name}-secret", ClusterSecret.Create, persists: true);
        var token = AddSecret(builder, $"{name}-token", () => TokenOf(secret), persists: false);
        var cluster = new GossipClusterResource(name, secret, token);
        builder.Services.AddHealthChecks().AddAsyncCheck($"{name}_check", cancel => CheckAsync(cluster, cancel));
        return builder.AddResource(cluster).WithImage("gossip-cluster").AsNodeOf(cluster).WithHealthCheck($"{name}_check");
    }

    /// <summary>Adds nodes until the cluster has <paramref name="count"/>. They use the image of the first node.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The cluster has more nodes already.</exception>
    public static IResourceBuilder<GossipClusterResource> WithNodes(this IResourceBuilder<GossipClusterResource> builder, int count)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var cluster = builder.Resource;
        ArgumentOutOfRangeException.ThrowIfLessThan(count, cluster.Nodes.Count);
        while (cluster.Nodes.Count < count)
        {
            var node = builder.ApplicationBuilder.AddResource(new ContainerResource(string.Create(CultureInfo.InvariantCulture, $"{cluster.Name}-{cluster.Nodes.Count + 1}")));
            node.WithAnnotation(cluster.Annotations.OfType<ContainerImageAnnotation>().Last()).AsNodeOf(cluster).WithParentRelationship(cluster);
            cluster.Containers.Add(node.Resource);
        }

        return cluster.HasVolumes ? builder.WithDataVolume() : builder;
    }

    /// <summary>Gives each node a volume, so that the data is kept between runs.</summary>
    public static IResourceBuilder<GossipClusterResource> WithDataVolume(this IResourceBuilder<GossipClusterResource> builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Resource.HasVolumes = true;
        foreach (var node in builder.Resource.Nodes.Select(builder.ApplicationBuilder.CreateResourceBuilder))
        {
            if (!node.Resource.Annotations.Any(one => one is ContainerMountAnnotation { Target: "/data" })) node.WithVolume(VolumeNameGenerator.Generate(node, "data"), "/data");
        }

        return builder;
    }

    /// <summary>In the network of the containers, the name of a resource is its host name.</summary>
    private static IResourceBuilder<T> AsNodeOf<T>(this IResourceBuilder<T> node, GossipClusterResource cluster)
        where T : ContainerResource => node
        .WithHttpEndpoint(targetPort: HttpPort)
        .WithEndpoint(targetPort: RedisPort, name: "redis")
        .WithOtlpExporter()
        .WithEnvironment("GOSSIPCLUSTER__NAME", node.Resource.Name)
        .WithEnvironment("GOSSIPCLUSTER__REMOTE", RemoteOf(node.Resource))
        .WithEnvironment("GOSSIPCLUSTER__SEEDS", () => string.Join(',', cluster.Nodes.Select(RemoteOf)))
        .WithEnvironment("GOSSIPCLUSTER__SEEDS_TO_FORM", () => cluster.Nodes.Count.ToString(CultureInfo.InvariantCulture))
        .WithEnvironment("GOSSIPCLUSTER__REDIS", string.Create(CultureInfo.InvariantCulture, $"0.0.0.0:{RedisPort}"))
        .WithEnvironment("GOSSIPCLUSTER__HTTP_PLAIN", "on")
        .WithEnvironment(context => context.EnvironmentVariables["GOSSIPCLUSTER__CLUSTER_SECRET"] = cluster.SecretParameter);

    private static string RemoteOf(ContainerResource node) => $"{node.Name}:{RemotePort}";

    /// <summary>Deployment tools cannot generate these values, so they have a default only in local runs.</summary>
    private static ParameterResource AddSecret(IDistributedApplicationBuilder builder, string name, Func<string> create, bool persists) =>
        (builder.ExecutionContext.IsRunMode ? builder.AddParameter(name, new Generated(create), secret: true, persists) : builder.AddParameter(name, secret: true)).Resource;

#pragma warning disable CS0618 // The asynchronous form waits until Aspire has processed all parameters, and this runs while it does.
    private static string TokenOf(ParameterResource secret) =>
        AdminToken.Of(ClusterSecret.TryParse(secret.Value) ?? throw new DistributedApplicationException($"The parameter {secret.Name} must be a secret from 'gossip secret'."))[0];
#pragma warning restore CS0618

    private static async Task<HealthCheckResult> CheckAsync(GossipClusterResource cluster, CancellationToken cancel)
    {
        string[] urls = [.. cluster.Nodes.Select(node => node.GetEndpoint("http")).Where(endpoint => endpoint.IsAllocated).Select(endpoint => endpoint.Url)];
        if (urls.Length == 0) return HealthCheckResult.Unhealthy("No node has started.");
        using var client = new GossipClusterClient(urls);
        return await client.ReadinessAsync(cancel) is { IsReady: false } not ? HealthCheckResult.Unhealthy(not.Sentence) : HealthCheckResult.Healthy();
    }

    private sealed class Generated(Func<string> create) : ParameterDefault
    {
        public override string GetDefaultValue() => create();

        public override void WriteToManifest(ManifestPublishingContext context) => throw new System.Diagnostics.UnreachableException("A local run writes no manifest.");
    }
}
