using System.Diagnostics;
using System.Security.Cryptography;
using System.Text.Json;
using GossipCluster.Client;
using GossipCluster.Json.Devices.Replies;
using GossipCluster.Offline;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules;
using GossipCluster.Offline.Storage;
using static System.FormattableString;

namespace GossipCluster.Benchmarks.Offline;

/// <summary>Measures queries among 20,000 documents on a device beside <c>All</c>, in a plain and in an encrypted file.</summary>
internal static class DeviceQueryBenchmark
{
    private const int JobCount = 20_000;
    private const int WaitingCount = 1_000;

    private static readonly TimeSpan RunTime = TimeSpan.FromSeconds(3);

    public static async Task RunAsync()
    {
        var folder = Directory.CreateTempSubdirectory("gossip-queries-");
        var endpoint = new Uri("http://127.0.0.1/unused");
        try
        {
            await MeasureAsync(Path.Combine(folder.FullName, "plain"), new() { Endpoint = endpoint, SyncsInBackground = false });
            await MeasureAsync(
                Path.Combine(folder.FullName, "encrypted"),
                new() { Endpoint = endpoint, SyncsInBackground = false, EncryptionKey = RandomNumberGenerator.GetBytes(32) });
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static async Task MeasureAsync(string path, OfflineOptions options)
    {
        Download(path);
        using var http = new HttpClient();
        await using var copy = await OfflineCopy.OpenAsync(path, http, options);
        var bucket = copy.Bucket("jobs");
        var jobs = bucket.Query<Job>();
        var bytesBefore = new FileInfo(path).Length;

        Console.WriteLine($"| {Path.GetFileName(path)} | first run, ms | median, ms | times as fast as All |");
        var (_, all) = await TimeAsync(_ => Task.FromResult(bucket.All<Job>().Count(job => job.Customer == 7)));
        Console.WriteLine(Invariant($"| All | | {all:0.00} | |"));
        await PrintAsync("the 20 jobs of a customer", OfCustomerAsync);
        await PrintAsync("the next 20 of 5,000 open jobs", _ => jobs.Where(job => job.IsOpen).OrderBy(job => job.Due).PageAsync(20));
        await PrintAsync("the next 20 open jobs of an assignee", run => OpenOf(run % 100).OrderBy(job => job.Due).PageAsync(20));
        await PrintAsync("the sum of an assignee's 50 open jobs", run => OpenOf(run % 100).SumAsync(job => job.Price));
        await PrintAsync("the count of 5,000 open jobs", _ => jobs.Where(job => job.IsOpen).CountAsync());
        Console.WriteLine(Invariant($"File: {bytesBefore / 1e6:0.0} MB, and {new FileInfo(path).Length / 1e6:0.0} MB with indexes."));

        var watch = Stopwatch.StartNew();
        foreach (var key in bucket.Keys().Take(WaitingCount)) await bucket.IncrementAsync<Job>(key, job => job.Price, 1);
        Console.WriteLine(Invariant($"A write takes {watch.Elapsed.TotalMilliseconds / WaitingCount:0.00} ms."));
        await PrintAsync("the 20 jobs of a customer, with 1,000 changed jobs", OfCustomerAsync);

        watch.Restart();
        await copy.BackupAsync($"{path}.backup");
        Console.WriteLine(Invariant($"A backup takes {watch.ElapsedMilliseconds} ms."));

        DocumentQuery<Job> OpenOf(int assignee) => jobs.Where(job => job.Assignee == assignee && job.IsOpen);

        Task OfCustomerAsync(int run)
        {
            var customer = run % 1_000;
            return jobs.Where(job => job.Customer == customer).ToListAsync();
        }

        async Task PrintAsync(string name, Func<int, Task> query)
        {
            var (first, median) = await TimeAsync(query);
            Console.WriteLine(Invariant($"| {name} | {first:0} | {median:0.00} | {all / median:0} |"));
        }
    }

    /// <summary>The first half of the runs warms up.</summary>
    private static async Task<(double First, double Median)> TimeAsync(Func<int, Task> query)
    {
        List<double> times = [];
        var watch = Stopwatch.StartNew();
        while (watch.Elapsed < RunTime || times.Count < 30)
        {
            var started = watch.Elapsed;
            await query(times.Count);
            times.Add((watch.Elapsed - started).TotalMilliseconds);
        }

        return (times[0], times.Skip(times.Count / 2).Order().ElementAt(times.Count / 4));
    }

    /// <summary>Writes the jobs into the file as a sync does, in no order.</summary>
    private static void Download(string path)
    {
        var random = new Random(1);
        var write = new BucketWrite(BucketState.New);
        for (var i = 0; i < JobCount; i++)
        {
            var key = $"job/{random.GetHexString(32)}";
            var due = DateTimeOffset.UnixEpoch.AddSeconds(random.Next());
            var job = new Job(i % 1_000, i % 100, IsOpen: i / 100 % 4 == 0, due, random.Next(50_000) / 100m, random.GetHexString(300));
            write.Documents[key] = new TaggedDocument(key, (ulong)i, JsonSerializer.Serialize(job, JsonSerializerOptions.Web));
        }

        using var file = new CopyFile(path, "laptop");
        new BucketFile(file, "jobs").Commit(write);
    }

    [KeyPrefix("job/")]
    private sealed record Job(int Customer, int Assignee, bool IsOpen, DateTimeOffset Due, decimal Price, string Notes);
}
