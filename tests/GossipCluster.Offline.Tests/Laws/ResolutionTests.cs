using System.Collections.Concurrent;
using System.Text.Json;
using GossipCluster.Client;
using GossipCluster.Extensions;

namespace GossipCluster.Offline.Tests.Laws;

/// <summary>The office resolves the failed changes of a device.</summary>
public sealed class ResolutionTests : DeviceTest
{
    private static readonly OfflineAccess OwnJobs = OfflineAccess.Write.Where<Visit>(job => job.Assignee == "ann");

    private readonly ConcurrentQueue<OfflineFailure> _reports = [];

    protected override Func<OfflineFailure, CancellationToken, Task> OnFailedChange => (failed, _) =>
    {
        _reports.Enqueue(failed);
        return Task.CompletedTask;
    };

    private FailedWork Work => _reports.First().Work!;

    [Fact]
    public async Task Work_on_a_reassigned_job_counts_once_and_leaves_the_device()
    {
        var shop = await FailAsync(job => job with { Hours = job.Hours + 2, Notes = "gas leak" });
        var stored = FailedWork.Parse(Work.ToJson(), Cluster);

        var asDevice = await Assert.ThrowsAsync<GossipClusterException>(() => stored.RepeatAsync(OwnJobs, Cancel));
        var results = await Task.WhenAll(stored.RepeatAsync(OfflineAccess.Write, Cancel), Work.RepeatAsync(OfflineAccess.Write, Cancel));
        await shop.SyncAsync(Cancel);

        Assert.Equal("not-found", asDevice.Title);
        Assert.Equal([false, true], results.Order());
        Assert.Equal("bob, 13, gas leak, 1:False", await ShowAsync());
        Assert.Empty(shop.FailedChanges());
        Assert.Empty((await StartSyncedAsync()).FailedChanges());
    }

    [Fact]
    public async Task The_office_gets_four_objects_and_stores_its_own_version()
    {
        await FailAsync(job => job with { Hours = job.Hours + 2, Notes = "gas leak" }, job => job with { Notes = "dog" });
        var shown = (await Work.ReadAsync<Visit>("job/1", Cancel))!;

        await Work.ResolveAsync<Visit>(
            OfflineAccess.Write, one => one.Merged with { Notes = $"{one.Present.Notes} + {one.Mine.Notes}" }, Cancel);

        Assert.Equal("ann, 1, call, 1:False", Show(shown.Start!));
        Assert.Equal("ann, 3, gas leak, 1:False", Show(shown.Mine));
        Assert.Equal("bob, 11, dog, 1:False", Show(shown.Present));
        Assert.Equal("bob, 13, gas leak, 1:False", Show(shown.Merged));
        Assert.Equal("bob, 13, dog + gas leak, 1:False", await ShowAsync());
    }

    [Fact]
    public async Task A_repeat_by_the_device_and_a_resolution_exclude_each_other()
    {
        var shop = await FailAsync(job => job with { Hours = job.Hours + 2 });
        await Cluster.EditAsync<Visit>("shop", "job/1", job => job with { Assignee = "ann" }, cancel: Cancel);
        await shop.SyncAsync(Cancel);
        await shop.RepeatAsync(shop.FailedChanges()[0], Cancel);

        Assert.True(await Work.RepeatAsync(OfflineAccess.Write, Cancel));
        await shop.SyncAsync(Cancel);

        Assert.Equal("ann, 13, call, 1:False", await ShowAsync());
        Assert.Equal((0, 13), (shop.Status.FailedCount, (await shop.ReadAsync<Visit>("job/1", Cancel))!.Hours));
    }

    [Fact]
    public async Task Work_that_the_user_enters_again_counts_once()
    {
        var shop = await FailAsync(job => job with { Hours = job.Hours + 2 });
        await Cluster.EditAsync<Visit>("shop", "job/1", job => job with { Assignee = "ann" }, cancel: Cancel);
        await shop.SyncAsync(Cancel);
        var again = shop.Transaction().Edit<Visit>("job/1", job => job with { Hours = job.Hours + 3 }).Replacing(shop.FailedChanges()[0]);

        await again.CommitAsync(Cancel);
        await shop.SyncAsync(Cancel);

        Assert.False(await Work.RepeatAsync(OfflineAccess.Write, Cancel));
        Assert.Equal(("ann, 14, call, 1:False", 0), (await ShowAsync(), shop.Status.FailedCount));
        await Assert.ThrowsAsync<InvalidOperationException>(() => again.CommitAsync(Cancel));
    }

    [Fact]
    public async Task An_older_value_cannot_be_resolved_after_a_newer_one()
    {
        var shop = await LaptopAsync();
        await shop.EditAsync<Visit>("job/1", job => job with { Notes = "draft" }, cancel: Cancel);
        await shop.EditAsync<Visit>("job/1", job => job with { Notes = "final" }, cancel: Cancel);
        await ReassignAndSyncAsync(shop, job => job);

        var early = await Assert.ThrowsAsync<GossipClusterException>(() => _reports.Last().Work!.RepeatAsync(OfflineAccess.Write, Cancel));
        foreach (var report in _reports) await report.Work!.RepeatAsync(OfflineAccess.Write, Cancel);

        Assert.Equal(("out-of-order", "bob, 11, final, 1:False"), (early.Title, await ShowAsync()));
    }

    [Fact]
    public async Task A_refused_value_does_not_undo_a_later_one_that_was_applied()
    {
        var shop = await LaptopAsync();
        Access = OwnJobs.Refusing(OfflineStepSet.Extended, change => change.Steps.Any(step => step.Touches("/hours")) ? "No hours." : null);
        await shop.EditAsync<Visit>("job/1", job => job with { Hours = 2, Notes = "draft" }, cancel: Cancel);
        await shop.EditAsync<Visit>("job/1", job => job with { Notes = "final" }, cancel: Cancel);
        await shop.SyncAsync(Cancel);

        await Assert.ThrowsAsync<GossipClusterException>(() => Work.RepeatAsync(OfflineAccess.Write, Cancel));

        Assert.False((await Work.ReadAsync<Visit>("job/1", Cancel))!.CanMerge);
    }

    [Fact]
    public async Task A_second_resolution_returns_false_although_its_steps_no_longer_fit()
    {
        await FailAsync(job => job with { Parts = [] });

        Assert.True(await Work.ResolveAsync<Visit>(OfflineAccess.Write, conflict => conflict.Merged, Cancel));
        Assert.False(await Work.ResolveAsync<Visit>(OfflineAccess.Write, conflict => conflict.Merged, Cancel));
    }

    [Fact]
    public async Task A_merge_stores_its_computed_members()
    {
        await FailAsync(job => job with { Hours = job.Hours + 2 });

        await Work.ResolveAsync<Visit>(OfflineAccess.Write, conflict => conflict.Merged, Cancel);

        Assert.Contains("\"minutes\":780", await StoredAsync("job/1"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_dropped_change_cannot_be_applied_later()
    {
        var shop = await FailAsync(job => job with { Hours = job.Hours + 2 });

        Assert.True(await Work.DropAsync(Cancel));
        Assert.False(await Work.ResolveAsync<Visit>(OfflineAccess.Write, conflict => conflict.Merged, Cancel));
        await shop.SyncAsync(Cancel);

        Assert.Equal(("bob, 11, call, 1:False", 0), (await ShowAsync(), shop.Status.FailedCount));
    }

    [Fact]
    public async Task A_merge_that_would_lose_a_step_throws()
    {
        await FailAsync(job => job with { Hours = 2, Parts = [new(1, Done: true)] }, job => job with { Parts = [] });

        await Assert.ThrowsAsync<InvalidOperationException>(() => Work.ResolveAsync<Visit>(OfflineAccess.Write, one => one.Merged, Cancel));
        await Work.ResolveAsync<Visit>(OfflineAccess.Write, one => one.Present with { Parts = one.Mine.Parts }, Cancel);

        Assert.Equal("bob, 11, call, 1:True", await ShowAsync());
    }

    [Fact]
    public async Task Steps_on_members_that_the_office_does_not_know_are_kept()
    {
        await FailAsync(job => job with { Hours = 3, Notes = "gas leak" });

        await Work.ResolveAsync<OnlyNotes>(OfflineAccess.Write, conflict => conflict.Merged with { Notes = "checked" }, Cancel);

        Assert.Equal("bob, 13, checked, 1:False", await ShowAsync());
    }

    [Fact]
    public async Task A_put_keeps_the_changes_of_others()
    {
        var shop = await LaptopAsync();
        shop.OnConflict<Visit>(_ => null);
        await shop.PutAsync("job/1", new Visit("ann", 3, "gas leak", [new(1, Done: false)]), Cancel);
        await ReassignAndSyncAsync(shop, job => job);

        await Work.ResolveAsync<Visit>(OfflineAccess.Write, conflict => conflict.Merged, Cancel);

        Assert.Equal("bob, 13, gas leak, 1:False", await ShowAsync());
    }

    [Fact]
    public async Task The_callback_runs_again_if_the_document_changes()
    {
        await FailAsync(job => job with { Notes = "gas leak" });
        List<int> seen = [];

        await Work.ResolveAsync<Visit>(OfflineAccess.Write, Resolve, Cancel);

        Assert.Equal([11, 12], seen);
        Assert.Equal("bob, 12, 12, 1:False", await ShowAsync());

        Visit Resolve(OfflineConflict<Visit> conflict)
        {
            seen.Add(conflict.Present.Hours);
            if (seen.Count == 1)
                Task.Run(() => Cluster.IncrementAsync<Visit>("shop", "job/1", job => job.Hours, 1, cancel: Cancel)).Wait(Cancel);
            return conflict.Merged with { Notes = FormattableString.Invariant($"{conflict.Present.Hours}") };
        }
    }

    [Fact]
    public async Task The_rules_of_the_access_judge_the_steps_of_the_device()
    {
        await FailAsync(job => job with { Notes = "gas leak" });
        var access = OfflineAccess.Write.Refusing(change => change.Steps.Any(step => step.Touches("/notes")) ? "No notes." : null);

        var refused = await Assert.ThrowsAsync<GossipClusterException>(() => Work.RepeatAsync(access, Cancel));

        Assert.Equal(("forbidden", "bob, 11, call, 1:False"), (refused.Title, await ShowAsync()));
    }

    [Fact]
    public async Task A_change_does_not_land_in_the_element_of_somebody_else()
    {
        var shop = await LaptopAsync();
        await shop.EditAsync<Visit>("job/1", job => job with { Parts = [.. job.Parts, new(2, Done: false, "mine")] }, cancel: Cancel);
        await shop.EditAsync<Visit>("job/1", job => job.Parts[1].Done = true, cancel: Cancel);
        await ReassignAndSyncAsync(shop, job => job with { Parts = [.. job.Parts, new(2, Done: false, "theirs")] });
        var tick = _reports.Last().Work!;

        var refused = await Assert.ThrowsAsync<GossipClusterException>(() => tick.RepeatAsync(OfflineAccess.Write, Cancel));

        Assert.Equal("follows-refused", refused.Title);
        Assert.False((await tick.ReadAsync<Visit>("job/1", Cancel))!.CanMerge);
    }

    [Fact]
    public async Task Stored_work_is_not_applied_across_a_migration()
    {
        await FailAsync(job => job with { Hours = 3 });
        await Cluster.MigrateAsync<Versioned>("shop", job => job.Version, 0, 1, job => job with { Hours = 60 * job.Hours }, cancel: Cancel);

        var refused = await Assert.ThrowsAsync<GossipClusterException>(() => Work.RepeatAsync(OfflineAccess.Write, Cancel));

        Assert.Equal("migrated", refused.Title);
        Assert.False((await Work.ReadAsync<Visit>("job/1", Cancel))!.CanMerge);
    }

    [Fact]
    public async Task A_change_that_the_device_has_dismissed_at_once_can_still_be_resolved()
    {
        var shop = await LaptopAsync();
        shop.ChangeFailed += (_, failed) => shop.DismissAsync(failed.Change, Cancel).Wait(Cancel);
        await shop.EditAsync<Visit>("job/1", job => job with { Hours = 3 }, cancel: Cancel);
        await ReassignAndSyncAsync(shop, job => job);

        await Work.ResolveAsync<Visit>(OfflineAccess.Write, conflict => conflict.Merged, Cancel);

        Assert.Equal("bob, 13, call, 1:False", await ShowAsync());
    }

    [Fact]
    public async Task Work_of_a_forgotten_device_is_refused()
    {
        await FailAsync(job => job with { Hours = 3 });
        await ((GossipClusterClient)Node.Client).JsonAsync(
            HttpMethod.Delete, $"/types/shops/buckets/shop/devices?user=ann&device={_reports.First().Device}", null, Cancel);

        var refused = await Assert.ThrowsAsync<GossipClusterException>(() => Work.RepeatAsync(OfflineAccess.Write, Cancel));

        Assert.Equal("mark-lost", refused.Title);
    }

    [Fact]
    public async Task A_device_of_version_2_reports_no_work()
    {
        Link.Proxy = Link.RefuseVersion3;

        await FailAsync(job => job with { Hours = 3 });

        Assert.Null(Assert.Single(_reports).Work);
    }

    [Theory]
    [InlineData("null")]
    [InlineData("{}")]
    [InlineData("""{"bucket":"b","user":"u","device":"d","mark":"0000000000000001","era":"0000000000000000","error":"e","""
        + """ "operations":"[7]","work":{"repeats":{"id":"0000000000000001"},"starts":{}}}""")]
    public void Other_text_is_no_work(string json) => Assert.ThrowsAny<JsonException>(() => FailedWork.Parse(json, Cluster));

    private static string Show(Visit job) => FormattableString.Invariant(
        $"{job.Assignee}, {job.Hours}, {job.Notes}, {string.Join(' ', job.Parts.Select(part => $"{part.Id}:{part.Done}"))}");

    private async Task<string> ShowAsync() => Show((await Cluster.ReadAsync<Visit>("shop", "job/1", cancel: Cancel)).Value!);

    private async Task<OfflineBucket> LaptopAsync()
    {
        await Cluster.AddIndexAsync(DocumentIndex.On<Visit>(job => job.Assignee), Cancel);
        await Cluster.PutAsync("shop", "job/1", new Visit("ann", Hours: 1, "call", [new(1, Done: false)]), cancel: Cancel);
        Access = OwnJobs;
        return await StartSyncedAsync();
    }

    private async Task<OfflineBucket> FailAsync(Func<Visit, Visit> onDevice, Func<Visit, Visit>? inOffice = null)
    {
        var shop = await LaptopAsync();
        await shop.EditAsync("job/1", onDevice, cancel: Cancel);
        await ReassignAndSyncAsync(shop, inOffice ?? (job => job));
        return shop;
    }

    private async Task ReassignAndSyncAsync(OfflineBucket shop, Func<Visit, Visit> inOffice)
    {
        await Cluster.EditAsync<Visit>("shop", "job/1", job => inOffice(job) with { Assignee = "bob", Hours = 11 }, cancel: Cancel);
        await shop.SyncAsync(Cancel);
    }

    [KeyPrefix("job/")]
    private sealed record Visit(string Assignee, [Sum] int Hours, string Notes, List<Part> Parts)
    {
        public int Minutes => 60 * Hours;
    }

    private sealed record Part(int Id, bool Done, string Name = "")
    {
        public bool Done { get; set; } = Done;
    }

    private sealed record OnlyNotes(string Notes);

    private sealed record Versioned(int Hours, int Version);
}
