using GossipCluster.MultiNode.TestKit;
using GossipCluster.Node.Tests.Http.Admin;
using GossipCluster.Node.Tests.Http.Data;
using GossipCluster.Node.Tests.Http.Messages;
using GossipCluster.Node.Tests.Http.Schema;

namespace GossipCluster.Node.Tests.Http.Cluster;

/// <summary>Three real processes with disks and links. The tests send their requests to the second one.</summary>
[Slow]
public sealed class RealCluster : IHttpNode, IAsyncLifetime
{
    // The tests read metrics, which nodes in one process would share.
    private static readonly ClusterPlan Plan = new() { Processes = ClusterPlan.EveryNode };

    public ProcessCluster Nodes { get; private set; } = null!;

    public Uri Address => Nodes[1].Url;

    public async ValueTask InitializeAsync() => Nodes = await ProcessCluster.StartSharedAsync(3, Plan);

    public ValueTask DisposeAsync() => Nodes?.DisposeAsync() ?? ValueTask.CompletedTask;
}

/// <summary>Runs the tests of the node in memory against a real cluster.</summary>
[CollectionDefinition(Name)]
public sealed class RealClusterTests : ICollectionFixture<RealCluster>
{
    public const string Name = "real cluster";
}

[Collection(RealClusterTests.Name)]
public sealed class RealBatchTests(RealCluster cluster) : BatchContract(cluster);

[Collection(RealClusterTests.Name)]
public sealed class RealConditionTests(RealCluster cluster) : ConditionContract(cluster)
{
    protected override IEnumerable<Uri> Addresses => Enumerable.Range(0, 3).Select(node => ((RealCluster)Node).Nodes[node].Url);
}

[Collection(RealClusterTests.Name)]
public sealed class RealContextTests(RealCluster cluster) : ContextContract(cluster);

[Collection(RealClusterTests.Name)]
public sealed class RealDatatypeTests(RealCluster cluster) : DatatypeContract(cluster);

[Collection(RealClusterTests.Name)]
public sealed class RealExpiryTests(RealCluster cluster) : ExpiryContract(cluster);

[Collection(RealClusterTests.Name)]
public sealed class RealIdempotencyTests(RealCluster cluster) : IdempotencyContract(cluster);

[Collection(RealClusterTests.Name)]
public sealed class RealPathTests(RealCluster cluster) : PathContract(cluster);

[Collection(RealClusterTests.Name)]
public sealed class RealSchemaTests(RealCluster cluster) : SchemaContract(cluster);

[Collection(RealClusterTests.Name)]
public sealed class RealServerTests(RealCluster cluster) : ServerContract(cluster);

[Collection(RealClusterTests.Name)]
public sealed class RealTranscriptTests(RealCluster cluster) : TranscriptContract(cluster);

[Collection(RealClusterTests.Name)]
public sealed class RealRepairTests(RealCluster cluster) : RepairContract(cluster)
{
    private readonly RealCluster _cluster = cluster;

    [Fact]
    public async Task A_write_reaches_all_replicas_and_its_token_shows_that()
    {
        var token = (await _cluster.PostAsync(_cluster.PathOf("sets"), """{"add":"a"}""")).Token;

        var reply = System.Text.Json.Nodes.JsonNode.Parse((await _cluster.GetAsync($"/cluster/convergence/{token}?wait=60s")).Body)!;

        Assert.True(reply["converged"]!.GetValue<bool>(), reply.ToJsonString());
        Assert.Equal(3, reply["replicas"]!.AsArray().Count);
    }

    [Fact]
    public async Task Entropy_drops_to_zero_when_nothing_is_written()
    {
        await _cluster.PostAsync(_cluster.PathOf("sets"), """{"add":"a"}""");

        await Eventually.EqualAsync(
            0L,
            async _ => System.Text.Json.Nodes.JsonNode.Parse((await _cluster.GetAsync("/cluster/entropy")).Body)!["dots"]!.GetValue<long>(),
            TimeSpan.FromSeconds(60),
            TestContext.Current.CancellationToken);
    }
}
