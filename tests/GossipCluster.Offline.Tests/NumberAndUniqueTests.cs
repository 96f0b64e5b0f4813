using GossipCluster.Client;
using GossipCluster.Extensions;

namespace GossipCluster.Offline.Tests;

[Slow]
public sealed class NumberAndUniqueTests : DeviceTest
{
    [Fact]
    public async Task Devices_learn_their_numbers_when_they_sync_and_a_refused_change_takes_none()
    {
        await Node.Client.AddIndexesAsync("shops", ["unique(/voucher)"], Cancel);
        var one = await StartSyncedAsync("one");
        var other = await StartSyncedAsync("other");
        await SellAsync(one, "a", new Bill("v1"));
        await SellAsync(other, "b", new Bill("v1"));
        await SellAsync(other, "c", new Bill("v2"));
        await other.EditAsync<Bill>("c", bill => bill with { Voucher = "v3" }, cancel: Cancel);
        other = await StartAsync("other");
        Assert.Equal(new Bill("v3"), await other.ReadAsync<Bill>("c", Cancel));

        Link.LosesReplies = true;
        await FailingSyncAsync(one);
        Link.LosesReplies = false;
        await one.SyncAsync(Cancel);
        await other.SyncAsync(Cancel);

        Assert.Equal(new Bill("v1", 1), await one.ReadAsync<Bill>("a", Cancel));
        Assert.Equal(new Bill("v3", 2), await other.ReadAsync<Bill>("c", Cancel));
        Assert.Equal("duplicate-value", Assert.Single(other.FailedChanges()).Error);
    }

    [Fact]
    public async Task A_put_cannot_overwrite_a_number_that_the_device_has_not_seen()
    {
        var shop = await StartAsync();
        await SellAsync(shop, "a", new Bill("v1"));

        var refused = await Assert.ThrowsAsync<GossipClusterException>(() => shop.PutAsync("a", new Bill("v2"), Cancel));
        await shop.SyncAsync(Cancel);

        Assert.Equal("awaits-number", refused.Title);
        await shop.PutAsync("a", new Bill("v2", 1), Cancel);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_device_that_stores_a_document_again_after_a_restore_is_told_if_its_number_is_gone(bool isTaken)
    {
        var shop = await StartAsync();
        await SellAsync(shop, "a", new Bill("v1"));
        await shop.SyncAsync(Cancel);
        var printed = await shop.ReadAsync<Bill>("a", Cancel);
        await Cluster.Transaction("shop").Delete("a").Delete("bills").CommitAsync(cancel: Cancel);
        await ((GossipClusterClient)Node.Client).JsonAsync(HttpMethod.Post, "/types/shops/buckets/shop/restores", cancel: Cancel);
        await FailingSyncAsync(shop);
        await shop.AcceptResetAsync(Cancel);
        await shop.SyncAsync(Cancel);

        if (isTaken) await SellAsync(shop, "b", new Bill("v2"));
        await SellAsync(shop, "a", printed!);
        await shop.SyncAsync(Cancel);

        Assert.Equal(isTaken ? "number-changed" : null, shop.FailedChanges().SingleOrDefault()?.Error);
        Assert.Equal(isTaken ? null : printed, await shop.ReadAsync<Bill>("a", Cancel));
        Assert.Equal("""{"last":1}""", await StoredAsync("bills"));
    }

    [Fact]
    public async Task A_number_waits_for_rules_that_know_it_and_they_see_both_documents()
    {
        var shop = await StartSyncedAsync();
        await SellAsync(shop, "a", new Bill("v1"));
        Access = OfflineAccess.Write.Refusing(_ => "basic");
        await FailingSyncAsync(shop);

        Access = OfflineAccess.Write.Refusing(OfflineStepSet.Extended, change => string.Join("; ", change.Steps));
        await shop.SyncAsync(Cancel);

        Assert.Equal("Create a; Number a/number; Number bills/last", Assert.Single(shop.FailedChanges()).Message);
    }

    private static Task SellAsync(OfflineBucket shop, string key, Bill bill) =>
        shop.Transaction().Create(key, bill).AssignNumber<Bill>(key, one => one.Number, "bills").CommitAsync(Cancel);

    private sealed record Bill(string Voucher, int Number = 0);

    [Fact]
    public async Task Callbacks_that_know_their_numbers_leave_no_gaps_beside_those_that_do_not()
    {
        await Task.WhenAll(Enumerable.Range(0, 12)
            .Select(place => Cluster.RunTransactionAsync("shop", run => IssueAsync(run, place), cancel: Cancel)));

        var invoices = (await StartSyncedAsync()).All<Issued>("invoice").ToList();
        Assert.Equal(Enumerable.Range(1, 12), invoices.Select(invoice => (int)invoice.Number).Order());
        Assert.All(invoices, invoice => Assert.True(invoice.Mailed is null || invoice.Mailed == invoice.Number));

        static async Task IssueAsync(ObjectTransaction run, int place)
        {
            var key = FormattableString.Invariant($"invoice{place}");
            long? number = place % 2 == 0 ? await run.NextNumberAsync("counter") : null;
            run.Create(key, new Issued(number ?? 0, number));
            if (number is null) run.AssignNumber<Issued>(key, invoice => invoice.Number, "counter");
        }
    }

    private sealed record Issued(long Number, long? Mailed);
}
