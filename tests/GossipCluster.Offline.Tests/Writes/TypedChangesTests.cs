using System.Text.Json.Nodes;
using GossipCluster.Client;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules;
using GossipCluster.Offline.Writes;
using GossipCluster.Tests;

namespace GossipCluster.Offline.Tests.Writes;

public sealed class TypedChangesTests : DeviceTest
{
    [Slow]
    [Fact]
    public async Task An_increment_uses_the_stored_name()
    {
        await StoreAsync("totals", """{"Count":5}""");
        var shop = await StartSyncedAsync();

        await CountAsync(shop);
        await shop.SyncAsync(Cancel);

        Assert.Equal("""{"Count":6}""", await StoredAsync("totals"));
    }

    [Slow]
    [Fact]
    public async Task An_append_starts_a_list_that_is_stored_as_null()
    {
        await StoreAsync("cart", """{"tags":null}""");
        var shop = await StartSyncedAsync();

        await shop.AppendAsync("cart", (Order cart) => cart.Tags, "gift", Cancel);
        await shop.SyncAsync(Cancel);

        Assert.Equal("""{"tags":["gift"]}""", await StoredAsync("cart"));
    }

    [Fact]
    public async Task An_increment_that_its_class_could_not_read_throws_and_writes_nothing()
    {
        await StoreAsync("totals", """{"count":2147483647}""");
        var shop = await StartSyncedAsync();

        var refused = await Assert.ThrowsAsync<GossipClusterException>(
            () => shop.IncrementAsync<Totals>("totals", totals => totals.Count, 1, Cancel));
        await Assert.ThrowsAsync<GossipClusterException>(() => CountAsync(shop));

        Assert.Equal("document-mismatch", refused.Title);
        Assert.Matches("'totals'.*class Totals could not read.*count", refused.Message);
        Assert.Equal((int.MaxValue, 0), (CountIn(shop), shop.Status.WaitingCount));
    }

    [Fact]
    public async Task Waiting_changes_and_earlier_steps_count_and_the_whole_transaction_is_undone()
    {
        var shop = await StartAsync();
        await shop.PutAsync("cart", new Order(), Cancel);
        for (var i = 0; i < 10; i++) await shop.IncrementAsync<Order>("cart", cart => cart.Items["tea"], 1, Cancel);
        var transaction = shop.Transaction()
            .Put("totals", new Totals(1))
            .Update<Order>("cart", change => change.Increment(cart => cart.Items["tea"], int.MaxValue - 10))
            .Update<Order>("cart", change => change.Increment(cart => cart.Items["tea"]));

        await Assert.ThrowsAsync<GossipClusterException>(() => transaction.TryCommitAsync(Cancel));

        Assert.Equal(10, Assert.Single(shop.All<Order>()).Items["tea"]);
    }

    [Fact]
    public async Task A_document_that_is_already_unreadable_can_be_repaired_in_steps()
    {
        await StoreAsync("totals", """{"count":2147483649}""");
        var shop = await StartSyncedAsync();

        await CountAsync(shop, -1);
        await CountAsync(shop, -1);

        Assert.Equal(int.MaxValue, CountIn(shop));
    }

    [Slow]
    [Fact]
    public void A_change_allocates_no_more_when_the_collections_of_its_document_have_grown()
    {
        var copy = new BucketCopy(new MemoryBucketFile(), "till", () => 7);
        var json = DocumentJson.Default;
        copy.Make([Step.Create("cart", new JsonObject { ["items"] = new JsonObject() })], DateTimeOffset.UnixEpoch);

        var few = BytesForEachOf(500);
        var many = BytesForEachOf(5_000);

        Assert.InRange(many, 0, few * 1.3);

        long BytesForEachOf(int changes)
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            for (var i = 0; i < changes; i++)
            {
                var item = $"{copy.LastId}";
                var writes = TypedWrite.Update<Order>(
                    "cart", initial: null, change => change.Append(cart => cart.Tags, "x").Increment(cart => cart.Items[item]), json);
                copy.Make(TypedChanges.StepsOf(writes, copy.ViewOf), DateTimeOffset.UnixEpoch);
            }

            return (GC.GetAllocatedBytesForCurrentThread() - before) / changes;
        }
    }
}
