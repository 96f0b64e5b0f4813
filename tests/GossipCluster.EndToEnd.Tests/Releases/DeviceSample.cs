using System.Security.Cryptography;
using GossipCluster.Client;
using GossipCluster.EndToEnd.Tests.Offline;
using GossipCluster.Extensions;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Offline;
using GossipCluster.Till;

namespace GossipCluster.EndToEnd.Tests.Releases;

/// <summary>The file of a till in a <see cref="Recording"/>. The nodes have its mark.</summary>
/// <remarks>
/// Sale a is confirmed. Sale b has run, but its reply was lost, so only the mark keeps it from counting twice. Sale c was never sent.
/// The creation of "taken" has failed.
/// </remarks>
internal sealed record DeviceSample(string FileName, string Shop)
{
    private const string AllSales = "a=1/1 b=1/10 c=1/100 taken=0/0 totals=3/111";

    public static DeviceSample Plain { get; } = new("device.txt", "north");

    /// <summary>Releases from 0.6 on have it.</summary>
    public static DeviceSample EncryptedSelection { get; } = new("encrypted-device.txt", "south")
    {
        EncryptionKey = SHA256.HashData("recorded till"u8),
        Selections = [.. "abct".Select(letter => OfflineSelection.OfKeyPrefix($"{letter}"))],
    };

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private ReadOnlyMemory<byte>? EncryptionKey { get; init; }

    private OfflineSelection[]? Selections { get; init; }

    public async Task SaveAsync(Recording recording, ProcessCluster cluster)
    {
        await using var headquarters = await Headquarters.StartAsync(cluster, Cancel);
        headquarters.Selections = Selections;
        using var http = headquarters.Uplink.ClientOf(Shop);
        await using (var copy = await OpenAsync(cluster, http))
        {
            var shop = copy.Bucket(Shop);
            await Tally.SellAsync(shop, "a", 1);
            await shop.CreateAsync("taken", new Tally(7, 7), Cancel);
            await new DocumentType(cluster.Client, Headquarters.BucketType).PutAsync(Shop, "taken", new Tally(0, 0), cancel: Cancel);
            await shop.SyncAsync(Cancel);

            headquarters.LosesReplies = true;
            await Tally.SellAsync(shop, "b", 10);
            await Assert.ThrowsAnyAsync<Exception>(() => shop.SyncAsync(Cancel));
            await Tally.SellAsync(shop, "c", 100);
            await AssertRecordedStateAsync(shop, headquarters);
        }

        recording.Save(FileName, [Convert.ToBase64String(await File.ReadAllBytesAsync(PathOf(cluster), Cancel))]);
    }

    /// <summary>Asserts that the file opens whole, and that each of its sales then counts once.</summary>
    public async Task AssertSyncsAsync(Recording recording, ProcessCluster cluster)
    {
        await File.WriteAllBytesAsync(PathOf(cluster), Convert.FromBase64String(recording.Lines(FileName).Single()), Cancel);
        await using var headquarters = await Headquarters.StartAsync(cluster, Cancel);
        headquarters.Selections = Selections;
        using var http = headquarters.Uplink.ClientOf(Shop);
        await using var copy = await OpenAsync(cluster, http);
        var shop = Assert.Single(copy.Buckets);
        await Retry.RunAsync(() => AssertRecordedStateAsync(shop, headquarters), Cancel);

        await Retry.RunAsync(() => shop.SyncAsync(Cancel), Cancel);

        Assert.Empty(shop.WaitingChanges());
        Assert.Single(shop.FailedChanges());
        Assert.Equal(AllSales, Tally.Describe(shop.Entries<Tally>()));
        Assert.Equal(AllSales, Tally.Describe(await headquarters.ReadAsync(Shop, Cancel)));
    }

    private async Task AssertRecordedStateAsync(OfflineBucket shop, Headquarters headquarters)
    {
        Assert.Equal(AllSales, Tally.Describe(shop.Entries<Tally>()));
        Assert.Equal(3, await shop.Query<Tally>().Where(tally => tally.Cents >= 10).CountAsync(Cancel));
        Assert.Equal(["b", "c"], shop.WaitingChanges().Select(change => change.Keys[0]));
        Assert.Equal([("taken", false)], shop.FailedChanges().Select(change => (change.Keys[0], change.IsUncertain)));
        Assert.Equal("a=1/1 b=1/10 taken=0/0 totals=2/11", Tally.Describe(await headquarters.ReadAsync(Shop, Cancel)));
    }

    private Task<OfflineCopy> OpenAsync(ProcessCluster cluster, HttpClient http)
    {
        var options = new OfflineOptions { SyncsInBackground = false, DeviceName = "till", EncryptionKey = EncryptionKey };
        return OfflineCopy.OpenAsync(PathOf(cluster), http, options, Cancel);
    }

    private string PathOf(ProcessCluster cluster) => $"{cluster[0].DataFolder}-{Shop}.db";
}
