using System.Net;
using GossipCluster.Client;
using GossipCluster.Node;

namespace GossipCluster.Embedded.Tests;

/// <summary>A node in a program that lacks the package GossipCluster.Node.</summary>
public sealed class WithoutExtrasTests(Application application) : IClassFixture<Application>
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_node_on_disk_and_one_in_memory_store_data()
    {
        using var memory = new InMemoryNode();

        foreach (var store in (IGossipCluster[])[application.Store, memory.Client])
        {
            await store.Counters.IncrementAsync("pages", "home", 3, cancel: Cancel);
            Assert.Equal(3, (await store.Counters.ReadAsync("pages", "home", cancel: Cancel)).Value);
        }
    }

    [Slow]
    [Theory]
    [InlineData("dashboard", HttpStatusCode.OK, "<html")]
    [InlineData("cluster/overview", HttpStatusCode.OK, "n1")]
    [InlineData("commands", HttpStatusCode.OK, "doctor")]
    [InlineData("cluster/nodes/n1/cluster/members", HttpStatusCode.OK, "n1")]
    [InlineData("cluster/nodes/n2/cluster/members", HttpStatusCode.NotFound, "add the package GossipCluster.Node")]
    [InlineData("metrics", HttpStatusCode.OK, "# TYPE gossipcluster_node_ready gauge")]
    [InlineData("cluster/top", HttpStatusCode.OK, "hot_keys")]
    [InlineData("stats", HttpStatusCode.OK, "n1")]
    [InlineData("openapi/v1.json", HttpStatusCode.NotFound, "add the package GossipCluster.Node")]
    [InlineData("docs", HttpStatusCode.NotFound, "add the package GossipCluster.Node")]
    public async Task An_address_is_served_or_names_the_package_that_it_needs(string path, HttpStatusCode status, string text)
    {
        using var answer = await application.Http.GetAsync(path, Cancel);

        Assert.Equal(status, answer.StatusCode);
        Assert.Contains(text, await answer.Content.ReadAsStringAsync(Cancel), StringComparison.Ordinal);
    }

    [Slow]
    [Fact]
    public async Task A_node_that_is_not_ready_refuses_writes()
    {
        // The other application's HTTP port is no node, so this node never finds a cluster.
        await using var waiting = new Application
        {
            Configure = options =>
            {
                (options.Name, options.StartTimeout) = ("n2", TimeSpan.Zero);
                options.Seeds.Add(application.Http.BaseAddress!.Authority);
            },
        };
        await waiting.InitializeAsync();

        var error = await Assert.ThrowsAsync<GossipClusterException>(() => waiting.Store.Counters.IncrementAsync("b", "k", cancel: Cancel));

        Assert.Equal(Failure.Unavailable, error.Failure);
    }
}
