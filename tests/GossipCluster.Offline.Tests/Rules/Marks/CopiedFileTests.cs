using GossipCluster.Extensions;
using GossipCluster.Json.Devices.Replies;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules;
using GossipCluster.Tests;

namespace GossipCluster.Offline.Tests.Rules.Marks;

/// <summary>A snapshot gets the same random numbers and times as its original.</summary>
public sealed class CopiedFileTests : DeviceTest
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch;

    [Theory]
    [InlineData(1, 1)]
    [InlineData(1, 3)]
    [InlineData(3, 1)]
    [InlineData(128, 200)]
    public async Task The_changes_of_a_snapshot_count_although_their_numbers_are_taken(int ofOriginal, int ofSnapshot)
    {
        var snapshot = await ForkAsync(ofOriginal, ofSnapshot);

        Assert.Equal(0, snapshot.FailedCount);
        Assert.Equal(1 + ofOriginal + (1_000 * ofSnapshot), CountIn(await StartSyncedAsync()));
    }

    [Fact]
    public async Task A_change_of_a_snapshot_that_the_mark_cannot_tell_is_uncertain_and_can_be_repeated()
    {
        var snapshot = await ForkAsync(ofOriginal: 200, ofSnapshot: 1);

        snapshot.Repeat(Assert.Single(snapshot.Failed, change => change.State == ChangeState.Uncertain).Id, Now);
        await SyncAsync(snapshot);

        Assert.Equal(1_201, CountIn(await StartSyncedAsync()));
    }

    [Fact]
    public async Task A_failed_change_counts_once_if_a_backup_of_the_file_repeats_it_too()
    {
        var shop = await StartAsync();
        await CountAsync(shop);
        Access = OfflineAccess.Read;
        await shop.SyncAsync(Cancel);
        Access = OfflineAccess.Write;
        await CopyOf().BackupAsync(PathOf("backup"), Cancel);

        foreach (var copy in (OfflineBucket[])[shop, await StartAsync("backup")])
        {
            await copy.RepeatAsync(copy.FailedChanges()[0], Cancel);
            await copy.SyncAsync(Cancel);
            Assert.Equal((1, 0), (CountIn(copy), copy.Status.FailedCount));
        }
    }

    [Slow]
    [Fact]
    public async Task A_backup_learns_its_outcomes_after_many_later_changes()
    {
        var shop = await StartSyncedAsync();
        await CountAsync(shop);
        await CopyOf().BackupAsync(PathOf("backup"), Cancel);
        for (var i = 0; i < 130; i++) await CountAsync(shop);
        await shop.SyncAsync(Cancel);

        var backup = await StartSyncedAsync("backup");

        Assert.Equal((131, 0), (CountIn(backup), backup.Status.FailedCount));
    }

    [Fact]
    public async Task Changes_of_version_0_5_count_once_in_version_2_although_they_have_no_ids()
    {
        var file = new MemoryBucketFile();
        var older = new BucketCopy(file, "till", () => 7, new DeviceRules { OffersVersion2 = false });
        await AddAsync(older, "1", times: 1);
        Link.LosesReplies = true;
        await Assert.ThrowsAsync<HttpRequestException>(() => AddAsync(older, "10", times: 1));
        Link.LosesReplies = false;
        older.Make([new Step("totals", StepKind.Edit, """{"increment":{"/count":100}}""")], Now);
        foreach (var one in older.Waiting) file.Load().Changes[one.Id] = new(one.Id, one.Run, one.Start, one.Number, Now, one.Steps, []);

        await AddAsync(new BucketCopy(file, "till", () => 8), "1000", times: 1);

        Assert.Equal(1_111, CountIn(await StartSyncedAsync()));
    }

    private async Task<BucketCopy> ForkAsync(int ofOriginal, int ofSnapshot)
    {
        var file = new MemoryBucketFile();
        var original = new BucketCopy(file, "till", () => 7);
        await AddAsync(original, "1", times: 1);
        var snapshot = original.SnapshotOn(file.Copy());
        await AddAsync(original, "1", ofOriginal);
        await AddAsync(snapshot, "1000", ofSnapshot);
        return snapshot;
    }

    private Task AddAsync(BucketCopy copy, string amount, int times)
    {
        var step = new Step("totals", StepKind.Edit, $$$"""{"default":{"":{}},"increment":{"/count":{{{amount}}}}}""");
        for (var i = 0; i < times; i++) copy.Make([step], Now);
        return SyncAsync(copy);
    }

    private async Task SyncAsync(BucketCopy copy)
    {
        for (var count = 0; !copy.IsSettled; count++)
        {
            Assert.InRange(count, 0, 5);
            var request = copy.NextRequest();
            using var body = new ByteArrayContent(RequestJson.Write(request)) { Headers = { ContentType = new("application/json") } };
            using var response = await Http.PostAsync("sync?bucket=shop", body, Cancel);
            copy.Receive(request, ReplyJson.Read(await response.Content.ReadAsByteArrayAsync(Cancel)), Now);
        }
    }
}
