using System.Threading.Channels;
using GossipCluster.Node.Redis.Notifications;
using GossipCluster.Redis;

namespace GossipCluster.Node.Tests.Redis.Notifications;

/// <summary>Notifications take a bounded amount of memory.</summary>
public sealed class NotificationMemoryTests
{
    private static readonly Notification Expiry = new(0, RedisText.WordOf("k"), "expired", Moment: 1);

    [Fact]
    public async Task A_full_queue_drops_new_notifications_and_a_failed_batch_does_not_stop_it()
    {
        var batches = Channel.CreateUnbounded<List<Notification>>();
        var handled = new TaskCompletionSource();
        var queue = new NotificationQueue(bytesMax: 3 * Expiry.HeapBytes, batch =>
        {
            batches.Writer.TryWrite(batch);
            return handled.Task;
        });
        queue.Add(Expiry);
        Assert.Equal("1", await NextAsync());

        for (var moment = 2; moment < 10; moment++) queue.Add(Expiry with { Moment = moment });
        handled.SetException(new IOException());
        Assert.Equal("2 3 4", await NextAsync());
        queue.Add(Expiry);
        Assert.Equal("1", await NextAsync());

        async Task<string> NextAsync() =>
            string.Join(' ', (await batches.Reader.ReadAsync(TestContext.Current.CancellationToken)).Select(one => one.Moment));
    }

    [Fact]
    public void An_end_is_known_until_many_others_have_followed()
    {
        var ends = new RecentEnds();
        Assert.All([Expiry, Expiry with { Database = 1 }, Expiry with { Event = "evicted" }], end => Assert.True(ends.TryAdd(end)));

        AddMany(database: 2);
        Assert.True(ends.Contains(Expiry));
        Assert.False(ends.TryAdd(Expiry));
        AddMany(database: 3);
        Assert.False(ends.Contains(Expiry));
        Assert.True(ends.TryAdd(Expiry));

        void AddMany(int database) => Assert.Equal(
            RecentEnds.CountMin,
            Enumerable.Range(1, RecentEnds.CountMin).Count(moment => ends.TryAdd(Expiry with { Database = database, Moment = moment })));
    }
}
