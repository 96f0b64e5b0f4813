using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Offline;
using GossipCluster.Till;

namespace GossipCluster.EndToEnd.Tests.Offline;

/// <summary>An operator restores a backup with <c>gossip</c>, while a till keeps syncing in the background.</summary>
public sealed class RestoredClusterSpec : ClusterTest
{
    private const string Shop = "north";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);
    private static readonly ClusterPlan Plan = new() { Extra = ["--partitions", "8"] };

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("gossip-restored-");

    private string Backups => Path.Combine(_folder.FullName, "backups");

    [Fact]
    public async Task After_a_restore_on_empty_disks_the_tills_send_what_the_backup_lacks_and_each_sale_counts_once()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, Plan);
        await using var headquarters = await Headquarters.StartAsync(cluster, Cancel);
        using var http = headquarters.Uplink.ClientOf(Shop);
        await using var copy = await OpenAsync(http);
        var shop = copy.Bucket(Shop);
        await Tally.SellAsync(shop, "a", 1);
        await WaitEqualAsync("a=1/1 totals=1/1", shop, headquarters);

        // The backup has the sale b, before the till learns of its outcome.
        headquarters.LosesReplies = true;
        await Tally.SellAsync(shop, "b", 10);
        await WaitStoredAsync("a=1/1 b=1/10 totals=2/11", headquarters);
        headquarters.Proxy.Cut();
        await BackUpAsync(cluster);
        headquarters.LosesReplies = false;
        headquarters.Proxy.Reconnect();

        // The backup lacks these writes, and the second till.
        await using var secondCopy = await OpenAsync(http, "younger.db");
        var younger = secondCopy.Bucket(Shop);
        await Tally.SellAsync(shop, "c", 100);
        await Tally.SellAsync(younger, "d", 1000);
        await new DocumentType(cluster.Client, Headquarters.BucketType).PutAsync(Shop, "office", new Tally(0, 0), cancel: Cancel);
        await WaitEqualAsync("a=1/1 b=1/10 c=1/100 d=1/1000 office=0/0 totals=4/1111", younger, headquarters);

        await cluster.StopAsync();
        await Tally.SellAsync(shop, "e", 10_000);
        foreach (var node in cluster) await node.RestartAsync(emptyDisk: true);
        await cluster.WaitRingCompleteAsync(Patience, Cancel);

        // The application is back before the operator has begun the restore.
        await Headquarters.DeclareAsync(cluster, Cancel);
        await WaitResetAsync(ResetCause.MarkLost, shop);
        await GossipAsync(cluster, "backup", "restore", Backups);

        foreach (var till in (OfflineBucket[])[shop, younger])
        {
            await WaitEqualAsync("a=1/1 b=1/10 c=1/100 d=1/1000 e=1/10000 totals=5/11111", till, headquarters);
            Assert.Empty(till.FailedChanges());
        }

        // No device has made this document, so none can send it again.
        Assert.Contains("office", younger.SavedDocuments().Select(saved => saved.Key), StringComparer.Ordinal);
    }

    [Fact]
    public async Task A_cluster_without_a_restore_gets_nothing_twice_and_the_till_saves_its_documents_when_it_accepts()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(1, Plan);
        await using var headquarters = await Headquarters.StartAsync(cluster, Cancel);
        using var http = headquarters.Uplink.ClientOf(Shop);
        await using var copy = await OpenAsync(http);
        var shop = copy.Bucket(Shop);
        await Tally.SellAsync(shop, "a", 1);
        await WaitEqualAsync("a=1/1 totals=1/1", shop, headquarters);

        await cluster[0].StopAsync();
        await shop.CreateAsync("b", new Tally(1, 10), Cancel);
        await cluster[0].RestartAsync(emptyDisk: true);
        await Headquarters.DeclareAsync(cluster, Cancel);

        await WaitResetAsync(ResetCause.MarkLost, shop);
        Assert.Equal("a=1/1 b=1/10 totals=1/1", Shown(shop));

        await shop.AcceptResetAsync(Cancel);
        await WaitEqualAsync(string.Empty, shop, headquarters);
        Assert.Equal(["a", "totals"], shop.SavedDocuments().Select(saved => saved.Key).Order(StringComparer.Ordinal));
        var failed = Assert.Single(shop.FailedChanges());
        Assert.True(failed.IsUncertain);

        await shop.RepeatAsync(failed, Cancel);
        await WaitEqualAsync("b=1/10", shop, headquarters);
    }

    [Fact]
    public async Task After_a_restore_of_its_bucket_a_till_still_shows_the_lost_sale_until_it_accepts()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, Plan);
        await using var headquarters = await Headquarters.StartAsync(cluster, Cancel);
        using var http = headquarters.Uplink.ClientOf(Shop);
        await using var copy = await OpenAsync(http);
        var shop = copy.Bucket(Shop);
        await Tally.SellAsync(shop, "a", 1);
        await WaitEqualAsync("a=1/1 totals=1/1", shop, headquarters);
        await BackUpAsync(cluster);
        await Tally.SellAsync(shop, "b", 10);
        await WaitEqualAsync("a=1/1 b=1/10 totals=2/11", shop, headquarters);

        await GossipAsync(cluster, "backup", "restore-keys", Backups, Headquarters.BucketType, Shop, "--all", "--yes");

        await WaitResetAsync(ResetCause.BucketRestored, shop);
        await Tally.SellAsync(shop, "c", 100);
        await Assert.ThrowsAsync<GossipClusterException>(() => shop.SyncAsync(Cancel));
        await WaitStoredAsync("a=1/1 totals=1/1", headquarters);
        Assert.Equal("a=1/1 b=1/10 c=1/100 totals=3/111", Shown(shop));

        await shop.AcceptResetAsync(Cancel);
        await WaitEqualAsync("a=1/1 c=1/100 totals=2/101", shop, headquarters);
        Assert.Contains("b", shop.SavedDocuments().Select(saved => saved.Key), StringComparer.Ordinal);
        Assert.Empty(shop.FailedChanges());
    }

    protected override ValueTask CleanUpAsync()
    {
        _folder.Delete(recursive: true);
        return ValueTask.CompletedTask;
    }

    private static string Shown(OfflineBucket shop) => Tally.Describe(shop.Entries<Tally>());

    private static Task WaitResetAsync(ResetCause cause, OfflineBucket shop) =>
        Eventually.EqualAsync(cause, _ => Task.FromResult(shop.Status.Reset), Patience, Cancel);

    private static Task WaitStoredAsync(string expected, Headquarters headquarters) =>
        Eventually.EqualAsync(expected, async cancel => Tally.Describe(await headquarters.ReadAsync(Shop, cancel)), Patience, Cancel);

    private static async Task WaitEqualAsync(string expected, OfflineBucket shop, Headquarters headquarters)
    {
        await Eventually.EqualAsync((0, expected), _ => Task.FromResult((shop.Status.WaitingCount, Shown(shop))), Patience, Cancel);
        await WaitStoredAsync(expected, headquarters);
    }

    private static async Task GossipAsync(ProcessCluster cluster, params string[] arguments)
    {
        var result = await GossipCli.RunAsync(cluster[0], arguments, Patience, Cancel);
        Assert.True(result.ExitCode == 0, result.Output + result.Error);
    }

    private async Task BackUpAsync(ProcessCluster cluster)
    {
        await Healing.WaitConvergedAsync(cluster, Patience, Cancel);
        await GossipAsync(cluster, "backup", "create", Backups);
    }

    private Task<OfflineCopy> OpenAsync(HttpClient http, string file = "till.db") => OfflineCopy.OpenAsync(
        Path.Combine(_folder.FullName, file), http, new OfflineOptions { RetryDelayMax = TimeSpan.FromSeconds(1) }, Cancel);
}
