using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Specs;

public sealed class NamespaceNetworkTests
{
    [Fact]
    public async Task Networks_that_are_created_at_the_same_time_have_different_addresses()
    {
        NamespaceNetwork.Require();
        using var together = new Barrier(2);

        var networks = await Task.WhenAll(CreateAsync(), CreateAsync());

        using var one = networks[0];
        using var other = networks[1];
        Assert.NotEqual(one[0].Address, other[0].Address);

        Task<NamespaceNetwork> CreateAsync() => Task.Factory.StartNew(
            () =>
            {
                together.SignalAndWait();
                return NamespaceNetwork.Create();
            },
            TestContext.Current.CancellationToken,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default);
    }
}
