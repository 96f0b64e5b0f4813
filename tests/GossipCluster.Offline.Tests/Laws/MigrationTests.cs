using System.Net;
using System.Text.Json;
using GossipCluster.Client;
using GossipCluster.Extensions;

namespace GossipCluster.Offline.Tests.Laws;

/// <summary>Changes that wait on a device while the office migrates their documents.</summary>
public sealed class MigrationTests : DeviceTest
{
    [Fact]
    public async Task Without_the_callback_a_change_stays_failed_and_cannot_be_repeated()
    {
        var shop = await LaptopAsync();
        await AddHoursAsync(shop, 2);
        await MigrateAsync();
        await shop.SyncAsync(Cancel);

        var failed = Assert.Single(shop.FailedChanges());
        var refused = await Assert.ThrowsAsync<GossipClusterException>(() => shop.RepeatAsync(failed, Cancel));

        Assert.Equal(("migrated", "migrated"), (failed.Error, refused.Title));
        Assert.Contains("OnMigration", refused.Message, StringComparison.Ordinal);
        Assert.Equal(new NewJob(0, 60, "call first", 1), await ReadAsync());
    }

    [Fact]
    public async Task Hours_that_wait_become_minutes_and_the_application_hears_of_no_failure()
    {
        var shop = await LaptopAsync();
        var failureCount = 0;
        shop.ChangeFailed += (_, _) => failureCount++;
        shop.OnMigration<NewJob>(job => job.Version, from: 0, to: 1, ToMinutes);
        await AddHoursAsync(shop, 2);
        await shop.EditAsync<OldJob>("k", job => job with { Hours = job.Hours + 1, Notes = "gas leak" }, cancel: Cancel);
        await MigrateAsync();
        await Cluster.IncrementAsync<NewJob>("shop", "k", job => job.Minutes, 5, cancel: Cancel);

        await shop.SyncAsync(Cancel);

        Assert.Equal(new NewJob(0, 245, "gas leak", 1), await ReadAsync());
        Assert.Equal((0, 0), (failureCount, shop.Status.FailedCount));
    }

    [Fact]
    public async Task A_later_version_of_the_application_upgrades_through_several_migrations()
    {
        var shop = await LaptopAsync();
        await AddHoursAsync(shop, 2);
        await MigrateAsync();
        await Cluster.MigrateAsync<NewJob>("shop", job => job.Version, from: 1, to: 2, Doubled, cancel: Cancel);
        await shop.SyncAsync(Cancel);

        shop = await StartAsync();
        shop.OnMigration<NewJob>(job => job.Version, from: 0, to: 1, ToMinutes);
        await shop.SyncAsync(Cancel);
        Assert.Equal((1, 120), (shop.Status.FailedCount, (await ReadAsync()).Minutes));

        shop.OnMigration<NewJob>(job => job.Version, from: 1, to: 2, Doubled);
        await shop.SyncAsync(Cancel);
        Assert.Equal((0, 360), (shop.Status.FailedCount, (await ReadAsync()).Minutes));

        static NewJob Doubled(NewJob job) => job with { Minutes = 2 * job.Minutes };
    }

    [Fact]
    public async Task Steps_on_members_that_the_class_of_the_migration_lacks_are_kept()
    {
        var shop = await LaptopAsync();
        shop.OnMigration<AnyNotes>(job => job.Version, from: 0, to: 1, ToList);
        await shop.EditAsync<OldJob>("k", job => job with { Hours = 3, Notes = "gas leak" }, cancel: Cancel);
        await Cluster.MigrateAsync<AnyNotes>("shop", job => job.Version, from: 0, to: 1, ToList, cancel: Cancel);

        await shop.SyncAsync(Cancel);

        Assert.Equal("""{"hours":3,"notes":["gas leak"],"version":1}""", await StoredAsync("k"));

        static AnyNotes ToList(AnyNotes job) => job with { Notes = JsonSerializer.SerializeToElement(new[] { job.Notes }) };
    }

    [Fact]
    public async Task A_callback_that_makes_up_values_upgrades_nothing()
    {
        var shop = await LaptopAsync();
        shop.OnMigration<NewJob>(job => job.Version, from: 0, to: 1, job => ToMinutes(job) with { Notes = Guid.NewGuid().ToString() });
        await AddHoursAsync(shop, 2);
        await MigrateAsync();

        await shop.SyncAsync(Cancel);

        Assert.Contains("other values each time", Assert.Single(shop.FailedChanges()).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_put_does_not_take_the_migration_back()
    {
        var shop = await LaptopAsync();
        shop.OnMigration<NewJob>(job => job.Version, from: 0, to: 1, ToMinutes);
        await shop.PutAsync("k", new OldJob(Hours: 8, "done"), Cancel);
        await MigrateAsync();

        await shop.SyncAsync(Cancel);

        Assert.Equal(new NewJob(0, 480, "done", 1), await ReadAsync());
    }

    [Fact]
    public async Task A_form_from_before_a_migration_is_not_saved()
    {
        var loaded = new NewJob(Hours: 1, Minutes: 0, "call first", Version: 0);
        await Cluster.PutAsync("shop", "k", loaded, cancel: Cancel);
        await MigrateAsync();

        await Assert.ThrowsAsync<SaveConflictException<NewJob>>(
            () => Cluster.SaveAsync("shop", "k", loaded, loaded with { Hours = 3 }, cancel: Cancel));

        Assert.Equal(new NewJob(0, 60, "call first", 1), await ReadAsync());
    }

    [Fact]
    public async Task An_upgraded_value_does_not_overwrite_that_of_somebody_else_but_reaches_the_handler()
    {
        var shop = await LaptopAsync();
        shop.OnMigration<NewJob>(job => job.Version, from: 0, to: 1, Shout);
        await shop.EditAsync<NewJob>("k", job => job with { Notes = "gas leak" }, cancel: Cancel);
        await Cluster.MigrateAsync<NewJob>("shop", job => job.Version, from: 0, to: 1, Shout, cancel: Cancel);
        await Cluster.EditAsync<NewJob>("shop", "k", job => job with { Notes = "DOG" }, cancel: Cancel);
        await shop.SyncAsync(Cancel);
        Assert.Equal("guard-failed", Assert.Single(shop.FailedChanges()).Error);

        shop.OnConflict<NewJob>(one => one.Merged with { Notes = $"{one.Start.Notes}, {one.Present.Notes}, {one.Mine.Notes}" });
        await shop.SyncAsync(Cancel);

        Assert.Equal("CALL FIRST, DOG, GAS LEAK", (await ReadAsync()).Notes);

        static NewJob Shout(NewJob job) => job with { Notes = job.Notes.ToUpperInvariant() };
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_least_stock_is_kept_unless_the_migration_changes_its_member(bool isChanged)
    {
        Func<NewJob, NewJob> edit = isChanged ? ToMinutes : job => job with { Notes = "new" };
        var shop = await LaptopAsync();
        shop.OnMigration(job => job.Version, from: 0, to: 1, edit);
        await shop.UpdateAsync<OldJob>("k", change => change.Increment(job => job.Hours, -1, atLeast: 0), Cancel);
        await Cluster.MigrateAsync("shop", job => job.Version, from: 0, to: 1, edit, cancel: Cancel);

        await shop.SyncAsync(Cancel);

        Assert.Equal(isChanged ? new NewJob(0, 60, "call first", 1) : new NewJob(0, 0, "new", 1), await ReadAsync());
        Assert.Equal(isChanged ? 1 : 0, shop.Status.FailedCount);
    }

    [Fact]
    public async Task An_upgraded_change_passes_a_rule_for_basic_steps()
    {
        Access = OfflineAccess.Write.Refusing(_ => (string?)null);
        var shop = await LaptopAsync();
        shop.OnMigration<NewJob>(job => job.Version, from: 0, to: 1, ToMinutes);
        await shop.EditAsync<OldJob>("k", job => job with { Hours = 3, Notes = "gas leak" }, cancel: Cancel);
        await MigrateAsync();

        await shop.SyncAsync(Cancel);

        Assert.Equal(new NewJob(0, 180, "gas leak", 1), await ReadAsync());
    }

    [Fact]
    public async Task Changes_of_other_keys_and_on_the_new_version_pass_without_a_callback()
    {
        await StoreAsync("other", """{"hours":1,"notes":"","version":0}""");
        var shop = await LaptopAsync();
        await shop.EditAsync<OldJob>("other", job => job with { Hours = 2 }, cancel: Cancel);
        await Cluster.MigrateAsync<NewJob>("shop", job => job.Version, 0, 1, ToMinutes, new() { KeyPrefix = "k" }, Cancel);
        await Cluster.IncrementAsync<NewJob>("shop", "other", job => job.Version, 1, cancel: Cancel);
        await shop.SyncAsync(Cancel);
        await shop.EditAsync<NewJob>("k", job => job with { Minutes = 61 }, cancel: Cancel);

        await shop.SyncAsync(Cancel);

        Assert.Equal((0, 61), (shop.Status.FailedCount, (await ReadAsync()).Minutes));
    }

    [Fact]
    public async Task A_device_uses_version_2_only_until_it_has_heard_of_a_migration()
    {
        Link.Proxy = Link.RefuseVersion3;
        var shop = await LaptopAsync();
        await AddHoursAsync(shop, 2);
        await shop.SyncAsync(Cancel);
        Link.Proxy = null;
        await MigrateAsync();
        await shop.SyncAsync(Cancel);

        Link.Proxy = Link.RefuseVersion3;
        var failure = await FailingSyncAsync(shop);

        Assert.Equal(180, (await ReadAsync()).Minutes);
        Assert.Contains("has synced with version 0.7", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_bucket_refuses_more_migrations_than_it_can_list()
    {
        for (var to = 1; to <= 256; to++)
            await Cluster.MigrateAsync<NewJob>("shop", job => job.Version, to - 1, to, job => job, cancel: Cancel);

        var refused = await Assert.ThrowsAsync<GossipClusterException>(
            () => Cluster.MigrateAsync<NewJob>("shop", job => job.Version, 256, 257, job => job, cancel: Cancel));

        Assert.Equal((HttpStatusCode.Conflict, "too-many-migrations"), (refused.Status, refused.Title));
        Assert.Equal(0, (await MigrateAsync()).Total);
        Assert.Empty(await Node.Client.BucketsAsync("shops", Cancel).ToListAsync(Cancel));
    }

    private static NewJob ToMinutes(NewJob job) => job with { Minutes = job.Minutes + (60 * job.Hours), Hours = 0 };

    private static Task AddHoursAsync(OfflineBucket shop, int hours) =>
        shop.EditAsync<OldJob>("k", job => job with { Hours = job.Hours + hours }, cancel: Cancel);

    private Task<MigrationProgress> MigrateAsync() =>
        Cluster.MigrateAsync<NewJob>("shop", job => job.Version, from: 0, to: 1, ToMinutes, cancel: Cancel);

    private async Task<NewJob> ReadAsync() => (await Cluster.ReadAsync<NewJob>("shop", "k", cancel: Cancel)).Value!;

    private async Task<OfflineBucket> LaptopAsync()
    {
        await Cluster.PutAsync("shop", "k", new OldJob(Hours: 1, "call first"), cancel: Cancel);
        return await StartSyncedAsync();
    }

    private sealed record OldJob([Sum] int Hours, string Notes);

    private sealed record NewJob([Sum] int Hours, [Sum] int Minutes, string Notes, int Version);

    private sealed record AnyNotes(JsonElement Notes, int Version);
}
