using GossipCluster.Client;

namespace GossipCluster.Node.Tests.Embedding;

public sealed class InMemoryNodeTests : TypedApiContract, IDisposable
{
    private readonly InMemoryNode _node = new();

    protected override IGossipCluster Store => _node.Client;

    [Theory]
    [InlineData(Failure.Refused, false)]
    [InlineData(Failure.Unavailable, false)]
    [InlineData(Failure.NotSent, false)]
    [InlineData(Failure.NoAnswer, true)]
    public async Task A_test_chooses_how_requests_fail(Failure failure, bool isApplied)
    {
        _node.FailsWith = failure;
        var error = await Assert.ThrowsAsync<GossipClusterException>(() => Store.Counters.IncrementAsync("b", "k", cancel: Cancel));
        _node.FailsWith = null;

        Assert.Equal((failure, isApplied), (error.Failure, error.MayHaveBeenApplied));
        Assert.Equal(isApplied, (await Store.Counters.ReadAsync("b", "k", cancel: Cancel)).Exists);
    }

    public void Dispose() => _node.Dispose();
}
