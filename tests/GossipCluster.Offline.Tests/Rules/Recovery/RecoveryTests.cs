using GossipCluster.Extensions;
using Microsoft.Extensions.Time.Testing;

namespace GossipCluster.Offline.Tests.Rules.Recovery;

public sealed class RecoveryTests : DeviceTest
{
    public RecoveryTests() => Link.InnerHandler = new ReplayedCluster(Link.InnerHandler!);

    private ReplayedCluster Backups => (ReplayedCluster)Link.InnerHandler!;

    [Fact]
    public async Task A_device_brings_back_what_a_backup_lacks_each_time_that_it_is_restored()
    {
        var shop = await StartAsync();
        await SellAndSyncAsync(shop, "a", 1);
        var backup = Backups.Backup();
        await SellAndSyncAsync(shop, "b", 10);
        shop = await StartAsync();
        await SellAsync(shop, "c", 100);
        List<int?> shown = [];
        shop.StatusChanged += (_, _) => shown.Add(CountIn(shop));

        for (var restore = 0; restore < 2; restore++)
        {
            await Backups.RestoreAsync(backup);
            await shop.SyncAsync(Cancel);
        }

        Assert.Equal([111], shown.Distinct());
        Assert.Equal(111, CountIn(await StartSyncedAsync("new")));
        Assert.True(shop.Status is { WaitingCount: 0, FailedCount: 0, SavedCount: 0, IsRecovering: false });
    }

    [Fact]
    public async Task A_recovery_goes_on_after_a_restart_and_a_blocked_change_can_be_withdrawn()
    {
        var shop = await StartAsync();
        await SellAndSyncAsync(shop, "a", 1);
        await SellAndSyncAsync(shop, "b", 10);
        await Backups.RestoreAsync([]);
        Link.Proxy = request => request.ContainsKey("changes") ? Link.Answer(500) : null;
        await FailingSyncAsync(shop);

        shop = await StartAsync();
        Assert.Equal((true, 2, 11), (shop.Status.IsRecovering, shop.Status.WaitingCount, CountIn(shop)));
        await shop.WithdrawAsync(shop.WaitingChanges()[1], Cancel);
        Link.Proxy = null;
        await shop.SyncAsync(Cancel);

        Assert.Equal(1, CountIn(shop));
        Assert.True(shop.FailedChanges() is [{ Error: "withdrawn", Keys: ["b", "totals"] }]);
    }

    [Fact]
    public async Task Changes_wait_for_the_documents_that_another_device_brings_back()
    {
        var ann = await StartAsync("ann");
        await SellAndSyncAsync(ann, "cancelled", 1);
        var bob = await StartSyncedAsync("bob");
        await bob.DeleteAsync("cancelled", Cancel);
        await SellAndSyncAsync(bob, "synced", 10);
        await bob.EditAsync<Order>("synced", order => order.Paid = true, cancel: Cancel);
        await SellAsync(bob, "offline", 100);
        await Backups.RestoreAsync([]);

        await bob.SyncAsync(Cancel);
        Assert.Equal([true, true, true, true], bob.FailedChanges().Select(failed => failed.IsParked));
        await ann.SyncAsync(Cancel);
        bob = await StartSyncedAsync("bob");

        Assert.Equal(["offline", "synced", "totals"], bob.Keys());
        Assert.Equal((111, 0, 0), (CountIn(bob), bob.Status.FailedCount, bob.Status.WaitingCount));
        Assert.True((await bob.ReadAsync<Order>("synced", Cancel))!.Paid);
    }

    [Theory]
    [InlineData(false, 3)]
    [InlineData(true, 1)]
    public async Task Later_writes_of_a_member_do_not_overtake_a_parked_change(bool isDismissed, int count)
    {
        var ann = await StartAsync("ann");
        await SellAndSyncAsync(ann, "a", 1);
        var bob = await StartSyncedAsync("bob");
        await bob.Transaction().Create("order", new Order()).Create("cart", new Order()).CommitAsync(Cancel);
        await bob.Transaction()
            .Edit<Order>("order", order => order.Note = "paid")
            .Edit<Order>("cart", cart => cart.Tags.Add("paid"))
            .Update<Totals>("totals", change => change.Increment(totals => totals.Count, 2))
            .CommitAsync(Cancel);
        await bob.EditAsync<Order>("order", order => order.Note = "shipped", cancel: Cancel);
        await bob.EditAsync<Order>("order", order => order.Paid = true, cancel: Cancel);
        await bob.DeleteAsync("cart", Cancel);
        await bob.SyncAsync(Cancel);
        await Backups.RestoreAsync([]);

        await bob.SyncAsync(Cancel);
        Assert.True(await bob.ReadAsync<Order>("order", Cancel) is { Note: null, Paid: true });
        if (isDismissed) await bob.DismissAsync(bob.FailedChanges()[0], Cancel);
        await ann.SyncAsync(Cancel);
        await bob.SyncAsync(Cancel);

        Assert.Equal(["a", "order", "totals"], bob.Keys());
        Assert.Equal(("shipped", count, 0), ((await bob.ReadAsync<Order>("order", Cancel))!.Note, CountIn(bob), bob.Status.FailedCount));
    }

    [Theory]
    [InlineData(false, 11, 0)]
    [InlineData(true, 10, 1)]
    public async Task A_sale_counts_in_a_new_total_but_not_in_one_that_was_rescued_by_hand(bool isRescued, int count, int failures)
    {
        var ann = await StartAsync("ann");
        var told = 0;
        ann.ChangeFailed += (_, _) => told++;
        await SellAndSyncAsync(ann, "a", 1);
        await Backups.RestoreAsync([]);
        var bob = await StartAsync("bob");
        await (isRescued ? bob.CreateAsync("totals", new Totals(10), Cancel) : CountAsync(bob, 10));
        await bob.SyncAsync(Cancel);

        await ann.SyncAsync(Cancel);

        Assert.Equal((count, failures, failures), (CountIn(ann), ann.Status.FailedCount, told));
    }

    [Fact]
    public async Task A_refused_change_stays_refused_and_its_repeat_counts_once()
    {
        var shop = await StartAsync();
        var told = 0;
        shop.ChangeFailed += (_, _) => told++;
        Access = OfflineAccess.Read;
        await SellAndSyncAsync(shop, "a", 1);
        await SellAndSyncAsync(shop, "b", 10);
        Access = OfflineAccess.Write;
        await shop.RepeatAsync(shop.FailedChanges()[0], Cancel);
        await shop.SyncAsync(Cancel);

        await Backups.RestoreAsync([]);
        await shop.SyncAsync(Cancel);

        Assert.Equal((1, 1, 2), (CountIn(shop), shop.Status.FailedCount, told));
    }

    [Fact]
    public async Task A_newer_backup_ends_the_failure_of_a_change_that_it_has()
    {
        await SellAndSyncAsync(await StartAsync("ann"), "a", 1);
        var bob = await StartSyncedAsync("bob");
        await SellAndSyncAsync(bob, "b", 10);
        var newer = Backups.Backup();
        await Backups.RestoreAsync([]);
        await bob.SyncAsync(Cancel);
        Assert.Equal((1, 3), (bob.Status.FailedCount, bob.Status.SavedCount));

        await Backups.RestoreAsync(newer);
        await bob.SyncAsync(Cancel);

        Assert.Equal((11, 0, 0), (CountIn(bob), bob.Status.FailedCount, bob.Status.SavedCount));
    }

    [Fact]
    public async Task What_a_server_has_written_since_the_backup_is_saved_until_it_is_dismissed()
    {
        await StoreAsync("order", """{"note":"by phone"}""");
        var shop = await StartSyncedAsync();
        List<string> told = [];
        shop.DocumentsSaved += (_, saving) => told.AddRange(saving.Keys);

        await Backups.RestoreAsync([]);
        await shop.SyncAsync(Cancel);
        shop = await StartSyncedAsync();

        Assert.Empty(shop.Keys());
        Assert.Equal(["order"], told);
        Assert.Equal("by phone", Assert.Single(shop.SavedDocuments()).Read<Order>().Note);
        await shop.DismissSavedAsync(shop.SavedDocuments(), Cancel);
        Assert.Empty((await StartAsync()).SavedDocuments());
    }

    [Fact]
    public async Task A_date_that_jumps_drops_no_kept_change()
    {
        var clock = new WrongClock();
        var shop = await StartAsync(options: new() { Clock = clock, SyncsInBackground = false });
        await SellAndSyncAsync(shop, "a", 1);
        clock.Error = TimeSpan.FromDays(1_000);
        await SellAndSyncAsync(shop, "b", 10);

        await Backups.RestoreAsync([]);
        await shop.SyncAsync(Cancel);

        Assert.Equal(11, CountIn(await StartSyncedAsync("new")));
    }

    [Theory]
    [InlineData(4, 0)]
    [InlineData(0, 600_000)]
    public async Task A_backup_from_before_the_kept_changes_is_a_reset_that_loses_nothing_silently(int daysOfRun, int bytesOfOrder)
    {
        var clock = new FakeTimeProvider();
        OfflineBucket shop = null!;
        foreach (var key in (string[])["a", "b"])
        {
            shop = await StartAsync(options: new() { Clock = clock, KeptBytesMax = 1 << 20, SyncsInBackground = false });
            await shop.CreateAsync(key, new Order { Note = new string('x', bytesOfOrder) }, Cancel);
            await shop.SyncAsync(Cancel);
            clock.Advance(TimeSpan.FromDays(daysOfRun));
            await shop.SyncAsync(Cancel);
        }

        await Backups.RestoreAsync([]);
        Assert.Equal("mark-lost", (await FailingSyncAsync(shop)).Title);
        Assert.Equal((ResetCause.MarkLost, 2), (shop.Status.Reset, shop.Keys().Count));
        await shop.AcceptResetAsync(Cancel);
        await shop.SyncAsync(Cancel);

        Assert.Equal(["a", "b"], shop.SavedDocuments().Select(saved => saved.Key).Order(StringComparer.Ordinal));
        Assert.True(shop.FailedChanges() is [{ IsUncertain: true, Keys: ["b"] }]);
    }

    [Fact]
    public async Task Edits_of_elements_come_back_through_a_rule_for_basic_steps()
    {
        Access = OfflineAccess.Write.Refusing(OfflineStepSet.Basic, _ => null);
        Backups.RefusesExtendedSteps = true;
        var laptop = await StartAsync();
        await laptop.CreateAsync("job", new Job(), Cancel);
        await laptop.EditAsync<Job>("job", job => job.Lines[0].Done = true, cancel: Cancel);
        await laptop.EditAsync<Job>("job", job => job.Hours += 1.5m, cancel: Cancel);
        await laptop.SyncAsync(Cancel);
        await laptop.EditAsync<Job>("job", job => job.Hours += 1.5m, cancel: Cancel);

        await Backups.RestoreAsync([]);
        await laptop.SyncAsync(Cancel);

        var healed = Assert.Single(laptop.All<Job>());
        Assert.Equal(("1x 2", 3m, 0), (healed.Checklist(), healed.Hours, laptop.Status.FailedCount));
    }

    private static Task SellAsync(OfflineBucket shop, string order, int amount) => shop.Transaction()
        .Create(order, new Order())
        .UpdateOrCreate("totals", new Totals(0), change => change.Increment(totals => totals.Count, amount))
        .CommitAsync(Cancel);

    private static async Task SellAndSyncAsync(OfflineBucket shop, string order, int amount)
    {
        await SellAsync(shop, order, amount);
        await shop.SyncAsync(Cancel);
    }

    private sealed class WrongClock : TimeProvider
    {
        public TimeSpan Error { get; set; }

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Error;
    }
}
