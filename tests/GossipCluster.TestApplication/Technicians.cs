using System.Security.Cryptography;
using GossipCluster.Client;
using GossipCluster.Offline;

namespace GossipCluster.TestApplication;

/// <summary>Ann and Bob work on laptops, while the office uses the cluster directly. Ann's file is encrypted.</summary>
/// <remarks><see cref="WorkAsync"/> leaves files with waiting and failed changes, which <see cref="ResumeAsync"/> opens.</remarks>
internal sealed class Technicians(GossipClusterClient store, Uri endpoint, string folder)
{
    private const string Bucket = SyncEndpoint.Bucket;

    private static readonly OfflineOptions Plain = new() { SyncsInBackground = false };
    private static readonly OfflineOptions Encrypted = new() { SyncsInBackground = false, EncryptionKey = SHA256.HashData("ann"u8) };

    private readonly DocumentType _office = new(store, SyncEndpoint.BucketType);

    public async Task WorkAsync()
    {
        await using var ann = await Laptop.OpenAsync(endpoint, folder, "ann", Encrypted);
        await using var bob = await Laptop.OpenAsync(endpoint, folder, "bob", Plain);

        await Check.PartAsync("selections", () => SelectionsAsync(ann.Work, bob.Work));
        await Check.PartAsync("merges", () => MergesAsync(ann.Work, bob.Work));
        await Check.PartAsync("conflicts", () => ConflictsAsync(ann.Work));
        await Check.PartAsync("refusals", () => RefusalsAsync(bob));
        await Check.PartAsync("background", BackgroundAsync);
        await Check.PartAsync("offline", () => GoOfflineAsync(ann, bob));
    }

    public async Task ResumeAsync()
    {
        await Check.ThrowsAsync<CryptographicException>(() => Laptop.OpenAsync(endpoint, folder, "ann", Plain));
        await using var ann = await Laptop.OpenAsync(endpoint, folder, "ann", Encrypted);
        await using var bob = await Laptop.OpenAsync(endpoint, folder, "bob", Plain);

        await Check.PartAsync("files", () => CheckFilesAsync(ann.Work, bob.Work));
        await Check.PartAsync("uploads", () => UploadAsync(ann.Work, bob.Work));
    }

    private async Task SelectionsAsync(OfflineBucket ann, OfflineBucket bob)
    {
        await _office.Transaction(Bucket)
            .Create("job/1", Job.Of("ann"))
            .Create("job/2", Job.Of("ann"))
            .Create("job/3", Job.Of("bob"))
            .Create("part/valve", new Part(1000))
            .CommitAsync();
        await SyncAsync(ann, bob);
        Check.Sequence(["job/1", "job/2", "part/valve"], ann.Keys());
        Check.Sequence(["job/3", "part/valve"], bob.Keys());

        await _office.EditAsync<Job>(Bucket, "job/2", job => job with { Assignee = "bob", Hours = 2 });
        await SyncAsync(ann, bob);
        Check.Sequence(["job/1"], ann.Keys("job/"));
        Check.Sequence([new("job/2", Job.Of("bob", 2))], await bob.Query<Job>().Where(job => job.Hours > 1).ToListAsync());
    }

    private async Task MergesAsync(OfflineBucket ann, OfflineBucket bob)
    {
        await ann.IncrementAsync<Part>("part/valve", part => part.Stock, -1);
        await bob.IncrementAsync<Part>("part/valve", part => part.Stock, -2);
        await ann.EditAsync<Job>("job/1", job => job with { Hours = job.Hours + 0.1m, Steps = [new(1, IsDone: true), new(3)] });
        await _office.UpdateAsync<Job>(Bucket, "job/1", change => change
            .Increment(job => job.Hours, 0.2m)
            .Append(job => job.Steps, new(4)));
        await BillAsync(bob, "A");

        await SyncAsync(ann, bob, ann);

        Check.Equal(new Part(997), await ann.ReadAsync<Part>("part/valve"));
        Check.Equal(new Job("ann", "", 0.3m, [new(1, IsDone: true), new(3), new(4)]), await ann.ReadAsync<Job>("job/1"));
        Check.Sequence([new Bill("A", 1)], ann.All<Bill>());
    }

    private async Task ConflictsAsync(OfflineBucket ann)
    {
        ann.OnConflict<Job>(KeepBothNotes);
        await ann.EditAsync<Job>("job/1", job => job with { Notes = "Leak." });
        await _office.EditAsync<Job>(Bucket, "job/1", job => job with { Notes = "Urgent." });

        await ann.SyncAsync();

        Check.Equal("Urgent. Leak.", (await _office.ReadAsync<Job>(Bucket, "job/1")).Value?.Notes);
        Check.Equal(0, ann.FailedChanges().Count);
    }

    private async Task RefusalsAsync(Laptop bob)
    {
        var prices = bob.Copy.Bucket("prices");
        await prices.PutAsync("part/valve", new Part(0));
        await bob.Work.DeleteAsync("part/valve");
        await bob.Work.EditAsync<Job>("job/3", job => job with { Notes = "Done." });
        await _office.DeleteAsync(Bucket, "job/3");

        await SyncAsync(prices, bob.Work);

        Check.Sequence(["read-only"], prices.FailedChanges().Select(change => change.Error));
        Check.Sequence(["forbidden", "not-found"], bob.Work.FailedChanges().Select(change => change.Error));
        Check.True(bob.Work.FailedChanges()[0].Message.Contains(SyncEndpoint.Refusal, StringComparison.Ordinal));
        Check.Equal(new Part(997), await bob.Work.ReadAsync<Part>("part/valve"));
    }

    private async Task BackgroundAsync()
    {
        await using var eve = await Laptop.OpenAsync(endpoint, folder, "eve", new OfflineOptions());
        await eve.Work.SyncAsync();
        var arrived = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        eve.Work.Changed += (_, changed) =>
        {
            if (changed.Keys.Contains("job/4", StringComparer.Ordinal)) arrived.TrySetResult();
        };

        await _office.PutAsync(Bucket, "job/4", Job.Of("eve"));

        await arrived.Task;
        Check.Sequence([Job.Of("eve")], eve.Work.All<Job>());
    }

    private async Task GoOfflineAsync(Laptop ann, Laptop bob)
    {
        await ann.Work.IncrementAsync<Part>("part/valve", part => part.Stock, -10);
        await ann.SyncWithoutReplyAsync();
        Check.Equal(new Part(987), (await _office.ReadAsync<Part>(Bucket, "part/valve")).Value);

        await BillAsync(ann.Work, "B");
        await ann.Work.EditAsync<Job>("job/1", job => job with { Notes = "Fixed.", Hours = job.Hours + 1 });
        await _office.EditAsync<Job>(Bucket, "job/1", job => job with { Notes = "Paid." });
        await bob.Work.IncrementAsync<Part>("part/valve", part => part.Stock, -100);
        await bob.Work.EditAsync<Job>("job/2", job => job with { Steps = [new(3), new(1, IsDone: true)] });

        await CheckFilesAsync(ann.Work, bob.Work);
    }

    private static async Task CheckFilesAsync(OfflineBucket ann, OfflineBucket bob)
    {
        Check.Sequence(["part/valve", "bill/B", "job/1"], ann.WaitingChanges().Select(change => change.Keys[0]));
        Check.Equal(new Part(987), await ann.ReadAsync<Part>("part/valve"));
        Check.Equal(new Job("ann", "Fixed.", 1.3m, [new(1, IsDone: true), new(3), new(4)]), await ann.ReadAsync<Job>("job/1"));

        Check.Sequence(["part/valve", "job/2"], bob.WaitingChanges().Select(change => change.Keys[0]));
        Check.Equal(new Part(897), await bob.ReadAsync<Part>("part/valve"));
        Check.Sequence(["forbidden", "not-found"], bob.FailedChanges().Select(change => change.Error));
        var versions = await bob.FailedChanges()[1].ReadAsync<Job>("job/3");
        Check.Equal(new(Job.Of("bob"), Job.Of("bob") with { Notes = "Done." }, present: null), versions);
    }

    private static async Task UploadAsync(OfflineBucket ann, OfflineBucket bob)
    {
        ann.OnConflict<Job>(KeepBothNotes);

        await SyncAsync(ann, bob, ann);

        Check.True(ann.Status is { IsOnline: true, WaitingCount: 0, FailedCount: 0, Reset: ResetCause.None });
        Check.True(bob.Status is { IsOnline: true, WaitingCount: 0, FailedCount: 2, Reset: ResetCause.None });
        Check.Equal(new Part(887), await ann.ReadAsync<Part>("part/valve"));
        Check.Equal("Paid. Fixed.", (await ann.ReadAsync<Job>("job/1"))?.Notes);
        Check.Sequence([new Bill("A", 1), new Bill("B", 2)], bob.All<Bill>());
    }

    private static Job KeepBothNotes(Conflict<Job> conflict) =>
        conflict.Merged with { Notes = $"{conflict.Present.Notes} {conflict.Mine.Notes}" };

    private static Task BillAsync(OfflineBucket work, string reference) => work.Transaction()
        .Create($"bill/{reference}", new Bill(reference))
        .AssignNumber<Bill>($"bill/{reference}", bill => bill.Number, counter: "bills")
        .CommitAsync();

    private static async Task SyncAsync(params OfflineBucket[] inTurn)
    {
        foreach (var bucket in inTurn) await bucket.SyncAsync();
    }
}
