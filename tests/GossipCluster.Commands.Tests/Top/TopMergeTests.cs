using GossipCluster.Commands.Top;

namespace GossipCluster.Commands.Tests.Top;

public sealed class TopMergeTests
{
    [Fact]
    public void Requests_and_buckets_add_up_and_a_key_has_the_size_of_its_largest_copy()
    {
        var first = new TopReport
        {
            HotKeys = [new("t", "b", "local", 1, 8, 0, 8), new("t", "b", "spread", 2, 4, 1, 5)],
            BigKeys = [new("t", "b", "k", 1, Bytes: 70)],
            Buckets = [new("t", "b", Keys: 1, Bytes: 70)],
        };
        var second = first with { HotKeys = [first.HotKeys[1]], BigKeys = [new("t", "b", "k", 1, Bytes: 90)] };

        var merged = TopMerge.Of([first, second], limit: 2);

        Assert.Equal(new HotKey("t", "b", "spread", 2, 8, 2, 10), merged.HotKeys[0]);
        Assert.Equal(90, Assert.Single(merged.BigKeys).Bytes);
        Assert.Equal([new BigBucket("t", "b", 2, 140)], merged.Buckets);
    }

    [Theory]
    [InlineData(900, "run 600 ms, disk 200 ms, queue 100 ms, peers 100 ms")]
    [InlineData(400, "run 300 ms, queue 100 ms, disk 100 ms")]
    public void A_forwarded_request_has_the_client_of_one_node_and_the_times_of_the_other(double waitedMs, string times)
    {
        var sent = new SlowEntry("n1", "EVAL", new TimeSplit(Queue: 100, Peers: waitedMs)) { Call = "a", Client = "shop" };
        var ran = new SlowEntry("n2", "EVAL", new TimeSplit(Run: 600, Disk: 200)) { Call = "a", ForwardedBy = "n1" };
        var unrelated = ran with { ForwardedBy = "n3", SecondsAgo = 1 };

        var merged = TopMerge.Of([new() { SlowRequests = [sent] }, new() { SlowRequests = [ran, unrelated] }], limit: 9).SlowRequests;

        Assert.Equal([sent with { RanOn = "n2", Ms = merged[0].Ms }, unrelated], merged);
        Assert.Equal(times, merged[0].Ms.ToString());
    }

    [Fact]
    public void The_requests_that_waited_do_not_hide_the_one_that_ran()
    {
        var culprit = new SlowEntry("n1", "EVAL", new TimeSplit(Run: 500)) { SecondsAgo = 99 };
        var victims = Enumerable.Range(0, 50).Select(ago => new SlowEntry("n1", "SET", new TimeSplit(Queue: 600)) { SecondsAgo = ago });

        var merged = TopMerge.Of([new() { SlowRequests = [culprit, .. victims] }], limit: 3);

        Assert.Equal([0, 1, 99], merged.SlowRequests.Select(entry => entry.SecondsAgo));
    }
}
