using System.Globalization;
using GossipCluster.Cli.Processes;
using GossipCluster.Client;

namespace GossipCluster.Cli.Dev;

/// <summary>One node of a dev cluster: its process and its last known status.</summary>
internal sealed class DevNode(NodeProcess process) : IAsyncDisposable
{
    private static readonly TimeSpan WriteInterval = TimeSpan.FromMilliseconds(100);

    private readonly Lock _gate = new();
    private readonly GossipClusterClient _client = new(new GossipClusterClientOptions
    {
        Nodes = [new Uri(process.Settings.Http)],
        RequestTimeout = TimeSpan.FromSeconds(2),
        SingleAddressAttempts = 1,
    });

    public NodeProcess Process { get; private set; } = process;

    public string Name => Process.Settings.Name;

    public string Url => Process.Settings.Http;

    /// <summary>A short status for the table.</summary>
    public string Status { get; private set; } = "starting";

    /// <summary>Whether the node is ready and reaches every member.</summary>
    public bool IsComplete { get; private set; }

    public bool IsRunning => !Process.Exited.IsCompleted;

    public bool IsPaused { get; private set; }

    /// <summary>Whether it is cut off from all other nodes.</summary>
    public bool IsCutOff { get; set; }

    /// <summary>Null in a cluster without regions.</summary>
    public string? Region { get; init; }

    /// <summary>Whether its region is cut off from the other regions.</summary>
    public bool IsRegionCutOff { get; set; }

    /// <summary>Whether it was killed in the dashboard. That does not affect the exit code.</summary>
    public bool WasKilled { get; private set; }

    /// <summary>Whether <see cref="WriteAsync"/> sends writes.</summary>
    public bool GetsWrites { get; set; }

    public void SetPaused(bool isPaused)
    {
        lock (_gate)
        {
            if (!IsRunning || isPaused == IsPaused) return;
            if (isPaused) Process.Pause();
            else Process.Continue();
            IsPaused = isPaused;
        }
    }

    public async Task KillAsync()
    {
        if (!IsRunning) return;
        (WasKilled, IsPaused) = (true, false);
        await Process.KillAsync();
    }

    /// <summary>Increments a counter again and again, so that faults have a visible effect.</summary>
    public async Task WriteAsync(CancellationToken stop)
    {
        using var timer = new PeriodicTimer(WriteInterval);
        while (await timer.WaitForNextTickAsync(stop))
        {
            // The dashboard shows failures.
            if (GetsWrites && IsRunning && !IsPaused) await ((Task)_client.Counters.IncrementAsync("demo", "visits", cancel: stop)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Starts the node again with the same data, ports and log.</summary>
    public async Task RestartAsync(NodeBinary binary)
    {
        await Process.DisposeAsync();
        Process = NodeProcess.Start(binary, Process.Settings, Process.LogFile);
        (Status, IsPaused, WasKilled) = ("starting", false, false);
    }

    /// <summary>Updates the status from the node's answers.</summary>
    public async Task CheckAsync(int memberCount, CancellationToken cancel)
    {
        IsComplete = false;
        if (Process.HasExited)
        {
            await MarkEndedAsync();
            return;
        }

        var readiness = await _client.ReadinessAsync(cancel);
        if (!readiness.IsReady)
        {
            Status = "starting";
            return;
        }

        try
        {
            var reached = (await _client.MembersAsync(cancel)).Where(member => member.Reachable || member.Name == Name).Select(member => member.Name).Distinct(StringComparer.Ordinal).Count();
            IsComplete = reached >= memberCount;
            Status = IsComplete ? "ready" : string.Create(CultureInfo.InvariantCulture, $"reaches {reached} of {memberCount}");
        }
        catch (GossipClusterException notAnswered)
        {
            Status = notAnswered.Message;
        }
    }

    /// <summary>Waits for the end of the process and of its output, so that the log is complete.</summary>
    public async Task MarkEndedAsync()
    {
        IsComplete = false;
        var code = await Process.Exited;
        Status = WasKilled ? "was killed in the dashboard" : EndedWith(code);
    }

    public async Task StopAsync(TimeSpan patience)
    {
        if (Process.HasExited) return;
        SetPaused(false);
        Status = await Process.StopAsync(patience) ? "stopped" : "killed because it did not stop in time";
    }

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await Process.DisposeAsync();
    }

    private static string EndedWith(int code) => string.Create(
        CultureInfo.InvariantCulture, $"stopped by itself, {(code > 128 ? $"signal {code - 128}" : $"exit code {code}")}");
}
