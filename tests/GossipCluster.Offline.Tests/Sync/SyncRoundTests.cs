using System.IO.Pipelines;
using System.Net;
using GossipCluster.Client;
using Microsoft.Extensions.Time.Testing;

namespace GossipCluster.Offline.Tests.Sync;

public sealed class SyncRoundTests : DeviceTest
{
    [Fact]
    public async Task A_change_whose_reply_is_lost_shows_once_while_only_downloads_work()
    {
        var shop = await StartSyncedAsync();
        await CountAsync(shop, 1);
        await LoseReplyAsync(shop);
        await CountAsync(shop, 10);
        await Cluster.IncrementAsync<Totals>("shop", "totals", totals => totals.Count, 100, cancel: Cancel);
        Link.Proxy = request => request.ContainsKey("changes") ? Link.Answer(503) : null;

        await FailingSyncAsync(shop);

        Assert.Equal(111, CountIn(shop));
        Assert.True(shop.Status is { IsOnline: true, WaitingCount: 1, FailedCount: 0, LastError: not null });
    }

    [Theory]
    [InlineData(200, "<html>Welcome to our network</html>")]
    [InlineData(200, "")]
    [InlineData(200, "[]")]
    [InlineData(200, """{"version":1,"mark":null}""")]
    [InlineData(200, """{"version":1,"mark":"0000000000000001","revision":0,"epoch":0,"ranges":[{"prefix":""}]}""")]
    [InlineData(302, "")]
    [InlineData(401, "")]
    [InlineData(403, "")]
    [InlineData(409, "")]
    [InlineData(413, "")]
    [InlineData(502, "Bad gateway")]
    public async Task An_answer_of_somebody_else_leaves_the_change_waiting(int status, string body)
    {
        var shop = await StartSyncedAsync();
        await CountAsync(shop);
        Link.Proxy = _ => Link.Answer(status, body);

        await FailingSyncAsync(shop);
        Assert.True(shop.Status is { IsOnline: false, WaitingCount: 1, Reset: ResetCause.None });
        Link.Proxy = null;
        await shop.SyncAsync(Cancel);

        Assert.Equal("""{"count":1}""", await StoredAsync("totals"));
        Assert.Null(shop.Status.LastError);
    }

    [Fact]
    public async Task A_reply_that_stalls_times_out()
    {
        var clock = new FakeTimeProvider();
        var shop = await StartAsync(options: new() { Clock = clock, SyncsInBackground = false });
        Link.Proxy = _ => new HttpResponseMessage { Content = new StreamContent(new Pipe().Reader.AsStream()) };

        var failing = FailingSyncAsync(shop);
        await UntilAsync(() =>
        {
            clock.Advance(TimeSpan.FromSeconds(30));
            return failing.IsCompleted;
        });

        Assert.IsType<TimeoutException>((await failing).InnerException);
    }

    [Fact]
    public async Task A_proxy_with_a_small_limit_costs_only_the_change_that_cannot_pass()
    {
        var shop = await StartAsync();
        await shop.PutAsync("large", new Order { Note = new string('x', 3_000) }, Cancel);
        for (var i = 0; i < 30; i++) await CountAsync(shop);
        Link.Proxy = request => request.ToJsonString().Length > 2_000 ? Link.Answer(413) : null;

        await shop.SyncAsync(Cancel);

        Assert.Equal("""{"count":30}""", await StoredAsync("totals"));
        Assert.Equal("operation-too-large", Assert.Single(shop.FailedChanges()).Error);
    }

    [Fact]
    public async Task A_change_that_a_firewall_cuts_off_comes_first_stops_no_download_and_can_be_withdrawn()
    {
        var shop = await StartSyncedAsync();
        await CountAsync(shop);
        await shop.PutAsync("suspect", new Order(), Cancel);
        await CountAsync(shop);
        await StoreAsync("other", "{}");
        var cut = new HttpRequestException("The connection was reset.", new IOException());
        Link.Proxy = request => request.ToJsonString().Contains("suspect", StringComparison.Ordinal) ? throw cut : null;

        await FailingSyncAsync(shop);
        await FailingSyncAsync(shop);
        Assert.Contains("other", shop.Keys());
        Assert.True(await shop.WithdrawAsync(shop.WaitingChanges()[0], Cancel));
        shop = await StartSyncedAsync();

        Assert.True(shop.FailedChanges() is [{ Error: "withdrawn", Keys: ["suspect"] }]);
        Assert.Equal(2, CountIn(shop));
    }

    [Fact]
    public async Task A_withdrawn_change_that_had_arrived_stays_applied()
    {
        var shop = await StartSyncedAsync();
        await CountAsync(shop);
        await LoseReplyAsync(shop);

        await shop.WithdrawAsync(shop.WaitingChanges()[0], Cancel);
        await shop.SyncAsync(Cancel);

        Assert.Equal((1, 0), (CountIn(shop), shop.Status.FailedCount));
    }

    [Fact]
    public async Task A_document_that_the_device_has_created_but_never_downloaded_stays_deleted()
    {
        var shop = await StartSyncedAsync();
        await shop.CreateAsync("totals", new Totals(0), Cancel);
        await LoseReplyAsync(shop);
        await CountAsync(shop);
        await Cluster.DeleteAsync("shop", "totals", cancel: Cancel);

        await shop.SyncAsync(Cancel);

        Assert.Null(await StoredAsync("totals"));
        Assert.Equal("not-found", Assert.Single(shop.FailedChanges()).Error);
    }

    [Fact]
    public async Task A_large_change_gets_time_for_a_slow_link()
    {
        var clock = new FakeTimeProvider();
        var shop = await StartSyncedAsync(options: new() { Clock = clock, SyncsInBackground = false });
        await shop.PutAsync("report", new Order { Note = new string('x', 600_000) }, Cancel);
        Link.Proxy = request =>
        {
            clock.Advance(TimeSpan.FromSeconds(request.ToJsonString().Length / 8_000));
            return null;
        };

        await shop.SyncAsync(Cancel);

        Assert.NotNull(await StoredAsync("report"));
    }

    [Fact]
    public async Task A_sync_waits_for_the_rate_limit_but_not_for_ever()
    {
        var shop = await StartAsync();
        await CountAsync(shop);
        Link.Proxy = _ => Limited();
        await FailingSyncAsync(shop);

        Link.Proxy = _ => Link.Requests.Count % 3 == 0 ? null : Limited();
        await shop.SyncAsync(Cancel);

        Assert.Equal("""{"count":1}""", await StoredAsync("totals"));

        static HttpResponseMessage Limited() => new(HttpStatusCode.TooManyRequests) { Headers = { RetryAfter = new(TimeSpan.Zero) } };
    }

    [Slow]
    [Fact]
    public async Task A_download_of_many_replies_goes_on_after_each_failure()
    {
        var order = new Order { Note = new string('x', 10_000) };
        for (var i = 0u; i < 300; i++) await Cluster.PutAsync("shop", $"order-{i}", order, cancel: Cancel);
        Link.Proxy = _ => Link.Requests.Count % 2 == 1 ? Link.Answer(502) : null;

        var shop = await StartAsync(options: new() { RetryDelayMax = TimeSpan.FromMilliseconds(1) });
        await UntilAsync(() => shop.Status.LastSync is not null);

        Assert.Equal(300, shop.Keys().Count);
    }

    [Fact]
    public async Task Changes_wait_while_another_user_is_signed_in()
    {
        var shop = await StartSyncedAsync();
        await CountAsync(shop);
        shop = await StartAsync();
        User = "bob";
        Assert.Contains("belongs to another user", (await FailingSyncAsync(shop)).Message, StringComparison.Ordinal);
        Assert.Equal(ResetCause.OtherUser, shop.Status.Reset);

        User = "ann";
        await shop.SyncAsync(Cancel);

        Assert.Equal(ResetCause.None, shop.Status.Reset);
        Assert.Equal("""{"count":1}""", await StoredAsync("totals"));
    }

    [Fact]
    public async Task The_changes_of_a_forgotten_device_are_uncertain_and_can_be_repeated_once()
    {
        var shop = await StartSyncedAsync();
        await CountAsync(shop);
        await OperateAsync(HttpMethod.Delete, $"devices?user=ann&device={CopyOf().Device}");
        await FailingSyncAsync(shop);

        await shop.AcceptResetAsync(Cancel);
        await shop.SyncAsync(Cancel);

        Assert.Null(CountIn(shop));
        var uncertain = Assert.Single(shop.FailedChanges(), change => change.IsUncertain);
        Assert.True(await shop.RepeatAsync(uncertain, Cancel));
        Assert.False(await shop.RepeatAsync(uncertain, Cancel));
        await shop.SyncAsync(Cancel);
        Assert.Equal("""{"count":1}""", await StoredAsync("totals"));
    }

    [Fact]
    public async Task A_restored_bucket_overwrites_the_copy_only_after_the_application_accepts_it()
    {
        await StoreAsync("totals", """{"count":50}""");
        var shop = await StartSyncedAsync();
        await CountAsync(shop);
        await OperateAsync(HttpMethod.Post, "restores");
        await StoreAsync("totals", """{"count":20}""");

        await FailingSyncAsync(shop);
        Assert.Equal((ResetCause.BucketRestored, 51), (shop.Status.Reset, CountIn(shop)));
        await shop.AcceptResetAsync(Cancel);
        await shop.SyncAsync(Cancel);

        Assert.Equal(21, CountIn(shop));
        Assert.Equal(50, Assert.Single(shop.SavedDocuments()).Read<Totals>().Count);
    }

    private async Task LoseReplyAsync(OfflineBucket shop)
    {
        Link.LosesReplies = true;
        await FailingSyncAsync(shop);
        Link.LosesReplies = false;
    }

    private Task OperateAsync(HttpMethod method, string route) =>
        ((GossipClusterClient)Node.Client).JsonAsync(method, $"/types/shops/buckets/shop/{route}", cancel: Cancel);
}
