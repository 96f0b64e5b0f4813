using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using GossipCluster.Client;
using GossipCluster.Extensions;
using GossipCluster.Offline.Tests.Rules.Recovery;

namespace GossipCluster.Offline.Tests.Laws;

/// <summary>Each step of a change is applied, is left out by the application's own code, or stays as a failed change.</summary>
public sealed class DeviceLawTests : JobTest
{
    private readonly List<OfflineFailure> _reported = [];

    public DeviceLawTests() => Link.InnerHandler = new ReplayedCluster(Link.InnerHandler!);

    protected override Func<OfflineFailure, CancellationToken, Task> OnFailedChange => (failure, _) =>
    {
        _reported.Add(failure);
        return Task.CompletedTask;
    };

    private ReplayedCluster Backups => (ReplayedCluster)Link.InnerHandler!;

    [Fact]
    public async Task A_step_without_a_place_stays_failed_while_the_rest_is_resolved_and_it_can_be_repeated()
    {
        await BeginAsync();
        Bob.OnConflict<Job>(conflict => conflict.Merged);
        var told = 0;
        Bob.ChangeFailed += (_, _) => told++;
        await EditAsync(Ann, job => job.Lines.RemoveAt(1));
        await EditAsync(Bob, job => (job.Hours, job.Lines[1].Note) = (2, "gas leak"));

        var merged = await SyncAsync();

        Assert.Equal(("1", 2m, 1), (merged.Checklist(), merged.Hours, told));
        Assert.Equal("/lines/*/note", Assert.Single(_reported.Single(report => !report.IsRepeated).Steps).Path);
        Bob = await StartSyncedAsync("bob");
        var rest = await Bob.FailedChanges().Single().ReadAsync<Job>("job", Cancel);
        Assert.Equal(("1 2gas leak", 0m), (rest.Mine!.Checklist(), rest.Mine.Hours));

        await EditAsync(Bob, job => job.Lines.Add(new() { Id = 2 }));
        await Bob.RepeatAsync(Bob.FailedChanges().Single(), Cancel);
        Assert.Equal(("1 2gas leak", 0), ((await SyncAsync()).Checklist(), Bob.Status.FailedCount));
    }

    [Fact]
    public async Task A_result_and_its_remainder_leave_the_device_if_the_office_resolves_the_whole_change_first()
    {
        await BeginAsync();
        await EditAsync(Ann, job => job.Lines.RemoveAt(1));
        await EditAsync(Bob, job => (job.Hours, job.Lines[1].Note) = (2, "gas leak"));
        await SyncAsync();
        Link.Proxy = request => request["changes"] is JsonArray { Count: > 0 } ? Link.Answer(503) : null;
        Bob.OnConflict<Job>(conflict => conflict.Merged);
        await FailingSyncAsync(Bob);
        Assert.Equal((1, 1), (Bob.Status.WaitingCount, Bob.Status.FailedCount));

        await _reported[0].Work!.ResolveAsync<Job>(OfflineAccess.Write, conflict => conflict.Mine, Cancel);
        Link.Proxy = null;
        Bob = await StartSyncedAsync("bob");

        var job = await SyncAsync();
        Assert.Equal(("1 2gas leak", 2m, 0), (job.Checklist(), job.Hours, Bob.Status.FailedCount));
    }

    [Fact]
    public async Task A_handler_that_returns_the_present_document_has_left_out_all_steps_itself()
    {
        await BeginAsync();
        Bob.OnConflict<Job>(conflict => conflict.Present);
        await EditAsync(Ann, job => job.Lines.RemoveAt(1));
        await EditAsync(Bob, job => job.Lines[1].Note = "gas leak");

        Assert.Equal(("1", 0), ((await SyncAsync()).Checklist(), Bob.Status.FailedCount));
    }

    [Fact]
    public async Task An_edit_follows_its_own_element_if_another_has_taken_its_id()
    {
        await BeginAsync();
        Bob.OnConflict<Job>(conflict => conflict.Merged);
        await EditAsync(Ann, job => job.Lines.Add(new() { Id = 3, Note = "roof" }));
        await EditAsync(Bob, job => job.Lines.Add(new() { Id = 3, Note = "cellar" }), job => job.Lines[2].Done = true);

        Assert.Equal("1 2 3roof 3xcellar", (await SyncAsync()).Checklist());
    }

    [Fact]
    public async Task A_handler_serves_subclasses_and_a_class_with_a_new_namespace_but_drops_no_member_that_it_lacks()
    {
        await Cluster.PutAsync<Visit>("shop", "repair", new Repair("boiler"), cancel: Cancel);
        await StoreAsync("old", """{"notes":"","room":""}""");
        var laptop = await StartSyncedAsync();
        laptop.OnConflict<Visit>(_ => null);
        laptop.OnConflict<Earlier.Visit>(_ => null);
        await laptop.EditAsync<Repair>("repair", one => one with { Notes = "mine", Machine = "pump" }, cancel: Cancel);
        await laptop.EditAsync<Earlier.Visit>("old", _ => new("mine", "attic"), cancel: Cancel);
        foreach (var key in laptop.Keys())
            await Cluster.EditAsync<Visit>("shop", key, one => one with { Notes = "theirs" }, cancel: Cancel);

        laptop = await StartAsync();
        laptop.OnConflict<Visit>(conflict => conflict.Merged with { Notes = $"{conflict.Present.Notes}, {conflict.Mine.Notes}" });
        await laptop.SyncAsync(Cancel);

        Assert.Equal([new Visit { Notes = "theirs, mine" }, new Repair("pump") { Notes = "theirs, mine" }], laptop.All<Visit>());
        Assert.Contains("attic", laptop.FailedChanges().Single().Operations, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null)]
    [InlineData(OfflineStepSet.Basic)]
    public async Task A_move_does_not_undo_an_edit_of_its_value(OfflineStepSet? rule)
    {
        await Cluster.PutAsync("shop", "k", new Packing([new() { Id = 1 }], []), cancel: Cancel);
        Backups.RefusesExtendedSteps = rule is not null;
        await BeginAsync(rule);
        Bob.OnConflict<Packing>(conflict => conflict.Merged);
        await Ann.EditAsync<Packing>("k", order => order.Open[0].Note = "five", cancel: Cancel);
        await Bob.EditAsync<Packing>("k", order => new([], [order.Open[0]]), cancel: Cancel);

        await SyncAsync();

        Assert.True(await Bob.ReadAsync<Packing>("k", Cancel) is { Open: [{ Note: "five" }], Packed: [] });
        Assert.Equal(["guard-failed"], ErrorsOfBob);
    }

    [Fact]
    public async Task A_move_to_another_document_does_not_either()
    {
        await BeginAsync();
        await EditAsync(Ann, job => job.Lines[0].Note = "five");
        await Bob.Transaction()
            .Edit<Job>("job", job => job.Lines.RemoveAt(0))
            .Create("packed", new Packing([], [new() { Id = 1 }]))
            .CommitAsync(Cancel);

        Assert.Equal("1five 2", (await SyncAsync()).Checklist());
        Assert.Equal(["job"], Bob.Keys());
    }

    [Theory]
    [InlineData("done", 0)]
    [InlineData("skipped", 1)]
    public async Task Equal_assignments_of_a_marked_member_agree(string state, int failedCount)
    {
        await Cluster.PutAsync("shop", "k", new Round([new Stop(1, "open")], Hours: 0), cancel: Cancel);
        await BeginAsync();
        await Ann.EditAsync<Round>("k", round => new([round.Stops[0] with { State = "done" }], round.Hours + 1), cancel: Cancel);
        await Bob.EditAsync<Round>("k", round => new([round.Stops[0] with { State = state }], round.Hours + 2), cancel: Cancel);

        await SyncAsync();

        var round = (await Bob.ReadAsync<Round>("k", Cancel))!;
        Assert.Equal(("done", 3 - (2 * failedCount), failedCount), (round.Stops[0].State, round.Hours, Bob.Status.FailedCount));
    }

    [Fact]
    public async Task After_a_restore_an_edit_waits_for_its_element()
    {
        var backup = await BeginWithBackupAsync();
        await EditAsync(Ann, job => job.Lines.Add(new() { Id = 3 }));
        await SyncAsync();
        await EditAsync(Bob, job => job.Lines[2].Done = true);
        await Backups.RestoreAsync(backup);

        await Bob.SyncAsync(Cancel);
        Assert.True(Bob.FailedChanges() is [{ IsParked: true }]);

        Assert.Equal(("1 2 3x", 0), ((await SyncAsync()).Checklist(), Bob.Status.FailedCount));
    }

    [Fact]
    public async Task The_repeat_of_a_parked_change_reaches_the_handler()
    {
        var backup = await BeginWithBackupAsync();
        await EditAsync(Bob, job => (job.Stock, job.Hours) = (7, 3));
        await Bob.SyncAsync(Cancel);
        await EditAsync(Ann, job => job.Stock = 9);
        await Backups.RestoreAsync(backup);
        await SyncAsync();
        Bob.OnConflict<Job>(conflict =>
        {
            conflict.Merged.Stock = conflict.Present.Stock + conflict.Mine.Stock - conflict.Start.Stock;
            return conflict.Merged;
        });

        await Bob.RepeatAsync(Bob.FailedChanges().Single(), Cancel);

        Assert.True(await SyncAsync() is { Stock: 6, Hours: 3 });
        Assert.Empty(ErrorsOfBob);
    }

    private async Task<JsonObject[]> BeginWithBackupAsync()
    {
        Ann = await StartAsync("ann");
        await Ann.CreateAsync("job", new Job(), Cancel);
        Bob = await StartAsync("bob");
        foreach (var laptop in new[] { Ann, Bob }) laptop.OnConflict<Job>(conflict => conflict.Merged);
        await SyncAsync();
        return Backups.Backup();
    }

    [JsonDerivedType(typeof(Repair), "repair")]
    private record Visit
    {
        public string Notes { get; init; } = string.Empty;
    }

    private sealed record Repair(string Machine) : Visit;

    private sealed record Packing(List<Line> Open, List<Line> Packed);

    private sealed record Stop(int Id, [AgreesIfEqual] string State);

    private sealed record Round(List<Stop> Stops, [Sum] int Hours);

    private static class Earlier
    {
        public sealed record Visit(string Notes, string Room);
    }
}
