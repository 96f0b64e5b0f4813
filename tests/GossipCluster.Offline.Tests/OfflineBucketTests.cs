using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Client;
using Microsoft.Extensions.Time.Testing;

namespace GossipCluster.Offline.Tests;

public sealed class OfflineBucketTests : DeviceTest
{
    [Fact]
    public async Task A_device_that_was_never_online_keeps_its_writes_over_a_restart()
    {
        var shop = await StartAsync();
        foreach (var key in (string[])["order-3", "order-2", "order-1", "other"]) await shop.PutAsync(key, new Order(), Cancel);
        await shop.EditAsync<Order>("order-1", order => order.Paid = true, cancel: Cancel);
        await shop.AppendAsync("order-2", (Order order) => order.Tags, "gift", Cancel);
        Assert.True(await shop.DeleteAsync("order-3", Cancel));
        Assert.False(await shop.DeleteAsync("order-3", Cancel));
        Assert.Null(await shop.EditAsync<Order>("order-3", order => order.Paid = true, cancel: Cancel));

        shop = await StartAsync();

        Assert.Equal(["order-1", "order-2"], shop.Keys("order-"));
        Assert.Equal(["gift"], shop.All<Order>("order-").Single(order => !order.Paid).Tags);
        Assert.Equal(new OfflineStatus { WaitingCount = 7 }, shop.Status);
        Assert.Empty(Link.Requests);
    }

    [Fact]
    public async Task Two_devices_that_create_the_same_documents_both_count()
    {
        var (one, other) = (await StartAsync(), await StartAsync("other"));
        await CountAsync(one, 2);
        await CountAsync(other, 3);
        await one.EditOrCreateAsync("cart", new Order(), cart => cart.Note = "a", cancel: Cancel);
        await other.EditOrCreateAsync("cart", new Order(), cart => cart.Paid = true, cancel: Cancel);
        await other.EditOrCreateAsync("cart", new Order(), cart => cart.Tags.Add("b"), cancel: Cancel);

        foreach (var shop in (OfflineBucket[])[one, other, one]) await shop.SyncAsync(Cancel);

        Assert.Equal((5, 5), (CountIn(one), CountIn(other)));
        Assert.Equal("""{"items":{},"note":"a","paid":true,"tags":["b"]}""", await StoredAsync("cart"));
    }

    [Fact]
    public async Task No_write_brings_a_deleted_document_back_and_each_refusal_stays_until_it_is_dismissed()
    {
        await StoreAsync("totals", "{}");
        var shop = await StartSyncedAsync();
        List<string> errors = [];
        shop.ChangeFailed += (_, failed) => errors.Add(failed.Change.Error);
        await CountAsync(shop);
        await shop.PutAsync("totals", new Totals(7), Cancel);
        await Cluster.DeleteAsync("shop", "totals", cancel: Cancel);

        await shop.SyncAsync(Cancel);
        Assert.True(await shop.DismissAsync(shop.FailedChanges()[0], Cancel));
        shop = await StartSyncedAsync();

        Assert.Equal(["not-found", "condition-failed"], errors);
        var left = Assert.Single(shop.FailedChanges());
        Assert.Equal("""[{"key":"totals","if_match":"*","op":{"put":{"count":7}}}]""", left.Operations);
        await Assert.ThrowsAsync<GossipClusterException>(() => shop.RepeatAsync(left, Cancel));
        Assert.Empty(shop.Keys());
    }

    [Fact]
    public async Task A_transaction_fails_as_a_whole_on_the_device_and_in_the_cluster()
    {
        await StoreAsync("stock", """{"count":1}""");
        var shop = await StartSyncedAsync();
        await StoreAsync("stock", """{"count":0}""");

        Assert.True(await SellAsync("first"));
        Assert.False(await SellAsync("second"));
        Assert.Equal(["first", "stock"], shop.Keys());
        await shop.SyncAsync(Cancel);

        Assert.Equal("guard-failed", Assert.Single(shop.FailedChanges()).Error);
        Assert.Equal(["stock"], shop.Keys());

        Task<bool> SellAsync(string key) => shop.Transaction()
            .Create(key, new Order())
            .Update<Totals>("stock", change => change.Increment(stock => stock.Count, -1, atLeast: 0))
            .TryCommitAsync(Cancel);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(18)]
    public async Task What_follows_a_refused_creation_spares_the_document_of_the_winner(int runs)
    {
        var shop = await StartAsync();
        await shop.CreateAsync("totals", new Totals(0), Cancel);
        for (var run = 0; run < runs; run++)
        {
            shop = await StartAsync();
            await shop.IncrementAsync<Totals>("totals", totals => totals.Count, cancel: Cancel);
        }

        await shop.DeleteAsync("totals", Cancel);
        await StoreAsync("totals", """{"count":50}""");

        await shop.SyncAsync(Cancel);

        Assert.Equal(50, CountIn(shop));
        var followers = Enumerable.Repeat("follows-refused", runs + 1);
        Assert.Equal(["condition-failed", .. followers], shop.FailedChanges().Select(one => one.Error));
    }

    [Theory]
    [InlineData(EditMode.Merge, """{"tags":["b"]}""", 1)]
    [InlineData(EditMode.Merge, """{"tags":["a","b"]}""", 0)]
    [InlineData(EditMode.Merge, """{"tags":["a"],"paid":true}""", 0)]
    [InlineData(EditMode.LaterWins, """{"tags":["b"]}""", 0)]
    [InlineData(EditMode.LaterWins, """{"tags":["a","b"]}""", 0)]
    [InlineData(EditMode.IfUnchanged, """{"tags":["a"],"paid":true}""", 1)]
    [InlineData(EditMode.IfUnchanged, """{"tags":["a"]}""", 0)]
    public async Task The_mode_of_an_edit_decides_which_concurrent_writes_refuse_it(EditMode mode, string concurrent, int refused)
    {
        await StoreAsync("cart", """{"tags":["a"]}""");
        var shop = await StartSyncedAsync();
        await shop.EditAsync<Order>("cart", cart => cart.Tags.Clear(), mode, Cancel);
        await StoreAsync("cart", concurrent);

        await shop.SyncAsync(Cancel);

        Assert.Equal(refused, shop.Status.FailedCount);
        var tags = JsonNode.Parse(concurrent)!["tags"]!.AsArray().GetValues<string>();
        Assert.Equal(refused == 0 ? tags.Where(tag => tag != "a") : tags, shop.All<Order>().Single().Tags);
    }

    [Fact]
    public async Task Older_and_newer_classes_share_a_file_and_its_waiting_changes()
    {
        var shop = await StartAsync();
        await shop.PutAsync("k", new OldOrder("a", Fax: 1), Cancel);
        shop = await StartAsync();
        await shop.EditAsync<Order>("k", order => order.Items["tea"] = 2, cancel: Cancel);
        shop = await StartAsync();
        await shop.EditAsync<OldOrder>("k", order => order with { Note = "b" }, cancel: Cancel);
        await StoreAsync("unfit", """{"fax":"none"}""");

        await shop.SyncAsync(Cancel);

        Assert.Equal("""{"fax":1,"items":{"tea":2},"note":"b","paid":false,"tags":[]}""", await StoredAsync("k"));
        var unfit = await Assert.ThrowsAsync<JsonException>(() => shop.ReadAsync<OldOrder>("unfit", Cancel));
        Assert.Contains("shop/unfit", unfit.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_clock_that_jumps_by_decades_changes_no_outcome()
    {
        foreach (var year in (int[])[2099, 1970, 9999, 1])
        {
            var clock = new FakeTimeProvider(new DateTimeOffset(year, 1, 1, 0, 0, 0, TimeSpan.Zero));
            var shop = await StartAsync(options: new() { Clock = clock, SyncsInBackground = false });
            await shop.PutAsync("totals", new Totals(year), Cancel);
            await CountAsync(shop);

            await shop.SyncAsync(Cancel);

            Assert.Equal(year + 1, CountIn(shop));
            Assert.Equal(new OfflineStatus { IsOnline = true, LastSync = clock.GetUtcNow() }, shop.Status);
        }
    }

    [Fact]
    public async Task Concurrent_edits_on_one_device_all_count_although_a_handler_throws()
    {
        var shop = await StartAsync();
        OfflineStatus? last = null;
        shop.StatusChanged += (_, _) => throw new InvalidOperationException("A fault of the application.");
        shop.StatusChanged += (_, changed) => last = changed.Status;

        await Task.WhenAll(Enumerable.Range(0, 20)
            .Select(_ => shop.EditOrCreateAsync("totals", new Totals(0), totals => new Totals(totals.Count + 1), cancel: Cancel)));

        Assert.Equal((20, 20), (CountIn(shop), last?.WaitingCount));
    }

    [Fact]
    public async Task A_change_at_the_limits_syncs_and_one_beyond_them_throws_at_once()
    {
        var shop = await StartAsync();
        var many = Enumerable.Range(0, 1_000).Aggregate(shop.Transaction(), (steps, _) => steps.Delete("none"));
        await many.CommitAsync(Cancel);
        await shop.PutAsync("deep", Nested(32), Cancel);
        await shop.PutAsync("large", new Order { Note = new string('é', 499_000) }, Cancel);

        await Assert.ThrowsAsync<GossipClusterException>(() => many.Delete("none").CommitAsync(Cancel));
        await Assert.ThrowsAsync<GossipClusterException>(() => shop.PutAsync("k", Nested(33), Cancel));
        await Assert.ThrowsAsync<GossipClusterException>(() => shop.PutAsync("k", new Order { Note = new string('é', 500_000) }, Cancel));
        foreach (var key in (string[])["", "\ud800", new string('é', 513)])
            await Assert.ThrowsAsync<ArgumentException>(() => shop.PutAsync(key, new Order(), Cancel));
        await shop.SyncAsync(Cancel);

        Assert.Empty(shop.FailedChanges());
        Assert.Equal(["deep", "large"], shop.Keys());

        static JsonObject Nested(int depth) => depth == 1 ? [] : new() { ["a"] = Nested(depth - 1) };
    }

    [Slow]
    [Fact]
    public async Task A_document_that_is_too_large_for_devices_is_named_and_stops_no_sync()
    {
        var half = new string('x', 2_200_000);
        await StoreAsync("large", $$"""{"a":"{{half}}","b":"{{half}}"}""");
        await StoreAsync("small", "{}");
        await StartSyncedAsync();

        var shop = await StartAsync();

        Assert.Equal(["large", "small"], shop.Keys());
        var failed = await Assert.ThrowsAsync<GossipClusterException>(() => shop.ReadAsync<Order>("large", Cancel));
        Assert.Equal("document-too-large", failed.Title);
        var guarded = shop.Transaction().Update<Totals>("large", change => change.Increment(totals => totals.Count, -1, atLeast: 0));
        await Assert.ThrowsAsync<GossipClusterException>(() => guarded.TryCommitAsync(Cancel));
    }

    private sealed record OldOrder(string Note, int Fax);
}
