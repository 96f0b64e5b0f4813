using System.CommandLine;
using System.Globalization;
using GossipCluster.Benchmarks.BesideCouch;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;
using static System.FormattableString;

namespace GossipCluster.Benchmarks.Offline;

/// <summary>Measures devices that each select 200 documents of one large bucket.</summary>
internal static class SelectionBenchmark
{
    private const int Reassignments = 20;

    // A shard publishes its counts only at its periodic check.
    private static readonly TimeSpan MetricsDelay = TimeSpan.FromSeconds(3);
    private static readonly int[] WarmUpPercents = [25, 50, 75];
    private static readonly Argument<string> Programs = new("folder") { Description = "Has the published node." };
    private static readonly Option<int> Devices = new("--devices") { Description = "At least 2.", DefaultValueFactory = _ => 1_000 };
    private static readonly Option<int> Rate = new("--rate") { Description = "Uploads a second.", DefaultValueFactory = _ => 200 };
    private static readonly Option<int> Seconds = new("--seconds") { Description = "After the warm-up.", DefaultValueFactory = _ => 45 };

    private static readonly Option<string> Files = new("--files")
    {
        Description = "The folder for the files of the devices.",
        DefaultValueFactory = _ => Path.GetTempPath(),
    };

    public static Task<int> RunAsync(string[] args)
    {
        var command = new RootCommand("Devices that each have a part of one bucket.") { Programs, Devices, Files, Rate, Seconds };
        command.SetAction((parsed, _) => MeasureAsync(parsed));
        return command.Parse(args).InvokeAsync();
    }

    private static async Task MeasureAsync(ParseResult parsed)
    {
        var deviceCount = parsed.GetValue(Devices);
        await using var store = new GossipStore(Path.GetFullPath(parsed.GetValue(Programs)!));
        await store.FormAsync();
        using var application = await SyncApplication.StartAsync(store);
        using var client = new GossipClusterClient(store.UrlOf(0).AbsoluteUri);
        var documents = new DocumentType(client, SyncApplication.BucketType);
        await documents.AddIndexAsync(DocumentIndex.On<Job>(job => job.Assignee));
        await Parallel.ForAsync(0, deviceCount, async (device, _) => await JobFleet.LoadAsync(documents, JobFleet.Bucket, device));
        Console.WriteLine(Invariant($"{deviceCount:N0} devices, {deviceCount * JobFleet.JobsOfDevice:N0} documents\n"));

        await using var relay = ByteRelay.To("127.0.0.1", application.Port);
        await new SelectionCosts(documents, relay, parsed.GetValue(Files)!).RunAsync(deviceCount);

        await using var fleet = new JobFleet(parsed.GetValue(Files)!);
        await fleet.OpenAsync(deviceCount, application.Port);
        await CountWakesAsync(store, deviceCount, device => fleet.ReassignAsync(documents, device));

        var rate = parsed.GetValue(Rate);
        var seconds = parsed.GetValue(Seconds);
        Console.WriteLine(FleetBenchmark.Heading);
        foreach (var percent in WarmUpPercents)
            await FleetBenchmark.MeasureAsync(fleet, Math.Max(1, rate * percent / 100), Math.Max(1, seconds / 3), CpuTimes);
        await FleetBenchmark.MeasureAsync(fleet, rate, seconds, CpuTimes);

        TimeSpan[] CpuTimes() => [store.Cpu, application.Cpu, Environment.CpuUsage.TotalTime];
    }

    /// <summary>Counts on the nodes, because a request that is decided again without news sends no reply.</summary>
    private static async Task CountWakesAsync(GossipStore store, int deviceCount, Func<int, Task> reassign)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        await Eventually.EqualAsync(deviceCount, _ => SumAsync("gossipcluster_devices_waiting"), TimeSpan.FromMinutes(1));

        var before = await CountAsync();
        for (var count = 0; count < Reassignments; count++)
        {
            await reassign(2 * count % deviceCount);
            await Task.Delay(100);
        }

        var woken = await CountAsync() - before;
        Console.WriteLine(Invariant($"\n{Reassignments} reassignments made {woken} waiting requests decide again.\n"));

        async Task<int> CountAsync()
        {
            await Task.Delay(MetricsDelay);
            return await SumAsync("gossipcluster_replicas_woken_total");
        }

        async Task<int> SumAsync(string metric)
        {
            var nodes = Enumerable.Range(0, DocumentStore.NodeCount);
            var pages = await Task.WhenAll(nodes.Select(node => http.GetStringAsync(new Uri(store.UrlOf(node), "/metrics"))));
            var lines = pages.SelectMany(page => page.Split('\n')).Where(line => line.StartsWith(metric, StringComparison.Ordinal));
            return lines.Sum(line => int.Parse(line.Split(' ')[1], CultureInfo.InvariantCulture));
        }
    }
}
