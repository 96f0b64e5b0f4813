using GossipCluster.Client;

namespace GossipCluster.TestApplication;

/// <summary>Uses queries that need no index, in a bucket type that keeps its values on disk.</summary>
internal sealed class ScanTour(GossipClusterClient store, string name)
{
    private const string Bucket = "scans";

    private readonly DocumentType _archive = new(store, $"{name}-archive");

    private DocumentQuery<Job> Jobs => _archive.Query<Job>(Bucket);

    public async Task RunAsync()
    {
        await store.CreateTypeAsync($"{name}-archive", "document");
        await store.SetStorageAsync($"{name}-archive", ValueStorage.Disk);
        var everywhere = new WriteOptions { W = Quorum.All };
        await _archive.PutAsync(Bucket, "job/1", Job.Of("ann", 1.5m) with { Notes = "The pump leaks." }, everywhere);
        await _archive.PutAsync(Bucket, "job/2", Job.Of("ann", 4) with { Notes = "A new pump." }, everywhere);
        await _archive.PutAsync(Bucket, "job/3", Job.Of("bob", 3), everywhere);

        await Check.PartAsync("scans", ScansAsync);
        await Check.PartAsync("deletes", DeletesAsync);
    }

    private async Task ScansAsync()
    {
        var longer = await Jobs.OrderBy(job => job.Hours).Skip(1).ToListAsync();
        Check.Sequence(["job/3", "job/2"], longer.Select(found => found.Key));
        Check.Equal(1, await Jobs.Where(job => SearchText.Of(job.Notes).Matches("leaks pump")).CountAsync());
        Check.Equal(2, await Jobs.Where(job => job.Notes.Length > 0).CountAsync());
        Check.Sequence([new("ann", 2), new("bob", 1)], await Jobs.CountByAsync(job => job.Assignee));
        Check.Sequence([new("ann", 5.5m), new("bob", 3)], await Jobs.SumByAsync(job => job.Assignee, job => job.Hours));
    }

    private async Task DeletesAsync()
    {
        Check.Equal(2, await Jobs.Where(job => job.Assignee == "ann").DeleteAsync());
        Check.Equal(null, (await _archive.ReadAsync<Job>(Bucket, "job/1")).Value);
        Check.Equal(1, await _archive.DeleteBucketAsync(Bucket));
        Check.Equal(0, await Jobs.CountAsync());
    }
}
