using GossipCluster.Client;
using GossipCluster.Extensions;
using GossipCluster.Json.Devices.Replies;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules;
using GossipCluster.Offline.Storage;
using Microsoft.Extensions.Time.Testing;

namespace GossipCluster.Offline.Tests.Storage;

public sealed class RemovalTests : FileTest
{
    private static readonly Order Large = new() { Note = string.Concat(Enumerable.Repeat(Secret, 30_000)) };

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_deleted_document_or_a_removed_bucket_leaves_the_open_file_and_its_indexes(bool removesBucket)
    {
        await Cluster.PutAsync("shop", Secret, Large, cancel: Cancel);
        var shop = await StartSyncedAsync();
        Assert.Single(await shop.Query<Order>().OrderBy(order => order.Note).ToListAsync(Cancel));
        if (removesBucket)
        {
            await shop.PutAsync("uploaded", Large, Cancel);
            await shop.SyncAsync(Cancel);
            await shop.PutAsync("waiting", Large, Cancel);
        }

        Assert.True(FolderHas(Secret));

        await Cluster.DeleteAsync("shop", Secret, cancel: Cancel);
        await (removesBucket ? CopyOf().RemoveBucketAsync("shop", discardChanges: true, Cancel) : shop.SyncAsync(Cancel));

        AssertGone();
    }

    [Fact]
    public async Task A_document_that_leaves_the_selection_leaves_the_open_file_and_queries()
    {
        await Cluster.PutAsync("shop", "north/1", Large, cancel: Cancel);
        Access = OfflineAccess.Write.Only(OfflineSelection.OfKeyPrefix("north/"));
        var shop = await StartSyncedAsync();
        var withNotes = shop.Query<Order>().Where(order => order.Note != null);
        Assert.Equal(1, await withNotes.CountAsync(Cancel));

        Access = OfflineAccess.Write.Only(OfflineSelection.OfKeyPrefix("south/"));
        await shop.SyncAsync(Cancel);

        Assert.Equal(0, await withNotes.CountAsync(Cancel));
        AssertGone();
    }

    [Fact]
    public async Task A_dismissed_change_leaves_the_open_file()
    {
        Access = OfflineAccess.Read;
        var shop = await StartAsync();
        await shop.PutAsync("job", Large, Cancel);
        await shop.SyncAsync(Cancel);
        Assert.True(FolderHas(Secret));

        await shop.DismissAsync(shop.FailedChanges().Single(), Cancel);

        AssertGone();
    }

    [Fact]
    public async Task What_version_0_5_has_removed_leaves_when_the_file_opens()
    {
        WriteOldFile();

        Assert.Equal(111, CountIn(await StartAsync()));

        AssertGone();
    }

    [Theory]
    [InlineData("open")]
    [InlineData("day")]
    [InlineData("close")]
    public async Task The_fragments_of_moved_rows_leave_with_the_next_rewrite(string occasion)
    {
        var clock = new FakeTimeProvider();
        var options = new OfflineOptions { Clock = clock, SyncsInBackground = false };
        var (stored, deleted) = ManyDocuments();
        using (var killed = new CopyFile(PathOf(), "till"))
        {
            new BucketFile(killed, "other").Commit(stored);
            new BucketFile(killed, "other").Commit(deleted);
            if (occasion != "open") killed.Execute("UPDATE device SET has_deletions = 0");
        }

        if (occasion != "open") await DownloadDeletionAsync(options);
        Assert.True(FolderHas(Secret));

        if (occasion == "open") await StartAsync();
        if (occasion == "day") clock.Advance(TimeSpan.FromDays(1));
        if (occasion == "close") await CopyOf().DisposeAsync();

        Assert.False(FolderHas(Secret));
        await StartAsync();
        Assert.Equal(1_000, CopyOf().Bucket("other").Keys().Count);
    }

    [Theory]
    [InlineData("applied", 0)]
    [InlineData("dismissed", 1)]
    [InlineData("deleted", 1)]
    public async Task A_finished_change_makes_a_rewrite_due_only_if_its_data_is_gone(string fate, int isDue)
    {
        var clock = new FakeTimeProvider();
        var shop = await StartSyncedAsync(options: new() { Clock = clock, SyncsInBackground = false });
        await shop.Query<Totals>().OrderBy(totals => totals.Count).ToListAsync(Cancel);
        if (fate == "dismissed") Access = OfflineAccess.Read;
        await CountAsync(shop);
        await shop.PutAsync("job", new Order(), Cancel);
        if (fate == "deleted") await shop.DeleteAsync("job", Cancel);
        await shop.SyncAsync(Cancel);
        clock.Advance(TimeSpan.FromDays(8));

        await CountAsync(shop);
        await shop.SyncAsync(Cancel);
        foreach (var failed in shop.FailedChanges()) await shop.DismissAsync(failed, Cancel);

        await CopyOf().BackupAsync(PathOf("backup"), Cancel);
        using var backup = new CopyFile(PathOf("backup"), "till");
        Assert.Equal(isDue, backup.NumberOf("SELECT has_deletions FROM device"));
    }

    [Fact]
    public async Task A_bucket_with_saved_documents_is_removed_only_on_request()
    {
        await Cluster.PutAsync("shop", "job", Large, cancel: Cancel);
        var shop = await StartSyncedAsync();
        await ((GossipClusterClient)Node.Client).JsonAsync(HttpMethod.Post, "/types/shops/buckets/shop/restores", cancel: Cancel);
        await Cluster.DeleteAsync("shop", "job", cancel: Cancel);
        await FailingSyncAsync(shop);
        await shop.AcceptResetAsync(Cancel);
        await shop.SyncAsync(Cancel);

        await Assert.ThrowsAsync<InvalidOperationException>(() => CopyOf().RemoveBucketAsync("shop", cancel: Cancel));
        await CopyOf().RemoveBucketAsync("shop", discardChanges: true, Cancel);

        AssertGone();
    }

    [Fact]
    public async Task A_damaged_file_of_version_0_5_is_neither_upgraded_nor_rewritten()
    {
        WriteOldFile();
        using (var old = new SqliteDatabase(PathOf(), key: null)) old.Execute("UPDATE changes SET checksum = 0");
        var before = Contents();

        await Assert.ThrowsAsync<InvalidDataException>(() => StartAsync(options: Keyed("a")));

        Assert.Equal(before, Contents());
    }

    [Fact]
    public async Task A_rewrite_keeps_the_permissions_and_a_link_to_the_file()
    {
        WriteOldFile();
        Platform.SetMode(PathOf(), "600");
        Platform.LinkFolder(PathOf("link"), PathOf());

        await StartAsync("link");

        AssertGone();
        Assert.Equal("600", Platform.ModeOf(PathOf()));
        await Assert.ThrowsAsync<IOException>(() => StartAsync());
    }

    private static (BucketWrite Stored, BucketWrite Deleted) ManyDocuments()
    {
        var random = new Random(1);
        var stored = new BucketWrite(BucketState.New);
        var deleted = new BucketWrite(BucketState.New);
        for (var i = 0; i < 3_000; i++)
        {
            var stays = i % 3 == 0;
            var key = random.GetHexString(10) + (stays ? string.Empty : Secret);
            stored.Documents[key] = new TaggedDocument(key, 1, "{}".PadRight(random.Next(400)));
            if (!stays) deleted.Documents[key] = null;
        }

        return (stored, deleted);
    }

    private async Task DownloadDeletionAsync(OfflineOptions options)
    {
        await StoreAsync("job", "{}");
        var shop = await StartSyncedAsync(options: options);
        await Cluster.DeleteAsync("shop", "job", cancel: Cancel);
        await shop.SyncAsync(Cancel);
    }

    private void AssertGone()
    {
        Assert.False(FolderHas(Secret));
        Assert.InRange(FileBytes(), 1, 100_000);
    }
}
