using GossipCluster.Commands.Doctor;
using GossipCluster.Commands.Top;

namespace GossipCluster.Commands.Tests.Doctor;

public sealed class SlowKeyCheckTests
{
    internal static readonly SlowEntry LargeWrite = new("n1", "write", new TimeSplit(Run: 1500, Peers: 1400))
    {
        Type = "sets", Bucket = "b", Key = "k", Partition = 7, Client = "127.0.0.1:5", Sliced = true,
    };

    [Fact]
    public void A_large_write_is_named_with_its_partition_and_its_client() => Assert.Equal(
        ["The key sets/b/k slows partition 7: a request (write) from 127.0.0.1:5 took 2900 ms."],
        Find(new() { SlowRequests = [LargeWrite] }));

    [Fact]
    public void An_observer_learns_only_the_partition() => Assert.Equal(
        ["A key that this token may not read slows partition 7: a request (write) took 2900 ms."],
        Find(new() { SlowRequests = [LargeWrite with { Type = null, Bucket = null, Key = null, Client = null }] }));

    [Fact]
    public void No_key_is_blamed_for_the_past_a_slow_disk_a_pause_of_the_process_or_a_brief_delay()
    {
        SlowEntry[] harmless =
        [
            LargeWrite with { SecondsAgo = 120 },
            LargeWrite with { Ms = new TimeSplit(Run: 150, Disk: 3000) },
            LargeWrite with { Sliced = false },
            LargeWrite with { Ms = new TimeSplit(Run: 300) },
        ];

        Assert.All(harmless, entry => Assert.Empty(Find(new() { SlowRequests = [entry] })));
    }

    [Theory]
    [InlineData(128, 40, 1960, true)]
    [InlineData(12, 110, 0, false)]
    public void Small_requests_count_if_their_work_adds_up_however_long_they_wait(int count, int runMs, int queueMs, bool isNamed)
    {
        var small = LargeWrite with { Ms = new TimeSplit(queueMs, runMs), Sliced = false };
        var paused = small with { Ms = new TimeSplit(Run: 9000) };

        Assert.Equal(isNamed, Find(new() { SlowRequests = [paused, .. Enumerable.Repeat(small, count)] }).Any());
    }

    [Fact]
    public void Among_several_keys_none_is_blamed_for_certain() => Assert.StartsWith(
        "The key sets/b/k, or another key of the 2 commands that ran together, slows",
        Assert.Single(Find(new() { SlowRequests = [LargeWrite with { Commands = 2, SeveralKeys = true }] })),
        StringComparison.Ordinal);

    [Fact]
    public void A_hot_key_is_named_only_if_requests_queue_up_in_its_partition()
    {
        var hot = new TopReport { Requests = 100_000, HotKeys = [new("redis", "0", "hot", 7, 90_000, 0, 1500)] };
        var waiter = LargeWrite with { Ms = new TimeSplit(Queue: 200) };
        SlowEntry[] lasting = [.. Enumerable.Range(0, 5).Select(ago => waiter with { SecondsAgo = ago })];

        Assert.Empty(Find(hot with { SlowRequests = [.. Enumerable.Repeat(waiter, 100)] }));
        Assert.Empty(Find(hot with { SlowRequests = [.. lasting.Select(entry => entry with { Partition = 8 })] }));
        var found = Assert.Single(Find(hot with { SlowRequests = lasting }));
        Assert.StartsWith("The key redis/0/hot slows partition 7: it gets 1500 requests a second", found, StringComparison.Ordinal);
    }

    private static IEnumerable<string> Find(TopReport top) =>
        SlowKeyCheck.Instance.Find(new ClusterSnapshot([new NodeSnapshot("n1") { Top = top }], [])).Select(finding => finding.What);
}
