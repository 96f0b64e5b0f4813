using GossipCluster.Client;
using GossipCluster.Extensions;

namespace GossipCluster.Offline.Tests;

/// <summary>Each story ends the same without a rule, and with a rule that knows only basic steps.</summary>
[Slow]
public sealed class ObjectStoryTests : JobTest
{
    public static TheoryData<OfflineStepSet?> Rules => [(OfflineStepSet?)null, (OfflineStepSet?)OfflineStepSet.Basic];

    [Theory]
    [MemberData(nameof(Rules))]
    public async Task Two_prices_do_not_mix(OfflineStepSet? rule)
    {
        await BeginAsync(rule);
        await EditAsync(Ann, job => job.Price = new(16_000, "JPY"));
        await EditAsync(Bob, job => job.Price = new(120, "EUR"));

        Assert.Equal(new Money(16_000, "JPY"), (await SyncAsync()).Price);
        Assert.Equal(["guard-failed"], ErrorsOfBob);
    }

    [Theory]
    [MemberData(nameof(Rules))]
    public async Task Ticks_notes_and_the_order_of_a_checklist_all_stay(OfflineStepSet? rule)
    {
        await BeginAsync(rule);
        await EditAsync(Ann, job => job.Lines[0].Done = true, job => job.Lines.Reverse(), job => job.Lines.Add(new() { Id = 3 }));
        await EditAsync(Bob, job => job.Lines[1].Done = true, job => job.Lines[0].Note = "gas", job => job.Lines.Insert(1, new()));
        Bob = await StartAsync("bob");

        Assert.Equal("2x 1xgas 0 3", (await SyncAsync()).Checklist());
        Assert.Empty(ErrorsOfBob);
    }

    [Theory]
    [MemberData(nameof(Rules))]
    public async Task Conflicts_in_a_list_are_reported_and_spare_other_changes(OfflineStepSet? rule)
    {
        await BeginAsync(rule);
        await EditAsync(Ann, job => job.Lines[0].Note = "a", job => job.Lines.RemoveAt(1));
        await EditAsync(Bob, job => job.Lines[0].Note = "b", job => job.Lines.RemoveAt(1), job => job.Lines[0].Done = true);

        Assert.Equal("1xa", (await SyncAsync()).Checklist());
        Assert.Equal(["guard-failed", "guard-failed"], ErrorsOfBob);
    }

    [Theory]
    [MemberData(nameof(Rules))]
    public async Task Hours_add_up(OfflineStepSet? rule)
    {
        await BeginAsync(rule);
        await EditAsync(Ann, job => job.Hours += 1.5m);
        await EditAsync(Bob, job => job.Hours += 2, job => job.Hours += 0.25m);

        Assert.Equal(3.75m, (await SyncAsync()).Hours);
    }

    [Theory]
    [MemberData(nameof(Rules))]
    public async Task Edits_of_a_refused_report_spare_an_equal_one(OfflineStepSet? rule)
    {
        await BeginAsync(rule);
        await EditAsync(Ann, job => job.Report = new("crew", "draft"));
        await EditAsync(Bob, job => job.Report = new("crew", "draft"));
        Bob = await StartAsync("bob");
        await EditAsync(Bob, job => job.Report = job.Report! with { Text = "unsafe" }, job => job.Stock = 3, job => job.Report = null);

        var result = await SyncAsync();

        Assert.Equal((new Report("crew", "draft"), 3), (result.Report, result.Stock));
        Assert.Equal(["guard-failed", "follows-refused", "follows-refused"], ErrorsOfBob);
    }

    [Fact]
    public async Task A_repeated_edit_of_a_refused_report_spares_an_equal_one()
    {
        await BeginAsync(rule: null);
        await EditAsync(Ann, job => job.Report = new("crew", "draft"));
        await EditAsync(Bob, job => job.Report = new("crew", "draft"), job => job.Report = job.Report! with { Text = "unsafe" });
        await SyncAsync();

        await Assert.ThrowsAsync<GossipClusterException>(() => Bob.RepeatAsync(Bob.FailedChanges()[1], Cancel));
        await Bob.DismissAsync(Bob.FailedChanges()[0], Cancel);
        Bob = await StartAsync("bob");
        var refused = await Assert.ThrowsAsync<GossipClusterException>(() => Bob.RepeatAsync(Bob.FailedChanges()[0], Cancel));

        Assert.Matches("builds on a refused one", refused.Message);
        Assert.Equal(new Report("crew", "draft"), (await SyncAsync()).Report);
    }

    [Fact]
    public async Task An_edit_of_a_refused_report_can_be_repeated_after_that_report()
    {
        await BeginAsync(rule: null);
        await EditAsync(Bob, job => job.Report = new("bob", "draft"), job => job.Report = job.Report! with { Text = "unsafe" });
        await Bob.WithdrawAsync(Bob.WaitingChanges()[0], Cancel);
        await SyncAsync();
        Assert.Equal(["withdrawn", "follows-refused"], ErrorsOfBob);

        foreach (var failed in Bob.FailedChanges()) await Bob.RepeatAsync(failed, Cancel);

        Assert.Equal(new Report("bob", "unsafe"), (await SyncAsync()).Report);
    }

    [Theory]
    [InlineData(OfflineStepSet.Basic)]
    [InlineData(OfflineStepSet.Extended)]
    public async Task Edits_of_a_refused_line_spare_another_with_its_id(OfflineStepSet rule)
    {
        await BeginAsync(rule);
        await EditAsync(Ann, job => job.Lines.Add(new() { Id = 3 }));
        await EditAsync(Bob, job => job.Lines.Add(new() { Id = 3, Note = "rude" }), job => job.Lines[2].Done = true);
        await EditAsync(Bob, job => job.Lines[0].Done = true, job => job.Lines.Add(new() { Id = 4 }), job => job.Lines.RemoveAt(2));

        Assert.Equal("1x 2 3 4", (await SyncAsync()).Checklist());
        Assert.Equal(["forbidden", "follows-refused", "follows-refused"], ErrorsOfBob);
    }

    [Theory]
    [MemberData(nameof(Rules))]
    public async Task Defaults_that_others_or_earlier_edits_store_fail_no_guard(OfflineStepSet? rule)
    {
        await BeginAsync(rule, stored: "{}");
        await Cluster.EditAsync<Job>("shop", "job", job => job.Stock = 10, cancel: Cancel);
        await Bob.EditAsync<Job>("job", job => job.Hours++, EditMode.IfUnchanged, Cancel);
        await EditAsync(Bob, job => job.Price = new(5, "USD"), job => job.Lines[1].Done = true);
        await Bob.UpdateAsync<Job>("job", change => change.Expect(job => job.Stock, 10).Set(job => job.Stock, 4), Cancel);

        var result = await SyncAsync();

        Assert.Empty(ErrorsOfBob);
        Assert.Equal((1, new Money(5, "USD"), "1 2x", 4), (result.Hours, result.Price, result.Checklist(), result.Stock));
    }

    [Theory]
    [MemberData(nameof(Rules))]
    public async Task Edits_in_a_transaction_see_its_earlier_writes_and_fail_with_it(OfflineStepSet? rule)
    {
        await BeginAsync(rule);
        await EditAsync(Ann, job => job.Lines.RemoveAt(1));
        await TickAsync(id: 1);
        await TickAsync(id: 2);
        Assert.False(await Bob.Transaction().Delete("job").Edit<Job>("job", job => job.Stock--).TryCommitAsync(Cancel));

        var result = await SyncAsync();

        Assert.Equal(("1x", 1, 1), (result.Checklist(), result.Hours, CountIn(Bob)));
        Assert.Single(ErrorsOfBob);

        Task TickAsync(int id) => Bob.Transaction()
            .Update<Job>("job", change => change.Set(job => job.Lines.First(line => line.Id == id).Done, true))
            .Edit<Job>("job", job => job.Hours += job.Lines.Count(line => line.Done))
            .EditOrCreate("totals", new Totals(0), totals => new Totals(totals.Count + 1))
            .CommitAsync(Cancel);
    }

    [Theory]
    [MemberData(nameof(Rules))]
    public async Task An_edit_of_an_assigned_object_is_refused_with_the_assignment(OfflineStepSet? rule)
    {
        await BeginAsync(rule, stored: """{"report":{"author":"","text":""}}""");
        await EditAsync(Ann, job => job.Report = new("ann", ""));
        await EditAsync(Bob, job => job.Report = new("bob", ""), job => job.Report = job.Report! with { Text = "unsafe" });

        Assert.Equal(new Report("ann", ""), (await SyncAsync()).Report);
        Assert.Equal(["guard-failed", "follows-refused"], ErrorsOfBob);
    }

    [Theory]
    [MemberData(nameof(Rules))]
    public async Task Edits_of_a_new_line_spare_one_that_looks_like_it(OfflineStepSet? rule)
    {
        await BeginAsync(rule);
        await Ann.AppendAsync("job", (Job job) => job.Lines, new Line { Id = 3 }, Cancel);
        await Bob.AppendAsync("job", (Job job) => job.Lines, new Line { Id = 3 }, Cancel);
        await EditAsync(Ann, job => job.Lines[2].Done = true);
        await EditAsync(Bob, job => job.Lines[2].Note = "gas", job => job.Lines.RemoveAt(2));

        Assert.Equal("1 2 3x 3", (await SyncAsync()).Checklist());
        Assert.Equal(["guard-failed", "guard-failed"], ErrorsOfBob);
    }

    [Theory]
    [MemberData(nameof(Rules))]
    public async Task First_edits_of_a_new_document_merge(OfflineStepSet? rule)
    {
        await BeginAsync(rule);
        await Ann.EditOrCreateAsync("day", new Job(), job => job.Hours++, cancel: Cancel);
        await Bob.DeleteAsync("job", Cancel);
        foreach (var key in (string[])["day", "job"])
            await Bob.EditOrCreateAsync(key, new Job(), job => job.Price = job.Price with { Amount = 7 }, cancel: Cancel);
        Assert.Equal(["day", "job"], Bob.Keys());

        await SyncAsync();

        Assert.Equal([(1m, 7m), (0m, 7m)], Bob.All<Job>().Select(job => (job.Hours, job.Price.Amount)));
    }

    [Theory]
    [InlineData(OfflineStepSet.Basic, "{}", "1 2 3 4")]
    [InlineData(OfflineStepSet.Basic, """{"lines":null}""", "3 4")]
    [InlineData(OfflineStepSet.Extended, """{"lines":null}""", "3 4")]
    public async Task First_appends_and_increments_all_count(OfflineStepSet rule, string stored, string checklist)
    {
        await BeginAsync(rule, stored);
        foreach (var (laptop, id) in new[] { (Ann, 3), (Bob, 4) })
        {
            await laptop.AppendAsync("job", (Job job) => job.Lines, new Line { Id = id }, Cancel);
            await laptop.IncrementAsync<Job>("job", job => job.Stock, -1, Cancel);
        }

        var result = await SyncAsync();

        Assert.Equal((checklist, 8), (result.Checklist(), result.Stock));
        Assert.Empty(ErrorsOfBob);
    }

    [Fact]
    public async Task A_new_member_starts_at_what_its_class_reads()
    {
        await BeginAsync(stored: "{}");
        await Ann.IncrementAsync<Job>("job", job => job.Stock, -1, Cancel);
        await EditAsync(Bob, job => job.Hours = 0);

        Assert.Equal(9, (await SyncAsync()).Stock);
        Assert.Contains("\"hours\":0", await StoredAsync("job"), StringComparison.Ordinal);
    }
}
