namespace GossipCluster.Offline.Tests;

public sealed class OfflineCopyTests : DeviceTest
{
    [Fact]
    public async Task All_buckets_of_a_file_sync_apart_whatever_their_names()
    {
        string[] buckets = ["a/b c+", "a&bucket=shop#%41", "é😀'"];
        string[] keys = ["..", "007", "a", "a\0b", "é😀\"", "\ufeffx"];
        await StartAsync();
        foreach (var name in buckets)
        {
            foreach (var key in keys) await CopyOf().Bucket(name).PutAsync(key, new Order { Note = name + key }, Cancel);

            // A device can download this key, but not write it.
            await Cluster.Transaction(name).Put("a\0b", new Order { Note = name + "a\0b" }).CommitAsync(cancel: Cancel);
        }

        await StartAsync();
        await CopyOf().SyncAsync(Cancel);
        await StartAsync();

        foreach (var name in buckets)
        {
            Assert.Equal(keys.Select(key => name + key), CopyOf().Bucket(name).All<Order>().Select(order => order.Note));
            Assert.True((await Cluster.ReadAsync<Order>(name, "a", cancel: Cancel)).Exists);
            Assert.True(CopyOf().Bucket(name).FailedChanges() is [{ Error: "bad-key", Keys: ["a\0b"] }]);
        }

        Assert.All(["", "a/../b", "a\n"], name => Assert.Throws<ArgumentException>(() => CopyOf().Bucket(name)));
    }

    [Fact]
    public async Task A_bucket_is_removed_only_without_waiting_changes_and_can_return()
    {
        var shop = await StartAsync();
        await CountAsync(shop);
        await Assert.ThrowsAsync<InvalidOperationException>(() => CopyOf().RemoveBucketAsync("shop", cancel: Cancel));
        for (var run = 0; run < 34; run++)
        {
            shop = await StartAsync();
            await CountAsync(shop, 0);
        }

        await shop.SyncAsync(Cancel);

        await CopyOf().RemoveBucketAsync("shop", cancel: Cancel);

        await Assert.ThrowsAsync<ObjectDisposedException>(() => CountAsync(shop));
        await Assert.ThrowsAsync<ObjectDisposedException>(() => shop.SyncAsync(Cancel));
        shop = await StartAsync();
        Assert.Empty(shop.Keys());
        await CountAsync(shop);
        await shop.SyncAsync(Cancel);
        Assert.Equal(2, CountIn(shop));
    }

    [Fact]
    public async Task A_backup_that_runs_beside_its_original_counts_nothing_twice()
    {
        var shop = await StartSyncedAsync();
        await CountAsync(shop, 1);
        await CopyOf().BackupAsync(PathOf("backup"), Cancel);
        await Assert.ThrowsAsync<IOException>(() => CopyOf().BackupAsync(PathOf("backup"), Cancel));
        var backup = await StartAsync("backup");
        await CountAsync(shop, 10);
        await CountAsync(backup, 100);

        foreach (var one in (OfflineBucket[])[shop, backup, shop]) await one.SyncAsync(Cancel);

        Assert.Equal((111, 111), (CountIn(shop), CountIn(backup)));
    }

    [Fact]
    public async Task Wrong_options_are_refused_before_a_file_is_created()
    {
        OfflineOptions[] wrong =
        [
            new() { DeviceName = "" }, new() { DeviceName = "a\nb" }, new() { LongPoll = TimeSpan.Zero },
            new() { RequestTimeout = Timeout.InfiniteTimeSpan }, new() { Endpoint = new Uri("ftp://127.0.0.1/") },
        ];

        foreach (var options in wrong) await Assert.ThrowsAsync<ArgumentException>(() => StartAsync(options: options));

        Assert.Empty(Directory.GetFiles(Folder));
    }

    [Fact]
    public void The_package_uses_no_assembly_but_the_client() => Assert.Equal(
        ["GossipCluster.Client", "GossipCluster.Json"],
        typeof(OfflineCopy).Assembly.GetReferencedAssemblies().Select(used => used.Name!)
            .Where(name => !name.StartsWith("System", StringComparison.Ordinal)).Order());
}
