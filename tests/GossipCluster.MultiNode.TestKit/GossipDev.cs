using System.Collections.ObjectModel;
using System.Diagnostics;
using System.Text.Json;
using GossipCluster.Cli.Processes;
using Xunit;

namespace GossipCluster.MultiNode.TestKit;

/// <summary>Runs <c>gossip dev</c> with three real nodes. Disposing it throws if a node has ended by itself or restarted a part.</summary>
public sealed class GossipDev : IAsyncDisposable
{
    private const int LogLinesShown = 20;

    private readonly ClusterTurn _turn = ClusterTurn.ForProcesses(3);
    private readonly PortRange _ports = PortRange.Take();
    private readonly PortRange _redisPorts = PortRange.Take();
    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("gossip-test-");
    private readonly Process _process;
    private readonly ClusterUsage _usage;

    /// <summary>Starts the command.</summary>
    /// <param name="more">More arguments, for at most three nodes.</param>
    public GossipDev(params string[] more)
        : this(ReadOnlyDictionary<string, string>.Empty, more)
    {
    }

    /// <summary>Starts the command.</summary>
    /// <param name="environment">Variables for the command. Its nodes inherit them.</param>
    /// <param name="more">More arguments, for at most three nodes.</param>
    public GossipDev(IReadOnlyDictionary<string, string> environment, params string[] more)
    {
        string[] arguments =
        [
            typeof(NodeBinary).Assembly.Location, "dev", "--output", "json", "--data", DataFolder,
            "--port", $"{HttpPort}", "--remote-port", $"{HttpPort + 3}", "--redis-port", $"{RedisPort}",
            "--dashboard-port", $"{DashboardPort}", "--ready-timeout", $"{ClusterTest.StartPatience.TotalSeconds}s",
            .. more,
        ];
        var start = new ProcessStartInfo("dotnet", arguments) { RedirectStandardOutput = true, UseShellExecute = false };
        start.Environment[NodeBinary.Variable] = ProcessCluster.BuiltAlong;
        foreach (var (name, value) in environment) start.Environment[name] = value;
        _usage = new ClusterUsage(_turn.Waited);
        _process = Platform.Start(start);
    }

    /// <summary>The HTTP port of the first node. The other nodes use the next ports.</summary>
    public int HttpPort => _ports.First;

    /// <summary>The same for Redis clients.</summary>
    public int RedisPort => _redisPorts.First;

    /// <summary>The port of the dashboard and of its buttons for faults.</summary>
    public int DashboardPort => HttpPort + 6;

    /// <summary>The folder that has a folder for each node.</summary>
    public string DataFolder => _data.FullName;

    private IEnumerable<FileInfo> Logs => _data.EnumerateFiles("n*.log", SearchOption.AllDirectories);

    /// <summary>Waits until the cluster is ready. Returns the address of the dashboard.</summary>
    public async Task<Uri> ReadyAsync(CancellationToken cancel)
    {
        List<string?> events = [];
        while (await _process.StandardOutput.ReadLineAsync(cancel) is { } line)
        {
            var report = JsonElement.Parse(line);
            if (report.TryGetProperty("dashboard", out var address)) return new Uri(address.GetString()!);
            events.Add(report.GetProperty("text").GetString());
        }

        // The logs are deleted with the cluster.
        foreach (var log in Logs) events.AddRange([$"--- {log.Name}", .. LogFile.Read(log.FullName).Split('\n').TakeLast(LogLinesShown)]);
        throw new InvalidOperationException($"gossip dev ended before its cluster was ready:\n{string.Join('\n', events)}");
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        Platform.End(_process);
        var events = await _process.StandardOutput.ReadToEndAsync();
        await _process.WaitForExitAsync();
        var logs = Logs.Select(log => LogFile.Read(log.FullName)).ToArray();
        _usage.Report(logs.Length, hostedStarts: 0, TimeSpan.Zero);
        _process.Dispose();
        _data.Delete(recursive: true);
        _ports.Dispose();
        _redisPorts.Dispose();
        _turn.Dispose();

        Assert.DoesNotContain("stopped by itself", events, StringComparison.Ordinal);
        Assert.All(logs, NodeFailures.AssertNoneIn);
    }
}
