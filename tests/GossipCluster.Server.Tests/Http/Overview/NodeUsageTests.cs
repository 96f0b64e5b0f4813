using GossipCluster.Node.Http.Overview;

namespace GossipCluster.Node.Tests.Http.Overview;

public sealed class NodeUsageTests
{
    [Theory]
    [InlineData(56_000, false, 30_000_000)]
    [InlineData(90_000_000, false, 90_000_000)]
    [InlineData(20_000_000, true, 20_000_000)]
    public void Before_the_first_full_collection_the_memory_is_at_least_the_heap(long estimate, bool hasMeasured, long expected) =>
        Assert.Equal(expected, NodeUsage.UsedBytes(estimate, hasMeasured, heap: 30_000_000));
}
