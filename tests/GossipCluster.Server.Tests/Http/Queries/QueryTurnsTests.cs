using GossipCluster.Node.Http.Queries;

namespace GossipCluster.Node.Tests.Http.Queries;

public sealed class QueryTurnsTests
{
    [Fact]
    public async Task A_query_waits_until_another_one_has_ended()
    {
        var cancel = TestContext.Current.CancellationToken;
        using var turns = new QueryTurns(16 << 20);
        var first = await turns.WaitAsync(TimeSpan.Zero, cancel);
        using var second = await turns.WaitAsync(TimeSpan.Zero, cancel);
        var third = turns.WaitAsync(TimeSpan.FromMinutes(1), cancel).AsTask();
        Assert.False(third.IsCompleted);

        first!.Dispose();
        first.Dispose();

        Assert.NotNull(await third);
        Assert.Null(await turns.WaitAsync(TimeSpan.Zero, cancel));
    }
}
