using GossipCluster.Client;
using GossipCluster.Extensions;

namespace GossipCluster.Offline.Tests.Rules.Conflicts;

public sealed class ConflictTests : JobTest
{
    private readonly List<(int Start, int Mine, int Present)> _stocks = [];

    [Theory]
    [InlineData(null)]
    [InlineData(OfflineStepSet.Basic)]
    public async Task A_handler_gets_a_series_of_edits_at_once_and_its_result_keeps_all_other_changes(OfflineStepSet? rule)
    {
        await BeginAsync(rule);
        var told = 0;
        Bob.ChangeFailed += (_, _) => told++;
        Bob.OnConflict<Job>(AddUp);
        await EditAsync(Ann, job => job.Stock -= 1, job => job.Hours += 1);
        await EditAsync(Bob, job => job.Stock -= 2, job => job.Lines[0].Done = true, job =>
        {
            job.Stock -= 3;
            job.Hours += 2;
        });

        var result = await SyncAsync();

        Assert.Equal([(10, 5, 9)], _stocks);
        Assert.Equal((4, 3m, "1x 2"), (result.Stock, result.Hours, result.Checklist()));
        Assert.Equal((0, 0, 0), (told, Bob.Status.FailedCount, Bob.Status.WaitingCount));
    }

    [Theory]
    [InlineData("update", 7)]
    [InlineData("put", 7)]
    [InlineData("later wins", 8)]
    public async Task Every_assignment_is_guarded_unless_the_later_one_shall_win(string method, int stock)
    {
        await BeginAsync();
        Bob.OnConflict<Job>(AddUp);
        await EditAsync(Ann, job => job.Stock = 9);
        await AssignAsync(8);

        Assert.Equal(stock, (await SyncAsync()).Stock);
        _stocks.Clear();
        await AssignAsync(1);
        Assert.Equal((1, 0), ((await SyncAsync()).Stock, _stocks.Count));

        Task AssignAsync(int value) => method switch
        {
            "update" => Bob.UpdateAsync<Job>("job", change => change.Set(job => job.Stock, value), Cancel),
            "put" => Bob.PutAsync("job", new Job { Stock = value }, Cancel),
            _ => Bob.EditAsync<Job>("job", job => job.Stock = value, EditMode.LaterWins, Cancel),
        };
    }

    [Theory]
    [InlineData(true, 8)]
    [InlineData(false, 9)]
    public async Task Choosing_a_side_keeps_the_later_edits_of_the_device(bool takesMine, int stock)
    {
        await BeginAsync();
        Bob.OnConflict<Job>(conflict => takesMine ? conflict.Mine : conflict.Present);
        await EditAsync(Ann, job => job.Stock = 9);
        await EditAsync(Bob, job => job.Stock = 8, job => job.Hours += 2);

        var result = await SyncAsync();

        Assert.Equal((stock, 2m, 0), (result.Stock, result.Hours, Bob.Status.FailedCount));
    }

    [Fact]
    public async Task A_merged_put_keeps_the_changes_and_sums_of_both_sides()
    {
        await BeginAsync();
        Bob.OnConflict<Job>(conflict => conflict.Merged);
        await EditAsync(Ann, job => job.Hours += 2, job => job.Lines[0].Done = true);
        await Bob.PutAsync("job", new Job { Stock = 3, Hours = 1 }, Cancel);

        var result = await SyncAsync();

        Assert.Equal((3, 3m, "1x 2"), (result.Stock, result.Hours, result.Checklist()));
    }

    [Theory]
    [InlineData(8)]
    [InlineData(10)]
    public async Task A_resolved_edit_does_not_undo_a_later_one_that_was_applied(int last)
    {
        await BeginAsync();
        Bob.OnConflict<Job>(conflict => conflict.Merged);
        await EditAsync(Ann, job => job.Stock = 9);
        await EditAsync(Bob, job => job.Stock = 9, job => job.Stock = last);

        Assert.Equal((last, 0), ((await SyncAsync()).Stock, Bob.Status.FailedCount));
    }

    [Theory]
    [InlineData(EditMode.IfUnchanged)]
    [InlineData(EditMode.Merge)]
    public async Task Work_that_only_one_device_may_do_counts_once_with_a_handler_too(EditMode mode)
    {
        await BeginAsync();
        Bob.OnConflict<Job>(conflict => conflict.Merged);
        Action<Job> take = mode == EditMode.IfUnchanged ? job => job.Stock = 0 : job => job.Lines.RemoveAt(0);
        foreach (var laptop in new[] { Ann, Bob })
        {
            await laptop.Transaction()
                .Edit("job", take, mode)
                .UpdateOrCreate("totals", new Totals(0), change => change.Increment(totals => totals.Count))
                .CommitAsync(Cancel);
        }

        await SyncAsync();

        Assert.Equal((1, 1), (CountIn(Bob), Bob.Status.FailedCount));
    }

    [Fact]
    public async Task A_series_that_is_too_large_for_one_change_is_resolved_in_parts()
    {
        await BeginAsync();
        var told = 0;
        Bob.ChangeFailed += (_, _) => told++;
        Bob.OnConflict<Job>(AddUp);
        await EditAsync(Ann, job => job.Stock = 100);
        var order = new Order { Note = new string('x', 150_000) };
        for (var i = 0; i < 8; i++) await Bob.Transaction().Edit<Job>("job", job => job.Stock--).Create($"o{i}", order).CommitAsync(Cancel);

        var result = await SyncAsync();

        Assert.Equal((92, 8, 0, 0), (result.Stock, Bob.Keys("o").Count, Bob.Status.FailedCount, told));
    }

    [Fact]
    public async Task A_deleted_total_is_created_again_with_a_handler_too()
    {
        await BeginAsync(stored: """{"stock":5}""");
        Bob.OnConflict<Job>(conflict => conflict.Merged);
        await Ann.DeleteAsync("job", Cancel);
        await Bob.Transaction().EditOrCreate("job", new Job(), job => job.Stock = 3).RecreateIfDeleted("job").CommitAsync(Cancel);

        Assert.Equal((3, 0), ((await SyncAsync()).Stock, Bob.Status.FailedCount));
    }

    [Fact]
    public async Task First_edits_of_a_missing_document_start_from_its_initial_value()
    {
        await BeginAsync();
        Bob.OnConflict<Job>(AddUp);
        await Ann.EditOrCreateAsync("new", new Job(), job => job.Stock -= 1, cancel: Cancel);
        await Bob.EditOrCreateAsync("new", new Job(), job => job.Stock -= 2, cancel: Cancel);
        await Bob.EditOrCreateAsync("new-alone", new Job(), job => job.Stock -= 2, cancel: Cancel);

        await SyncAsync();

        Assert.Equal([7, 8], Bob.All<Job>("new").Select(job => job.Stock));
    }

    [Fact]
    public async Task The_rest_of_a_transaction_and_its_followers_take_effect_once_with_the_result()
    {
        await BeginAsync();
        Bob.OnConflict<Job>(AddUp);
        await EditAsync(Ann, job => job.Stock -= 1);
        await Bob.Transaction()
            .Edit<Job>("job", job => job.Stock -= 2)
            .Create("order", new Order())
            .UpdateOrCreate("totals", new Totals(0), change => change.Increment(totals => totals.Count))
            .CommitAsync(Cancel);
        await Bob.EditAsync<Order>("order", order => order.Paid = true, cancel: Cancel);

        var result = await SyncAsync();

        Assert.Equal((7, 1, 0), (result.Stock, CountIn(Bob), Bob.Status.FailedCount));
        Assert.True((await Bob.ReadAsync<Order>("order", Cancel))!.Paid);
    }

    [Fact]
    public async Task No_handler_overrules_a_guard_of_the_application_or_a_rule_of_the_endpoint()
    {
        await BeginAsync(OfflineStepSet.Basic);
        Bob.OnConflict<Job>(AddUp);
        await EditAsync(Ann, job => job.Stock = 0);
        await Bob.UpdateAsync<Job>("job", change => change.Increment(job => job.Stock, -1, atLeast: 0), Cancel);
        await EditAsync(Bob, job => job.Report = new("bob", "rude"));

        await SyncAsync();

        Assert.Equal(["guard-failed", "forbidden"], ErrorsOfBob);
        Assert.Empty(_stocks);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_conflict_without_a_result_is_told_once_and_waits_for_the_next_handler(bool throws)
    {
        await BeginAsync();
        var (calls, told) = (0, 0);
        Bob.ChangeFailed += (_, _) => told++;
        Bob.OnConflict<Job>(_ =>
        {
            calls++;
            return throws ? throw new IOException("No.") : null;
        });
        await EditAsync(Ann, job => job.Stock = 9);
        await EditAsync(Bob, job => job.Stock = 8);
        await SyncAsync();
        await SyncAsync();
        Assert.Equal((1, 1, 1), (calls, told, Bob.Status.FailedCount));

        Bob = await StartSyncedAsync("bob", new OfflineOptions());
        Bob.OnConflict<Job>(AddUp);

        await UntilAsync(() => Bob.Status is { FailedCount: 0, WaitingCount: 0 });
        Assert.Equal(7, (await SyncAsync()).Stock);
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(100, 1)]
    public async Task A_handler_runs_again_if_its_result_is_overtaken_but_not_for_ever(int times, int failures)
    {
        await BeginAsync();
        Bob.OnConflict<Job>(conflict =>
        {
            if (_stocks.Count < times) Overtake();
            return AddUp(conflict);
        });
        await EditAsync(Ann, job => job.Stock -= 1);
        await EditAsync(Bob, job => job.Stock -= 2);

        var result = await SyncAsync();

        Assert.Equal((failures == 0 ? 6 : 1, failures), (result.Stock, Bob.Status.FailedCount));
    }

    [Fact]
    public async Task An_element_that_is_gone_does_not_cost_the_rest_of_its_edit()
    {
        await BeginAsync();
        Bob.OnConflict<Job>(conflict => conflict.Merged);
        await EditAsync(Ann, job => job.Lines.RemoveAt(0));
        await EditAsync(Bob, job => job.Lines.ForEach(line => line.Done = true));

        Assert.Equal("2x", (await SyncAsync()).Checklist());
    }

    [Theory]
    [InlineData("other", "not-found")]
    [InlineData("job", "guard-failed")]
    public async Task Work_on_a_document_that_has_left_is_kept_and_does_not_count_by_itself_if_that_returns(string writable, string error)
    {
        await BeginAsync();
        Bob.OnConflict<Job>(AddUp);
        await EditAsync(Bob, job => job.Stock -= 2);
        await EditAsync(Ann, job => job.Stock -= 1);
        await Ann.SyncAsync(Cancel);
        Access = OfflineAccess.Write.Only(OfflineSelection.OfKey("other")).Writing(OfflineSelection.OfKey(writable));
        await Bob.SyncAsync(Cancel);
        var versions = await Assert.Single(Bob.FailedChanges()).ReadAsync<Job>("job", Cancel);
        Assert.True(versions is { Start.Stock: 10, Mine.Stock: 8, Present: null });

        Access = OfflineAccess.Write;
        Assert.Equal(9, (await SyncAsync()).Stock);
        Assert.Equal([error], ErrorsOfBob);
    }

    [Fact]
    public async Task A_failed_change_has_its_three_versions_whatever_becomes_of_the_changes_before_it()
    {
        await BeginAsync();
        await EditAsync(Ann, job => job.Lines[0].Note = "a");
        await EditAsync(Bob, job => job.Lines[1].Done = true, job => job.Lines[0].Note = "b", job => job.Lines[0].Note = "c");
        await SyncAsync();
        Bob = await StartAsync("bob");
        var failed = Bob.FailedChanges();

        Assert.Equal(("1 2x", "1b 2x", "1a 2x"), await ChecklistsOfAsync(failed[0]));
        await Bob.DismissAsync(failed[0], Cancel);

        Assert.Equal(("1b 2x", "1c 2x", "1a 2x"), await ChecklistsOfAsync(failed[1]));
        await Assert.ThrowsAsync<InvalidOperationException>(() => ChecklistsOfAsync(failed[0]));
        await Assert.ThrowsAsync<ArgumentException>(() => failed[1].ReadAsync<Job>("other", Cancel));
    }

    [Fact]
    public async Task A_series_of_edits_stores_its_start_once()
    {
        await BeginAsync(stored: $$"""{"large":"{{new string('x', 200_000)}}"}""");

        for (var i = 0; i < 20; i++) await EditAsync(Bob, job => job.Stock++);

        Assert.InRange(new FileInfo(PathOf("bob")).Length, 400_000, 600_000);
    }

    private static async Task<(string, string, string)> ChecklistsOfAsync(FailedChange failed)
    {
        var versions = await failed.ReadAsync<Job>("job", Cancel);
        return (versions.Start!.Checklist(), versions.Mine!.Checklist(), versions.Present!.Checklist());
    }

    private void Overtake() => Cluster.IncrementAsync<Job>("shop", "job", job => job.Stock, -1, cancel: Cancel).Wait(Cancel);

    private Job AddUp(Conflict<Job> conflict)
    {
        _stocks.Add((conflict.Start.Stock, conflict.Mine.Stock, conflict.Present.Stock));
        conflict.Merged.Stock = conflict.Present.Stock + conflict.Mine.Stock - conflict.Start.Stock;
        return conflict.Merged;
    }
}
