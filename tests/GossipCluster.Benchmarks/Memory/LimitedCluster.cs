using System.Diagnostics;
using System.Globalization;
using GossipCluster.MultiNode.TestKit;
using static System.FormattableString;

namespace GossipCluster.Benchmarks.Memory;

/// <summary>Nodes with a hard limit of their heap. After each step, it prints the most memory that any of them has taken.</summary>
internal sealed class LimitedCluster : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(20);
    private static readonly HttpClient Http = new();

    private readonly ProcessCluster _cluster;
    private readonly KeyLoad _load;
    private readonly CancellationToken _cancel;

    public LimitedCluster(string folder, int nodes, long heapMiB, KeyLoad load, CancellationToken cancel)
    {
        var environment = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["DOTNET_GCHeapHardLimit"] = Invariant($"0x{heapMiB << 20:x}"),

            // A compaction begins twice this time after a start.
            ["GOSSIPCLUSTER__SHARDS__MESSAGE_LIFETIME_MAX"] = "5s",
        };
        var plan = new ClusterPlan { Environment = environment, Redis = true, IsPatient = true };
        _cluster = ProcessCluster.Start(nodes, plan, Path.GetFullPath(Path.Combine(folder, "GossipCluster.Node.dll")));
        _load = load;
        _cancel = cancel;
    }

    public static IReadOnlyList<string> StepNames { get; } = ["overwrite", "backup", "refill", "compaction", "outage", "leave"];

    /// <summary>The keys that were acknowledged.</summary>
    public long Keys { get; private set; }

    private IEnumerable<ClusterNode> Running => _cluster.Where(node => node.IsRunning);

    private ClusterNode Last => _cluster[^1];

    public async Task FillAsync(long keysMax)
    {
        await _cluster.WaitRingCompleteAsync(Patience, _cancel);
        await WaitUntilHealthyAsync();
        await ReportAsync("fill", async () =>
        {
            var replies = await _load.RunAsync(Ports(), keysMax, number => number);
            Keys = replies.GetValueOrDefault("OK");
            return Describe(replies);
        });
    }

    public Task RunAsync(string step) => ReportAsync(step, step switch
    {
        "overwrite" => OverwriteAsync,
        "backup" => BackUpAsync,
        "refill" => RefillAsync,
        "compaction" => CompactAsync,
        "outage" => SurviveOutageAsync,
        "leave" => () => GossipAsync(Last, "cluster", "leave", Last.Name, "--wait"),
        _ => throw new ArgumentException($"There is no step '{step}'.", nameof(step)),
    });

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    private static string Describe(Dictionary<string, long> replies) =>
        string.Join(", ", replies.Select(reply => Invariant($"{reply.Value:N0} {reply.Key}")));

    private static double PeakOf(ClusterNode node)
    {
        using var process = Process.GetProcessById(node.ProcessId);
        return process.PeakWorkingSet64;
    }

    /// <summary>Writes random keys again, half as many as there are. They go through any node, so counters get more shares.</summary>
    private async Task<string> OverwriteAsync() => Describe(await _load.RunAsync(Ports(), Keys / 2, _ => Random.Shared.NextInt64(Keys)));

    private async Task<string> BackUpAsync()
    {
        var folder = Directory.CreateTempSubdirectory();
        var result = await GossipAsync(_cluster[0], "backup", "create", folder.FullName);
        folder.Delete(recursive: true);
        return result;
    }

    private async Task<string> RefillAsync()
    {
        await Last.KillAsync();
        await Last.RestartAsync(emptyDisk: true);
        return await WaitUntilHealthyAsync();
    }

    /// <summary>After a start, a node renames the dots of its earlier id, in all copies of all keys that it has written.</summary>
    private async Task<string> CompactAsync()
    {
        await _cluster[0].KillAsync();
        var watch = Stopwatch.StartNew();
        await _cluster[0].RestartAsync();
        await _cluster[0].WaitReadyAsync(Patience, _cancel);
        var start = watch.Elapsed;
        await Task.Delay(TimeSpan.FromSeconds(15), _cancel);
        await WaitUntilAsync(IsIdleAsync);
        return Invariant($"the start took {start.TotalSeconds:0.0} s, {await WaitUntilHealthyAsync()}");
    }

    /// <summary>A compaction allocates every key again.</summary>
    private async Task<bool> IsIdleAsync()
    {
        const string Allocated = "dotnet_gc_heap_total_allocated";
        var before = await MetricAsync(_cluster[0], Allocated);
        await Task.Delay(TimeSpan.FromSeconds(4), _cancel);
        return await MetricAsync(_cluster[0], Allocated) - before < 10e6;
    }

    /// <summary>The other nodes log the writes that a dead node misses.</summary>
    private async Task<string> SurviveOutageAsync()
    {
        await Last.KillAsync();
        var replies = await OverwriteAsync();
        await Last.RestartAsync();
        return $"{replies}, {await WaitUntilHealthyAsync()}";
    }

    private async Task<string> WaitUntilHealthyAsync()
    {
        await Last.WaitReadyAsync(Patience, _cancel);
        await WaitUntilAsync(async () => await GossipAsync(_cluster[0], "cluster", "status") == "exit code 0");
        return "healthy";
    }

    private async Task WaitUntilAsync(Func<Task<bool>> isSo)
    {
        var watch = Stopwatch.StartNew();
        while (!await isSo())
        {
            if (watch.Elapsed > Patience) throw new TimeoutException(_cluster.Logs());
            await Task.Delay(TimeSpan.FromSeconds(2), _cancel);
        }
    }

    private async Task<string> GossipAsync(ClusterNode node, params string[] arguments) =>
        Invariant($"exit code {(await GossipCli.RunAsync(node, arguments, Patience, _cancel)).ExitCode}");

    private int[] Ports() => [.. Running.Select(node => node.RedisPort)];

    private async Task ReportAsync(string step, Func<Task<string>> run)
    {
        var watch = Stopwatch.StartNew();
        var result = await run();
        var held = await Task.WhenAll(Running.Select(node => MetricAsync(node, "gossipcluster_replicas_held_bytes")));
        var exhausted = _cluster.Count(node => node.LogTail(10_000).Any(line => line.Contains("OutOfMemory", StringComparison.Ordinal)));
        Console.WriteLine(
            Invariant($"{_load.Name}, {step}: {result}; {watch.Elapsed.TotalSeconds:0} s. Data and logs {held.Max() / 1e6:N0} MB, ")
            + Invariant($"peak of a process {Running.Max(PeakOf) / 1e6:N0} MB. ")
            + Invariant($"{Running.Count()} nodes run, {exhausted} ran out of memory."));
    }

    private async Task<double> MetricAsync(ClusterNode node, string name)
    {
        var lines = (await Http.GetStringAsync(new Uri(node.Url, "/metrics"), _cancel)).Split('\n');
        return lines.Where(line => line.StartsWith(name, StringComparison.Ordinal))
            .Sum(line => double.Parse(line.Split(' ')[1], CultureInfo.InvariantCulture));
    }
}
