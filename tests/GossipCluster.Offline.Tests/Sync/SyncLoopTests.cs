using System.Collections.Concurrent;
using Microsoft.Extensions.Time.Testing;

namespace GossipCluster.Offline.Tests.Sync;

public sealed class SyncLoopTests : DeviceTest
{
    private static readonly OfflineOptions Hasty = new() { RetryDelayMax = TimeSpan.FromMilliseconds(20) };

    [Fact]
    public async Task A_change_reaches_another_device_without_any_timer()
    {
        var frozen = new OfflineOptions { Clock = new FakeTimeProvider(), LongPoll = TimeSpan.FromSeconds(60) };
        var (one, other) = (await StartAsync("one", frozen), await StartAsync("other", frozen));
        ConcurrentQueue<DocumentsChangedEventArgs> events = [];
        other.Changed += (_, changed) => events.Enqueue(changed);
        await UntilAsync(() => Link.Requests.Count(request => request.ContainsKey("wait")) >= 2);

        await CountAsync(one);
        await UntilAsync(() => !events.IsEmpty);

        Assert.True(events.Single() is { Keys: ["totals"], IsLocal: false });
        Assert.Equal(1, CountIn(other));
    }

    [Fact]
    public async Task The_sync_outlives_any_exception_of_the_applications_handler()
    {
        Link.Proxy = _ => throw new InvalidOperationException("The token cannot be renewed.");
        var shop = await StartAsync(options: Hasty);
        await CountAsync(shop);
        await UntilAsync(() => shop.Status is { IsOnline: false, LastError: InvalidOperationException });

        Link.Proxy = null;

        await UntilAsync(() => shop.Status is { IsOnline: true, WaitingCount: 0, LastError: null });
        Assert.Equal("""{"count":1}""", await StoredAsync("totals"));
    }

    [Fact]
    public async Task Only_a_request_to_sync_ends_the_pause_after_a_failure()
    {
        Link.Proxy = _ => Link.Answer(502);
        var shop = await StartAsync(options: new() { Clock = new FakeTimeProvider() });
        await UntilAsync(() => shop.Status.LastError is not null);

        for (var i = 0; i < 5; i++) await CountAsync(shop);
        await FailingSyncAsync(shop);

        Assert.Equal(2, Link.Requests.Count);
        Link.Proxy = null;
        shop.StartSync();
        await UntilAsync(() => shop.Status.WaitingCount == 0);
    }

    [Fact]
    public async Task Polls_that_a_proxy_cuts_get_shorter_and_the_device_stays_online()
    {
        Link.Proxy = request => (int?)request["wait"] > 5 ? Link.Answer(504) : null;
        var shop = await StartSyncedAsync(options: Hasty);
        ConcurrentQueue<OfflineStatus> seen = [];
        shop.StatusChanged += (_, changed) => seen.Enqueue(changed.Status);

        await UntilAsync(() => Link.Requests.Any(request => (int?)request["wait"] <= 5));

        Assert.All(seen.Append(shop.Status), status => Assert.True(status is { IsOnline: true, LastError: null }));
    }

    [Fact]
    public async Task Closing_ends_a_sync_that_hangs()
    {
        Link.Proxy = _ => new HttpResponseMessage { Content = new StreamContent(new System.IO.Pipelines.Pipe().Reader.AsStream()) };
        var shop = await StartAsync();
        var syncing = shop.SyncAsync(Cancel);
        await UntilAsync(() => !Link.Requests.IsEmpty);

        await CopyOf().DisposeAsync();

        await Assert.ThrowsAsync<ObjectDisposedException>(() => syncing);
    }
}
