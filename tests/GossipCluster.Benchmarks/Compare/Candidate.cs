using System.Diagnostics;
using System.Globalization;
using System.Net.Http.Headers;
using System.Text.Json;
using System.Text.RegularExpressions;
using GossipCluster.Commands.Security;
using GossipCluster.MultiNode.TestKit;
using static System.FormattableString;

namespace GossipCluster.Benchmarks.Compare;

/// <summary>A cluster of one version, and its clients. A request that fails ends the comparison.</summary>
internal sealed partial class Candidate : IAsyncDisposable
{
    private const int CompiledMethodsMax = 100;
    private const int WarmUpRoundsMax = 15;
    private const int FillBatch = 200;
    private static readonly TimeSpan RestTime = TimeSpan.FromSeconds(30);

    private readonly ProcessCluster _cluster;
    private readonly HttpClient[] _clients;
    private readonly string _folder;
    private readonly bool _sendsIds;
    private readonly int _keys;

    public Candidate(string version, bool servesRedis)
    {
        var words = version.Split(',');
        var environment = words.Skip(1).Select(word => word.Split('=', 2)).ToDictionary(pair => pair[0], pair => pair[^1], StringComparer.Ordinal);
        _sendsIds = environment.Remove("ids");
        _hasTicketsOnDisk = environment.Remove("disk");
        if (environment.Remove("secret")) environment["GOSSIPCLUSTER__CLUSTER_SECRET"] = ClusterSecret.Create();
        var nodes = environment.Remove("nodes", out var count) ? int.Parse(count, CultureInfo.InvariantCulture) : 3;
        _keys = environment.Remove("keys", out var keys) ? int.Parse(keys, CultureInfo.InvariantCulture) : 10_000;
        Name = string.Join(',', [Path.GetFileName(words[0]), .. words[1..]]);
        _folder = Path.GetFullPath(words[0]);
        var plan = new ClusterPlan { Environment = environment, Redis = servesRedis };
        _cluster = ProcessCluster.Start(nodes, plan, Path.Combine(_folder, "GossipCluster.Node.dll"));
        _clients = [.. _cluster.Select(node => new HttpClient(new SocketsHttpHandler { ActivityHeadersPropagator = null, UseCookies = false, UseProxy = false, AllowAutoRedirect = false })
        {
            BaseAddress = node.Url,
            DefaultRequestHeaders = { Authorization = node.Token is { } token ? new AuthenticationHeaderValue("Bearer", token) : null },
        })];
    }

    public string Name { get; }

    [GeneratedRegex(@"bytes_sent:(?<bytes>\d+)", RegexOptions.NonBacktracking)]
    private static partial Regex SocketLine { get; }

    /// <summary>Gives load to nodes that have just started, and reports when they reach 80 % of their final rate.</summary>
    public async Task<string> WatchWarmUpAsync(Workload workload, int seconds, CancellationToken cancel)
    {
        const int Step = 2;
        await _cluster.WaitRingCompleteAsync(TimeSpan.FromMinutes(3), cancel);
        if (workload.Command == "GET") await AddRedisKeysAsync();

        var watch = Stopwatch.StartNew();
        List<(double Rate, double Until)> steps = [];
        while (watch.Elapsed.TotalSeconds is var start && start < seconds)
        {
            var requests = (await RunAsync(workload, TimeSpan.FromSeconds(Step), cancel)).Sum(latencies => latencies.Count);
            steps.Add((requests * workload.OperationsInRequest / (watch.Elapsed.TotalSeconds - start), watch.Elapsed.TotalSeconds));
        }

        var final = steps.Skip(steps.Count * 3 / 4).Average(step => step.Rate);
        var rates = string.Join(' ', steps.Select(step => Invariant($"{step.Rate / final:0.00}")));
        var reached = steps.First(step => step.Rate >= 0.8 * final).Until;
        return Invariant($"{Name}: {workload.Name} reaches 80 % of {final:N0} operations/s after {reached:0} s. Every {Step} s: {rates}");
    }

    /// <summary>Runs each workload until the compiler has finished with its code.</summary>
    public async Task WarmUpAsync(IReadOnlyList<Workload> workloads, CancellationToken cancel)
    {
        await Console.Error.WriteLineAsync($"Warming up {Name}, processes {string.Join(',', _cluster.Select(node => node.ProcessId))}");
        await _cluster.WaitRingCompleteAsync(TimeSpan.FromMinutes(3), cancel);
        await AddKeysAsync(0, _keys, cancel);
        if (workloads.Any(one => one.Command is not null)) await AddRedisKeysAsync();
        if (workloads.Any(one => one.NeedsTickets)) await AddTicketsAsync(cancel);
        foreach (var workload in workloads.Where(one => one.Connections > 1))
        {
            for (int round = 0, quiet = 0; round < WarmUpRoundsMax && quiet < 2; round++)
            {
                var before = (await ReadMetricsAsync(cancel)).Compiled;
                await RunAsync(workload, TimeSpan.FromSeconds(0.7), cancel);

                // The compiler is much faster without the load.
                for (double cpu = 0, waits = 0; waits < 50 && CpuSeconds() is var now && now - cpu > 0.1; (cpu, waits) = (now, waits + 1)) await Task.Delay(200, cancel);
                quiet = (await ReadMetricsAsync(cancel)).Compiled - before < CompiledMethodsMax * _cluster.Count ? quiet + 1 : 0;
            }
        }
    }

    public async Task<Sample> MeasureAsync(Workload workload, TimeSpan time, CancellationToken cancel)
    {
        var before = await ReadMetricsAsync(cancel);
        var (cpu, watch) = (CpuSecondsOf(workload), Stopwatch.StartNew());
        var connections = await RunAsync(workload, time, cancel);
        watch.Stop();
        cpu = CpuSecondsOf(workload) - cpu;
        var after = await ReadMetricsAsync(cancel);
        double[] all = [.. connections.SelectMany(latencies => latencies).Order()];
        var operations = all.Length * workload.OperationsInRequest;
        return new Sample(
            cpu * 1e6 / operations, (after.Allocated - before.Allocated) / operations, operations / watch.Elapsed.TotalSeconds,
            all[all.Length / 2], all[all.Length * 99 / 100]);
    }

    /// <summary>Adds counters, and reports the CPU time and how much the working sets have grown.</summary>
    public async Task<string> FillAsync(int keys, CancellationToken cancel)
    {
        var before = Sum(process => process.WorkingSet64);
        var cpu = CpuSeconds();
        await AddKeysAsync(_keys, keys, cancel);
        var each = Invariant($"A new key took {(CpuSeconds() - cpu) * 1e6 / keys:0} µs of CPU time.");
        var after = Sum(process => process.WorkingSet64);
        return Invariant($"{Name}: a node grew from {before / _cluster.Count / 1e6:0} to {after / _cluster.Count / 1e6:0} MB: ")
            + Invariant($"{(after - before) / keys / Math.Min(3, _cluster.Count):0} bytes for a key and replica. {each}");
    }

    /// <summary>Runs one request on a large key. Meanwhile, reads small keys one after another. Returns the time of the request and of the slowest read, in milliseconds.</summary>
    public async Task<(double Took, double SlowestRead)> ProbeAsync(HttpRequestMessage large, CancellationToken cancel)
    {
        var (watch, slowest) = (Stopwatch.StartNew(), TimeSpan.Zero);
        var request = Task.Run(async () =>
        {
            await SendAsync(0, large, cancel);
            return watch.Elapsed;
        }, cancel);
        while (!request.IsCompleted)
        {
            var start = watch.Elapsed;
            await SendAsync(0, Workload.Named("read").Request(_keys), cancel);
            if (watch.Elapsed - start > slowest) slowest = watch.Elapsed - start;
            await Task.Delay(2, cancel);
        }

        return ((await request).TotalMilliseconds, slowest.TotalMilliseconds);
    }

    /// <summary>Reports what a node costs without clients. Needs <c>ss</c> of iproute2.</summary>
    public async Task<string> RestAsync(CancellationToken cancel)
    {
        // Repairs and snapshots of the load before have to end first.
        await Task.Delay(RestTime / 2, cancel);
        var (sent, cpu) = ((await ReadSocketsAsync(cancel)).Sum(), CpuSeconds());
        await Task.Delay(RestTime, cancel);
        var (sockets, share) = (await ReadSocketsAsync(cancel), _cluster.Count * RestTime.TotalSeconds);
        return Invariant($"{Name}: an idle node uses {100 * (CpuSeconds() - cpu) / share:0.0} % of a core, and sends {(sockets.Sum() - sent) / share:N0} bytes/s over {(double)sockets.Length / _cluster.Count:0.#} connections");
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var client in _clients) client.Dispose();
        await _cluster.DisposeAsync();
    }

    /// <summary>Returns the latencies of each connection.</summary>
    private Task<List<double>[]> RunAsync(Workload workload, TimeSpan time, CancellationToken cancel)
    {
        if (workload.Command is not null)
        {
            var load = new RedisLoad(_cluster[0].RedisPort, workload.OperationsInRequest, _keys, Wait: null)
            {
                Reads = workload.Command == "GET",
            };
            return load.RunAsync(workload.Connections, time);
        }

        var watch = Stopwatch.StartNew();
        return Task.WhenAll(Enumerable.Range(0, workload.Connections).Select(async connection =>
        {
            List<double> latencies = [];
            while (watch.Elapsed is var start && start < time)
            {
                if (workload.ClientCall is { } method) await CallAsync(method, connection, cancel);
                else await SendAsync(connection, workload.Request(_keys), cancel);
                latencies.Add((watch.Elapsed - start).TotalMilliseconds);
            }

            return latencies;
        }));
    }

    private Task AddRedisKeysAsync() => new RedisLoad(_cluster[0].RedisPort, 1, _keys, Wait: null).FillAsync();

    private Task AddKeysAsync(int first, int count, CancellationToken cancel) => Parallel.ForAsync(
        first / FillBatch, (first + count) / FillBatch, new ParallelOptions { MaxDegreeOfParallelism = 6, CancellationToken = cancel },
        async (batch, token) => await SendAsync(batch, Workload.Increments(Enumerable.Range(batch * FillBatch, FillBatch)), token));

    private async Task SendAsync(int connection, HttpRequestMessage request, CancellationToken cancel)
    {
        var isBatch = request.RequestUri!.OriginalString == "/batch";
        if (_sendsIds && !isBatch && request.Method == HttpMethod.Post) request.Headers.Add("Idempotency-Key", Guid.CreateVersion7().ToString());
        using var response = await _clients[connection % _clients.Length].SendAsync(request, cancel);
        if (!response.IsSuccessStatusCode) throw new InvalidOperationException($"{Name}: {await response.Content.ReadAsStringAsync(cancel)}");
        if (!isBatch) return;
        using var answer = JsonDocument.Parse(await response.Content.ReadAsByteArrayAsync(cancel));
        foreach (var result in answer.RootElement.GetProperty("results").EnumerateArray())
        {
            if (result.GetProperty("status").GetInt32() >= 300) throw new InvalidOperationException($"{Name}: {result}");
        }
    }

    private async Task<(double Allocated, double Compiled)> ReadMetricsAsync(CancellationToken cancel)
    {
        var lines = string.Concat(await Task.WhenAll(_clients.Select(client => client.GetStringAsync("/metrics", cancel)))).Split('\n');
        return (Total("dotnet_gc_heap_total_allocated"), Total("dotnet_jit_compiled_methods"));

        double Total(string name) => lines.Where(line => line.StartsWith(name, StringComparison.Ordinal)).Sum(line => double.Parse(line.Split(' ')[1], CultureInfo.InvariantCulture));
    }

    /// <summary>The bytes sent so far, for each end of a connection between nodes.</summary>
    private async Task<long[]> ReadSocketsAsync(CancellationToken cancel)
    {
        using var ss = Platform.Start(
            new ProcessStartInfo("ss", "--tcp --numeric --info --oneline") { RedirectStandardOutput = true, UseShellExecute = false });
        var lines = (await ss.StandardOutput.ReadToEndAsync(cancel)).Split('\n').Where(line => _cluster.Any(node => line.Contains(node.Remote[node.Remote.LastIndexOf(':')..] + " ", StringComparison.Ordinal)));
        return [.. lines.Select(line => SocketLine.Match(line)).Where(match => match.Success).Select(match => long.Parse(match.Groups["bytes"].Value, CultureInfo.InvariantCulture))];
    }

    private double CpuSeconds() => Sum(process => process.TotalProcessorTime.TotalSeconds);

    private double Sum(Func<Process, double> figure) => _cluster.Sum(node =>
    {
        using var process = Process.GetProcessById(node.ProcessId);
        return figure(process);
    });
}
