namespace GossipCluster.Node.Tests;

public sealed class CollectorKeepAliveTests
{
    private const long Large = 1L << 30;

    [Fact]
    public void A_large_heap_is_collected_before_the_thread_of_the_collector_ends()
    {
        var keepAlive = new CollectorKeepAlive();

        // The last collection may have ended just after the check before the first of these.
        var checks = 1;
        while (!keepAlive.IsDue(lastIndex: 7, Large)) checks++;

        Assert.InRange(checks * CollectorKeepAlive.CheckInterval, TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(18));
    }

    [Fact]
    public void A_small_heap_and_one_that_is_collected_anyway_are_left_alone()
    {
        var small = new CollectorKeepAlive();
        var busy = new CollectorKeepAlive();

        Assert.DoesNotContain(Enumerable.Range(1, 20), _ => small.IsDue(lastIndex: 7, heapBytes: 100 << 20));
        Assert.DoesNotContain(Enumerable.Range(1, 20), check => busy.IsDue(lastIndex: check / 2, Large));
    }
}
