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
    private static readonly ClusterPlan Plan = new() { IsPatient = true, Extra = ["--partitions", "8"] };

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("gossip-restored-");

    private string Backups => Path.Combine(_folder.FullName, "backups");

    [Fact]
    public async Task After_a_restore_on_empty_disks_a_till_keeps_its_copy_and_repeats_nothing_on_its_own()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, Plan);
        await using var headquarters = await Headquarters.StartAsync(cluster, Cancel);
        using var http = headquarters.Uplink.ClientOf(Shop);
        await using var copy = await OpenAsync(http);
        var shop = copy.Bucket(Shop);
        await Tally.SellAsync(shop, "a", 1);
        await WaitEqualAsync("a=1/1 totals=1/1", shop, headquarters);

        // The backup has the sale b, but the till never learns that.
        headquarters.LosesReplies = true;
        await Tally.SellAsync(shop, "b", 10);
        await WaitStoredAsync("a=1/1 b=1/10 totals=2/11", headquarters);
        headquarters.Proxy.Cut();
        await BackUpAsync(cluster);
        foreach (var node in cluster) await node.KillAsync();
        await Tally.SellAsync(shop, "c", 100);
        headquarters.LosesReplies = false;
        headquarters.Proxy.Reconnect();
        foreach (var node in cluster) await node.RestartAsync(emptyDisk: true);
        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        await GossipAsync(cluster, "backup", "restore", Backups);

        await WaitResetAsync(ResetCause.MarkLost, shop);
        Assert.Equal("a=1/1 b=1/10 c=1/100 totals=3/111", Shown(shop));

        await shop.AcceptResetAsync(Cancel);
        await WaitEqualAsync("a=1/1 b=1/10 totals=2/11", shop, headquarters);
        var failed = shop.FailedChanges();
        Assert.Equal([("b", true), ("c", true)], failed.Select(change => (change.Keys[0], change.IsUncertain)));

        await shop.DismissAsync(failed[0], Cancel);
        await shop.RepeatAsync(failed[1], Cancel);
        await WaitEqualAsync("a=1/1 b=1/10 c=1/100 totals=3/111", shop, headquarters);
        Assert.Empty(shop.FailedChanges());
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

    private Task<OfflineCopy> OpenAsync(HttpClient http) => OfflineCopy.OpenAsync(
        Path.Combine(_folder.FullName, "till.db"), http, new OfflineOptions { RetryDelayMax = TimeSpan.FromSeconds(1) }, Cancel);
}
