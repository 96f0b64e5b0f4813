using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Testing;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace GossipCluster.Aspire.Tests;

/// <summary>No container engine is needed: a process takes the place of a container.</summary>
public sealed class HostingTests : ClusterTest
{
    [Fact]
    public async Task Each_node_has_its_own_name_and_volume_and_the_same_seeds_and_image()
    {
        await using var builder = DistributedApplicationTestingBuilder.Create();

        var nodes = builder.AddGossipCluster("store").WithDataVolume().WithNodes(3).WithImageTag("7").Resource.Nodes;

        Assert.Equal(3, nodes.Select(node => Assert.Single(node.Annotations.OfType<ContainerMountAnnotation>()).Source).Distinct().Count());
        foreach (var node in nodes)
        {
            var environment = new EnvironmentCallbackContext(new DistributedApplicationExecutionContext(DistributedApplicationOperation.Publish), node, cancellationToken: Cancel);
            foreach (var variables in node.Annotations.OfType<EnvironmentCallbackAnnotation>()) await variables.Callback(environment);
            Assert.Equal(node.Name, environment.EnvironmentVariables["GOSSIPCLUSTER__NAME"]);
            Assert.Equal("store:4053,store-2:4053,store-3:4053", environment.EnvironmentVariables["GOSSIPCLUSTER__SEEDS"]);
            Assert.Equal("3", environment.EnvironmentVariables["GOSSIPCLUSTER__SEEDS_TO_FORM"]);
            Assert.Equal("0.0.0.0:6379", environment.EnvironmentVariables["GOSSIPCLUSTER__REDIS"]);
            Assert.True(node.TryGetContainerImageName(out var image) && image == "gossip-cluster:7");
        }
    }

    [Fact]
    public async Task Redis_clients_get_the_Redis_ports_of_all_nodes_and_the_token()
    {
        await using var builder = DistributedApplicationTestingBuilder.Create();
        var store = builder.AddGossipCluster("store").WithNodes(2).Resource;
        foreach (var (index, node) in store.Nodes.Index())
        {
            var endpoint = node.Annotations.OfType<EndpointAnnotation>().Single(one => one is { Name: "redis", TargetPort: 6379 });
            endpoint.AllocatedEndpoint = new AllocatedEndpoint(endpoint, "127.0.0.1", index + 1);
        }

        var text = await store.RedisConnectionStringExpression.GetValueAsync(Cancel);

        Assert.Equal(["127.0.0.1:1", "127.0.0.1:2", $"password={await store.TokenParameter.GetValueAsync(Cancel)}"], text!.Split(','));
    }

    [Fact]
    public async Task The_connection_string_and_the_health_check_work_if_one_node_runs_with_the_generated_secret()
    {
        await using var builder = DistributedApplicationTestingBuilder.Create();
        var store = builder.AddGossipCluster("store").WithNodes(3).WithDataVolume().Resource;
        builder.Services.AddLogging(logging => logging.ClearProviders());
        var health = (await builder.BuildAsync(Cancel)).Services.GetRequiredService<HealthCheckService>();
        async Task<HealthStatus> StatusAsync(CancellationToken cancel) => (await health.CheckHealthAsync(check => check.Name == "store_check", cancel)).Status;
        Assert.Equal(HealthStatus.Unhealthy, await StatusAsync(Cancel));

        var secret = await store.SecretParameter.GetValueAsync(Cancel);
        var process = Start(1, new ClusterPlan { Environment = new Dictionary<string, string> { ["GOSSIPCLUSTER__CLUSTER_SECRET"] = secret! } })[0];
        foreach (var node in store.Nodes)
        {
            var endpoint = node.Annotations.OfType<EndpointAnnotation>().Single(one => one.Name == "http");
            endpoint.AllocatedEndpoint = new AllocatedEndpoint(endpoint, "127.0.0.1", node == store.Nodes[^1] ? process.Url.Port : 1);
        }

        await Eventually.EqualAsync(HealthStatus.Healthy, StatusAsync, TimeSpan.FromMinutes(3), Cancel);
        var project = Host.CreateEmptyApplicationBuilder(new() { Args = [$"--ConnectionStrings:store={await store.ConnectionStringExpression.GetValueAsync(Cancel)}"] });
        project.AddGossipClusterClient("store");
        using var host = project.Build();
        Assert.Equal(1, (await host.Services.GetRequiredService<IGossipCluster>().Counters.IncrementAsync("b", "k", cancel: Cancel)).Copies);
    }
}
