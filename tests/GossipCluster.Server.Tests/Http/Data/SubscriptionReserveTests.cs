using GossipCluster.Node.Http.Data;

namespace GossipCluster.Node.Tests.Http.Data;

public sealed class SubscriptionReserveTests
{
    private const string Home = "gossipcluster-subscriptions";

    [Theory]
    [InlineData(40, false)]
    [InlineData(20, true)]
    public async Task A_subscription_can_start_while_memory_is_short_but_not_when_it_is_full(long freeMiB, bool isFull)
    {
        await using var node = new MemoryNode { Room = new MemoryRoom(() => (Free: freeMiB << 20, Total: 200L << 20)) };
        await node.InitializeAsync();

        var lease = await node.PostAsync($"/types/registers/buckets/{Home}/datatypes/mail", """{"assign":"1"}""");
        var record = await node.PostAsync($"/types/{Home}/buckets/mail/batch", """{"operations":[{"key":"page-1","op":{"add":"a"}}]}""");
        var other = await node.PostAsync("/types/registers/buckets/other/datatypes/mail", """{"assign":"1"}""");

        Assert.Equal((isFull, isFull, true), (LacksMemory(lease.Body), LacksMemory(record.Body), LacksMemory(other.Body)));

        static bool LacksMemory(string answer) => answer.Contains("not have enough memory", StringComparison.Ordinal);
    }
}
