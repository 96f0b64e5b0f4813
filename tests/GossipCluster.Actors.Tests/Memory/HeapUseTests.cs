using GossipCluster.Actors.Memory;

namespace GossipCluster.Actors.Tests.Memory;

public sealed class HeapUseTests
{
    [Fact]
    public void Deleted_keys_count_as_free_before_they_are_collected_and_not_twice_afterwards()
    {
        var collection = new HeapUse.FullCollection(0, 0, LimitBytes: 1000);
        var heap = new HeapUse(() => collection);
        heap.Report(0, 600);
        collection = new HeapUse.FullCollection(1, LiveBytes: 800, 1000);
        Assert.Equal(200, heap.Measure().Free);

        heap.Report(600, 100);
        Assert.Equal(700, heap.Measure().Free);

        collection = new HeapUse.FullCollection(2, LiveBytes: 300, 1000);
        Assert.Equal(700, heap.Measure().Free);
    }

    [Theory]
    [InlineData(3, 500, 800)]
    [InlineData(4, 0, 800)]
    [InlineData(5, 500, 500)]
    public void A_background_collection_counts_only_if_it_is_later_than_the_blocking_one(long index, long liveBytes, long expected)
    {
        var blocking = new HeapUse.FullCollection(4, LiveBytes: 800, LimitBytes: 1000);
        var background = new HeapUse.FullCollection(index, liveBytes, LimitBytes: 1000);

        Assert.Equal(expected, HeapUse.Later(blocking, background).LiveBytes);
    }

    [Fact]
    public void Shards_evict_their_shares_of_what_exceeds_60_percent()
    {
        var heap = new HeapUse(() => new HeapUse.FullCollection(1, LiveBytes: 200, LimitBytes: 1000));

        Assert.True(heap.Report(0, 400) <= 0);
        Assert.Equal(20, heap.Report(0, 100));
        Assert.Equal(80, heap.Report(400, 400));
    }

    [Fact]
    public void Queues_count_against_the_limit_but_evict_nothing()
    {
        var heap = new HeapUse(() => new HeapUse.FullCollection(1, LiveBytes: 200, LimitBytes: 1000));
        heap.Report(0, 400);

        Assert.True(heap.ReportQueued(300).IsFull);
        Assert.Equal(0, heap.Report(400, 400));
        Assert.False(heap.ReportQueued(-300).IsShort);
    }
}
