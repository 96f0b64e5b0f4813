using System.Collections.Concurrent;
using GossipCluster.Extensions;
using GossipCluster.Json.Devices.Replies;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules;
using GossipCluster.Offline.Tests.Rules.Recovery;
using GossipCluster.Tests;

namespace GossipCluster.Offline.Tests.Rules;

public sealed class FailureReportsTests : DeviceTest
{
    private readonly ConcurrentQueue<OfflineFailure> _told = [];
    private volatile bool _rejectsPoison = true;

    protected override Func<OfflineFailure, CancellationToken, Task> OnFailedChange => (failure, _) =>
    {
        if (_rejectsPoison && failure.Operations?.Contains("poison", StringComparison.Ordinal) == true) throw new IOException("No.");

        _told.Enqueue(failure);
        return Task.CompletedTask;
    };

    [Fact]
    public async Task The_web_application_learns_of_a_change_that_was_dismissed_before_a_restart()
    {
        Link.Proxy = request => request.ContainsKey("failed") ? Link.Answer(502) : null;
        var shop = await FailAsync("lost work");
        await shop.DismissAsync(shop.FailedChanges()[0], Cancel);
        Assert.True(_told.IsEmpty && shop.Status is { IsOnline: true, LastError: null });

        Link.Proxy = null;
        await StartSyncedAsync();
        await StartSyncedAsync();

        Assert.Contains("lost work", Assert.Single(_told).Operations, StringComparison.Ordinal);
    }

    [Fact]
    public void Reports_outlast_an_instance_without_a_handler_and_include_earlier_failures()
    {
        var copy = new BucketCopy(new MemoryBucketFile(), "till", () => 1);
        copy.Make([Step.Create("order", [])], DateTimeOffset.UnixEpoch);
        var refused = new Outcomes(0, [new RunOutcome(1, 1, 1, 0, [new RefusedSpan(1, 1, new(Refusal.Withdrawn.Error))])]);

        foreach (var takesReports in new[] { false, true, false, true })
        {
            var reply = new SyncReply(1, 1, 0, refused, []) { Version = 2, TakesReports = takesReports };
            copy.Receive(copy.NextRequest(), reply, DateTimeOffset.UnixEpoch);
            Assert.Equal(takesReports ? 1 : null, copy.NextReports()?.Failed.Count);
        }
    }

    [Fact]
    public async Task A_report_for_which_the_handler_throws_holds_up_nothing_and_comes_again()
    {
        await FailAsync("poison");
        await FailAsync("harmless");
        Assert.Single(_told.DistinctBy(failure => failure.Id));

        await StartSyncedAsync(options: new() { LongPoll = TimeSpan.FromSeconds(1) });
        _rejectsPoison = false;

        await UntilAsync(() => _told.DistinctBy(failure => failure.Id).Count() == 2);
    }

    [Fact]
    public async Task A_change_that_is_too_large_for_a_proxy_is_reported_without_its_content()
    {
        Link.Proxy = request => request.ToJsonString().Length > 2_000 ? Link.Answer(413) : null;

        await FailAsync(new string('x', 3_000));

        Assert.Empty(Assert.Single(_told).Steps);
    }

    [Theory]
    [InlineData("theirs")]
    [InlineData("mine")]
    public async Task A_resolved_conflict_is_reported_as_repeated(string present)
    {
        await StoreAsync("order", """{"note":"old"}""");
        var shop = await StartSyncedAsync();
        shop.OnConflict<Order>(conflict => conflict.Merged);
        await shop.EditAsync<Order>("order", order => order.Note = "mine", cancel: Cancel);
        await StoreAsync("order", $$"""{"note":"{{present}}"}""");

        await shop.SyncAsync(Cancel);

        Assert.True(Assert.Single(_told) is { Error: "guard-failed", IsRepeated: true });
    }

    [Fact]
    public async Task A_change_that_waits_for_another_device_is_reported_as_parked()
    {
        var backups = new ReplayedCluster(Link.InnerHandler!);
        Link.InnerHandler = backups;
        var ann = await StartAsync("ann");
        await ann.CreateAsync("order", new Order(), Cancel);
        await ann.SyncAsync(Cancel);
        var bob = await StartSyncedAsync("bob");
        await bob.EditAsync<Order>("order", order => order.Paid = true, cancel: Cancel);
        await backups.RestoreAsync([]);

        await bob.SyncAsync(Cancel);

        Assert.True(Assert.Single(_told) is { IsParked: true, IsRepeated: false });
    }

    private async Task<OfflineBucket> FailAsync(string note)
    {
        Access = OfflineAccess.Read;
        var shop = await StartAsync();
        await shop.CreateAsync("order", new Order { Note = note }, Cancel);
        await shop.SyncAsync(Cancel);
        return shop;
    }
}
