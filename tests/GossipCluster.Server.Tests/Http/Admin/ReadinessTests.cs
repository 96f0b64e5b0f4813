using GossipCluster.Actors.Store;

namespace GossipCluster.Node.Tests.Http.Admin;

public sealed class ReadinessTests(MemoryNode node) : IClassFixture<MemoryNode>
{
    [Theory]
    [InlineData(null, 503)]
    [InlineData(1, 503)]
    [InlineData(0, 200)]
    public async Task A_node_is_filled_when_it_knows_that_it_has_nothing_to_receive(int? incoming, int status)
    {
        node.Cluster.Handoffs.Clear();
        node.Cluster.Handoffs.Enqueue(incoming is { } count ? new HandoffState(false, 1, Replicas: 5, Keys: 5, Unsynced: count) : null);

        Assert.Equal(status, (await node.GetAsync("/health/ready?filled=true")).Status);
        Assert.Equal(200, (await node.GetAsync("/health/ready")).Status);
    }
}
