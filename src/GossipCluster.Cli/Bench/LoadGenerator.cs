using System.Diagnostics;
using System.Globalization;
using System.Net.Http.Headers;
using System.Text.Json;
using GossipCluster.Commands.Security;
using static System.FormattableString;

namespace GossipCluster.Cli.Bench;

/// <summary>Sends requests over a fixed number of connections and counts the answers.</summary>
internal sealed class LoadGenerator(BenchSettings settings, Action<string> progress)
{
    private static readonly TimeSpan PauseAfterFailure = TimeSpan.FromMilliseconds(100);

    // The first request also opens its connection, which a short --timeout does not allow for.
    private static readonly TimeSpan ConnectTimeoutMin = TimeSpan.FromSeconds(10);

    private readonly Workload _workload = new(settings);
    private readonly HashSet<Uri> _failedNodes = [];
    private OperationStatistics _recent = new("recent");
    private long _measureStart;
    private long _end;

    public BenchSettings Settings => settings;

    /// <summary>In the order of the mix.</summary>
    public IReadOnlyList<OperationStatistics> Operations { get; } = [.. settings.Mix.Select(operation => new OperationStatistics(operation.Name))];

    public OperationStatistics Total { get; } = new("all");

    /// <summary>Requests that were due and never sent, because no connection was free.</summary>
    public long NotSent { get; private set; }

    /// <summary>Shorter than asked for if the run was interrupted.</summary>
    public TimeSpan Measured { get; private set; }

    /// <summary>CPU time within the measured time by process id, this process included.</summary>
    public IReadOnlyDictionary<int, TimeSpan> Cpu { get; private set; } = new Dictionary<int, TimeSpan>();

    /// <summary>CPU time of a process, user and system; null if there is no such process.</summary>
    public static TimeSpan? CpuOf(int pid)
    {
        try
        {
            using var process = Process.GetProcessById(pid);
            return process.TotalProcessorTime;
        }
        catch (Exception failed) when (failed is ArgumentException or InvalidOperationException)
        {
            return null;
        }
    }

    /// <summary>Runs until the time is over or <paramref name="interrupted"/>. What was counted until then is valid in both cases.</summary>
    /// <exception cref="CommandException">No node takes connections.</exception>
    public async Task RunAsync(CancellationToken interrupted)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(interrupted);
        var connections = await Task.WhenAll(Enumerable.Range(0, settings.Connections).Select(index => ConnectAsync(index, stop.Token)));

        var start = Stopwatch.GetTimestamp();
        _measureStart = start + Ticks(settings.Warmup);
        _end = _measureStart + Ticks(settings.Duration);
        // After the end, requests that were due in time may still be sent and answered.
        stop.CancelAfter(settings.Warmup + settings.Duration + settings.Timeout);
        using var pacer = new Pacer(start, _end, settings.Rate / settings.Batch, settings.Connections);
        var pacing = Task.Factory.StartNew(() => pacer.Run(stop.Token), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        var sending = connections
            .Select(connection => Task.Run(() => SendAsync(connection.Http, connection.Node, pacer, stop.Token, interrupted), CancellationToken.None))
            .ToArray();

        await ReportProgressAsync("warm-up", _measureStart, interrupted);
        var before = ReadCpu();
        await ReportProgressAsync("measure", _end, interrupted);
        var after = ReadCpu();
        Cpu = after.Where(entry => before.ContainsKey(entry.Key)).ToDictionary(entry => entry.Key, entry => entry.Value - before[entry.Key]);
        Measured = Stopwatch.GetElapsedTime(_measureStart, Math.Clamp(Stopwatch.GetTimestamp(), _measureStart, _end));

        await Task.WhenAll([pacing, .. sending]);
        NotSent = pacer.Backlog;
        await stop.CancelAsync();
    }

    /// <summary>Opens one connection to the first node that takes it, from the given one on.</summary>
    private async Task<(HttpClient Http, int Node)> ConnectAsync(int node, CancellationToken stop)
    {
        // A handler of its own for each connection: so there are never more connections than asked for.
        var http = new HttpClient(new SocketsHttpHandler
        {
            MaxConnectionsPerServer = 1,
            PooledConnectionIdleTimeout = Timeout.InfiniteTimeSpan,
            ActivityHeadersPropagator = null,
            AllowAutoRedirect = false,
            UseCookies = false,
            UseProxy = false,
        }) { Timeout = Timeout.InfiniteTimeSpan };
        if (AdminToken.FromEnvironment() is { } token) http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token);
        for (var tried = 0; tried < settings.Nodes.Count; tried++, node++)
        {
            try
            {
                using var deadline = CancellationTokenSource.CreateLinkedTokenSource(stop);
                deadline.CancelAfter(settings.Timeout > ConnectTimeoutMin ? settings.Timeout : ConnectTimeoutMin);
                using var response = await http.GetAsync(NodeAt(node), deadline.Token);
                return (http, node);
            }
            catch (Exception failed) when (IsFailure(failed) && !stop.IsCancellationRequested)
            {
                Report(NodeAt(node), failed);
            }
        }

        throw new CommandException("No node takes connections. Start a cluster with 'gossip dev', or name other nodes with --node.");
    }

    /// <summary>Sends one request after the other over one connection. After a failure it goes on with the next node.</summary>
    private async Task SendAsync(HttpClient http, int node, Pacer pacer, CancellationToken stop, CancellationToken interrupted)
    {
        using var _ = http;
        while (await pacer.NextAsync(stop) is { } due)
        {
            var operations = _workload.Draw();
            try
            {
                using var request = _workload.Request(NodeAt(node), operations);
                using var deadline = CancellationTokenSource.CreateLinkedTokenSource(stop);
                deadline.CancelAfter(settings.Timeout);
                using var response = await http.SendAsync(request, deadline.Token);
                Count(due, operations, await OutcomesAsync(response));
            }
            catch (Exception failed) when (IsFailure(failed))
            {
                // A request that the user interrupted is neither a success nor a failure.
                if (interrupted.IsCancellationRequested) return;
                Count(due, operations, [failed is OperationCanceledException ? "timeout" : "connection"]);
                Report(NodeAt(node++), failed);
                await Task.Delay(PauseAfterFailure, CancellationToken.None);
            }
        }
    }

    /// <summary>The status of each operation, or a single one that holds for all of them.</summary>
    private async Task<string[]> OutcomesAsync(HttpResponseMessage response)
    {
        if (settings.Batch == 1 || !response.IsSuccessStatusCode) return [((int)response.StatusCode).ToString(CultureInfo.InvariantCulture)];
        using var answer = await JsonDocument.ParseAsync(await response.Content.ReadAsStreamAsync());
        return [.. answer.RootElement.GetProperty("results").EnumerateArray().Select(result => result.GetProperty("status").GetRawText())];
    }

    private void Count(long due, int[] operations, string[] outcomes)
    {
        var latency = Stopwatch.GetElapsedTime(due);
        for (var index = 0; index < operations.Length; index++)
        {
            var outcome = outcomes[outcomes.Length == 1 ? 0 : index];
            var isSuccess = settings.Mix[operations[index]].IsSuccess(outcome);
            _recent.Count(outcome, isSuccess, latency);
            if (due < _measureStart) continue;
            Total.Count(outcome, isSuccess, latency);
            Operations[operations[index]].Count(outcome, isSuccess, latency);
        }
    }

    /// <summary>Names a node at its first failure. Later ones only count.</summary>
    private void Report(Uri node, Exception failed)
    {
        lock (_failedNodes)
        {
            var cause = failed is OperationCanceledException ? "The request timed out." : failed.GetBaseException().Message;
            if (_failedNodes.Add(node)) progress($"No answer from {node.GetLeftPart(UriPartial.Authority)}: {Printable.Line(cause)}");
        }
    }

    /// <summary>Writes a line per second until the given time or the interruption.</summary>
    private async Task ReportProgressAsync(string phase, long end, CancellationToken interrupted)
    {
        while (!interrupted.IsCancellationRequested && Stopwatch.GetTimestamp() is var now && now < end)
        {
            var left = Stopwatch.GetElapsedTime(now, end);
            await Task.Delay(left.TotalSeconds < 1 ? left : TimeSpan.FromSeconds(1), interrupted).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (left.TotalSeconds < 0.25) continue;
            var recent = Interlocked.Exchange(ref _recent, new OperationStatistics("recent"));
            var rate = recent.Succeeded / Stopwatch.GetElapsedTime(now).TotalSeconds;
            progress(Invariant($"{phase}  {rate,9:N0} ops/s  p50 {BenchReport.Latency(recent, 50),8}  p99 {BenchReport.Latency(recent, 99),8}  failed {recent.Failed:N0}"));
        }
    }

    private Dictionary<int, TimeSpan> ReadCpu() => settings.Pids.Append(Environment.ProcessId)
        .Select(pid => (Pid: pid, Cpu: CpuOf(pid)))
        .Where(entry => entry.Cpu is not null)
        .ToDictionary(entry => entry.Pid, entry => entry.Cpu!.Value);

    private Uri NodeAt(int index) => settings.Nodes[index % settings.Nodes.Count];

    private static bool IsFailure(Exception failed) => failed is HttpRequestException or OperationCanceledException or JsonException;

    private static long Ticks(TimeSpan span) => (long)(span.TotalSeconds * Stopwatch.Frequency);
}
