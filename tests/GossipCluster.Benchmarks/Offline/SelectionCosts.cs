using System.Diagnostics;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Offline;
using static System.FormattableString;

namespace GossipCluster.Benchmarks.Offline;

/// <summary>Compares the syncs of a selection with those of a bucket that has only its documents. No node has hashed either.</summary>
internal sealed class SelectionCosts(DocumentType documents, ByteRelay relay, string parentFolder)
{
    private const int PairsMax = 100;

    /// <summary>Prints the medians. The first half of the devices warms up.</summary>
    public async Task RunAsync(int deviceCount)
    {
        var devices = Enumerable.Range(0, Math.Min(deviceCount, PairsMax)).ToList();
        foreach (var device in devices) await JobFleet.LoadAsync(documents, OwnBucketOf(device), device);

        List<Syncs> whole = [];
        List<Syncs> selected = [];
        var folder = Directory.CreateDirectory(Path.Combine(parentFolder, $"gossip-devices-{Guid.NewGuid():n}"));
        try
        {
            foreach (var device in devices)
            {
                whole.Add(await MeasureAsync(folder, device, OwnBucketOf(device)));
                selected.Add(await MeasureAsync(folder, device, JobFleet.Bucket));
            }
        }
        finally
        {
            folder.Delete(recursive: true);
        }

        Console.WriteLine("| sync | a bucket of its own | a selection |");
        Console.WriteLine($"| the very first | {whole[0].First} | {selected[0].First} |");
        Console.WriteLine($"| first | {MedianOf(whole, one => one.First)} | {MedianOf(selected, one => one.First)} |");
        Console.WriteLine($"| without changes | {MedianOf(whole, one => one.Idle)} | {MedianOf(selected, one => one.Idle)} |");
    }

    private static string OwnBucketOf(int device) => Invariant($"j{device:d3}");

    private static Cost MedianOf(List<Syncs> all, Func<Syncs, Cost> part)
    {
        var costs = all.Skip(all.Count / 2).Select(part).ToList();
        return new Cost(Middle(cost => cost.Bytes), Middle(cost => cost.Time));

        T Middle<T>(Func<Cost, T> measure) => costs.Select(measure).Order().ElementAt(costs.Count / 2);
    }

    private async Task<Syncs> MeasureAsync(DirectoryInfo folder, int device, string name)
    {
        using var http = SyncApplication.ClientOf(relay.Port, Fleet.UserOf(device));
        var file = Path.Combine(folder.FullName, Invariant($"{name}-{device}"));
        await using var copy = await OfflineCopy.OpenAsync(file, http, new OfflineOptions { SyncsInBackground = false });
        var bucket = copy.Bucket(name);
        var first = await SyncAsync(bucket);
        var idle = await SyncAsync(bucket);

        var jobs = bucket.All<Job>().ToList();
        var isRight = jobs.Count == JobFleet.JobsOfDevice && jobs.TrueForAll(job => job.Assignee == Fleet.UserOf(device));
        return isRight ? new Syncs(first, idle) : throw new InvalidOperationException("The device has other jobs than its own.");
    }

    private async Task<Cost> SyncAsync(OfflineBucket bucket)
    {
        var before = relay.ByteCount;
        var watch = Stopwatch.StartNew();
        await bucket.SyncAsync();
        return new Cost(relay.ByteCount - before, watch.Elapsed);
    }

    private sealed record Syncs(Cost First, Cost Idle);

    private sealed record Cost(long Bytes, TimeSpan Time)
    {
        public override string ToString() => Invariant($"{Bytes:N0} bytes, {Time.TotalMilliseconds:0.0} ms");
    }
}
