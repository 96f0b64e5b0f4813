using GossipCluster.Client;
using GossipCluster.Offline;
using static System.FormattableString;

namespace GossipCluster.Benchmarks.Offline;

/// <summary>All devices share one bucket. Each selects its own jobs, and hands them over to its neighbour.</summary>
internal sealed class JobFleet(string parentFolder) : Fleet(parentFolder)
{
    public const string Bucket = "jobs";
    public const int JobsOfDevice = 200;

    private readonly Dictionary<int, int> _handedOver = [];

    protected override int ReceiverCount => 1;

    /// <summary>Stores the jobs of one device.</summary>
    public static Task LoadAsync(DocumentType documents, string bucket, int device)
    {
        var random = new Random(device);
        var transaction = documents.Transaction(bucket);
        foreach (var job in Enumerable.Range(0, JobsOfDevice))
            transaction.Put(KeyOf(device, job), new Job(UserOf(device), random.GetHexString(16), random.GetHexString(120), Minutes: job));
        return transaction.CommitAsync();
    }

    /// <summary>The office gives a job to the neighbour of its device.</summary>
    public Task ReassignAsync(DocumentType documents, int device) =>
        documents.UpdateAsync<Job>(Bucket, NextKeyOf(device), change => HandOver(change, device));

    protected override string BucketOf(int device) => Bucket;

    protected override string NextKeyOf(int device)
    {
        var job = _handedOver.GetValueOrDefault(device);
        _handedOver[device] = job + 1;
        return job < JobsOfDevice ? KeyOf(device, job) : throw new InvalidOperationException("So many uploads need more devices.");
    }

    protected override Task ChangeAsync(OfflineBucket bucket, int device, string key) =>
        bucket.UpdateAsync<Job>(key, change => HandOver(change, device));

    /// <summary>The jobs of a device are spread over all keys.</summary>
    private static string KeyOf(int device, int job) => Invariant($"job/{job:d3}{device:d5}");

    private void HandOver(DocumentChange<Job> change, int device) => change.Set(job => job.Assignee, UserOf((device + 1) % Count));
}

[KeyPrefix("job/")]
internal sealed record Job(string Assignee, string Customer, string Note, int Minutes);
