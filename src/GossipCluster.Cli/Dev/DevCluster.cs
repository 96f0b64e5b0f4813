using System.Globalization;
using System.Threading.Channels;
using GossipCluster.Cli.Processes;
using GossipCluster.Commands.Nodes;

namespace GossipCluster.Cli.Dev;

/// <summary>The node processes of one <c>gossip dev</c>.</summary>
internal sealed class DevCluster : IAsyncDisposable
{
    private const int TailLines = 15;
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan StopPatience = TimeSpan.FromSeconds(15);

    private readonly DevSettings _settings;
    private readonly NodeBinary _binary;
    private readonly DataFolder _folder;
    private readonly IReadOnlyList<DevNode> _nodes;

    // Starts that the dashboard requests. Only the loop that watches the processes may replace them.
    private readonly Channel<(DevNode Node, TaskCompletionSource Done)> _starts = Channel.CreateBounded<(DevNode, TaskCompletionSource)>(1);

    private DevCluster(DevSettings settings, NodeBinary binary, DataFolder folder, IReadOnlyList<DevNode> nodes)
    {
        _settings = settings;
        _binary = binary;
        _folder = folder;
        _nodes = nodes;
    }

    public static DevCluster Start(DevSettings settings)
    {
        var binary = NodeBinary.Find();
        if (settings.LeftOut() is { Count: > 0 } leftOut)
        {
            throw new CommandException(
                $"{settings.DataFolder} also holds data of {string.Join(", ", leftOut)}. These nodes are members of its cluster and would be missing. "
                + "Start them too (--nodes), delete the data (--fresh), or choose another directory (--data).",
                ExitCode.Usage);
        }

        var folder = DataFolder.Open(settings);
        var nodes = new List<DevNode>();
        try
        {
            // The file of the last run may describe a split network.
            File.Delete(settings.DevFilePath);
            var environment = new Dictionary<string, string>(StringComparer.Ordinal) { [DevFile.Variable] = settings.DevFilePath };
            string[] forming = ["--seeds-to-form", settings.NodeCount.ToString(CultureInfo.InvariantCulture)];
            var plan = settings.NodeNames.Select((name, index) => new NodeSettings(
                name, settings.HttpPort + index, settings.RemotePort + index, Seeds(settings), folder.Of(name))
            {
                IsOnLocalhost = true,
                Environment = environment,
                RedisPort = settings.RedisPort + index,
                Extra = settings.RegionOf(index) is { } region ? [.. forming, $"--region={region}"] : forming,
            }).ToList();
            if (settings.DashboardPort is > 0 and var dashboardPort) RequireFree(dashboardPort, "--dashboard-port");
            foreach (var node in plan)
            {
                RequireFree(node.HttpPort, "--port");
                RequireFree(node.RemotePort, "--remote-port");
                if (node.RedisPort is { } redisPort) RequireFree(redisPort, "--redis-port");
            }

            nodes.AddRange(plan.Select((node, index) =>
                new DevNode(NodeProcess.Start(binary, node, folder.LogOf(node.Name))) { Region = settings.RegionOf(index) }));
            return new DevCluster(settings, binary, folder, nodes);
        }
        catch
        {
            folder.Dispose();
            throw;
        }
    }

    /// <summary>Runs until it is stopped, or until the cluster fails to start.</summary>
    public async Task<int> RunAsync(DevOutput output, CancellationToken stop)
    {
        try
        {
            using var requests = new StartRequests(_folder.Path);
            output.Event("starting", $"Starting {_nodes.Count} {(_nodes.Count == 1 ? "node" : "nodes")}. Data and logs: {_folder.Path}", _nodes);
            if (!await WaitCompleteAsync(output, stop))
            {
                output.Event("failed", WhatIsMissing(), _nodes);
                foreach (var node in _nodes.Where(node => !node.IsComplete))
                {
                    output.Text(string.Join('\n', node.Process.Tail(TailLines).Prepend($"The last lines of {node.Process.LogFile}:")));
                }

                throw new CommandException($"The cluster did not start. {WhereLogsAre()}");
            }

            await using var server = new DevServer(_nodes, _settings.DevFilePath, _settings.Latency, node => RequestStartAsync(node, stop));
            await server.StartAsync(_settings.DashboardPort ?? _settings.HttpPort - 1);
            output.Dashboard = server.Dashboard;
            foreach (var node in _nodes) _ = node.WriteAsync(stop);
            output.Event("ready", "All nodes are ready.", _nodes);
            if (_settings.RedisPort is { } redisPort)
                output.Text($"Redis clients can use these ports: {string.Join(", ", Enumerable.Range(redisPort, _settings.NodeCount))}");
            output.Text($$"""

                Open the dashboard to kill nodes and split the network:

                  {{server.Dashboard}}

                You can send any request to any node. Try:

                  curl -X POST {{_nodes[0].Url}}/types/counters/buckets/pages/datatypes/home -H 'Content-Type: application/json' -d '{"increment":1}'
                  curl -X POST {{_nodes[^1].Url}}/types/sets/buckets/carts/datatypes/alice -H 'Content-Type: application/json' -d '{"add":"milk"}'
                  curl {{_nodes[^1].Url}}/types/counters/buckets/pages/datatypes/home

                Ctrl-C stops the cluster and keeps its data.
                """);
            return await WatchAsync(requests, output, stop) == 0 ? ExitCode.Done : ExitCode.WithFailures;
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            return ExitCode.Done;
        }
        finally
        {
            output.Text("Stopping.");
            await Task.WhenAll(_nodes.Select(node => node.StopAsync(StopPatience)));
            output.Event("stopped", "All nodes have stopped.", _nodes);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var node in _nodes) await node.DisposeAsync();
        _folder.Dispose();
    }

    /// <summary>Waits until every node is ready and reaches all others. Returns false if a node stops or the time limit is over.</summary>
    private async Task<bool> WaitCompleteAsync(DevOutput output, CancellationToken stop)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(stop);
        deadline.CancelAfter(_settings.ReadyTimeout);
        while (true)
        {
            await Task.WhenAll(_nodes.Select(node => node.CheckAsync(_nodes.Count(other => MayReach(node, other)), stop)));
            if (_nodes.All(node => node.IsComplete)) return true;
            if (_nodes.Where(node => node.Process.HasExited).ToArray() is { Length: > 0 } ended)
            {
                foreach (var node in ended) await node.MarkEndedAsync();
                return false;
            }

            output.Progress(string.Join(" · ", _nodes.Select(node => $"{node.Name} {node.Status}")));
            try
            {
                await Task.Delay(PollInterval, deadline.Token);
            }
            catch (OperationCanceledException) when (!stop.IsCancellationRequested)
            {
                return false;
            }
        }
    }

    private static bool MayReach(DevNode node, DevNode other) => node == other
        || (!node.IsCutOff && !other.IsCutOff && (node.Region == other.Region || (!node.IsRegionCutOff && !other.IsRegionCutOff)));

    /// <summary>Reports nodes that stop, and starts them again on request, until the cluster is stopped.</summary>
    /// <returns>How many nodes stopped by themselves and were not started again.</returns>
    private async Task<int> WatchAsync(StartRequests requests, DevOutput output, CancellationToken stop)
    {
        var request = requests.NextAsync(stop);
        var start = _starts.Reader.ReadAsync(stop).AsTask();
        var dead = new HashSet<DevNode>();
        while (true)
        {
            var running = _nodes.Except(dead).ToDictionary(node => (Task)node.Process.Exited);
            var ended = await Task.WhenAny(running.Keys.Append(request).Append(start));

            // Ctrl-C also reaches the nodes, because they are in the same process group. They are stopping on request and did not fail.
            if (stop.IsCancellationRequested) return dead.Count(node => !node.WasKilled);
            if (ended == start)
            {
                var (wanted, done) = await start;
                if (!wanted.IsRunning) await wanted.RestartAsync(_binary);
                dead.Remove(wanted);
                done.SetResult();
                start = _starts.Reader.ReadAsync(stop).AsTask();
                continue;
            }

            if (ended == request)
            {
                var (exitCode, text) = await StartEndedAsync(dead, output, stop);
                await requests.AnswerAsync(exitCode, text);
                request = requests.NextAsync(stop);
                continue;
            }

            var node = running[ended];
            dead.Add(node);
            await node.MarkEndedAsync();
            if (node.WasKilled) continue;
            output.Event("died", $"{node.Name} {node.Status}. See its log: {node.Process.LogFile}", _nodes, node.Name);
            output.Text($"To start it again, run in another terminal: {StartRequests.CommandLineFor(_folder.Path)}");
        }
    }

    private async Task RequestStartAsync(DevNode node, CancellationToken stop)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await _starts.Writer.WriteAsync((node, done), stop);
        await done.Task.WaitAsync(stop);
    }

    /// <summary>Resumes paused nodes and starts those that have stopped. Reports their status when the cluster is complete or has failed to start.</summary>
    private async Task<(int ExitCode, string Text)> StartEndedAsync(HashSet<DevNode> dead, DevOutput output, CancellationToken stop)
    {
        foreach (var node in _nodes) node.SetPaused(false);

        // `dead` may be incomplete: a request can arrive before the end of a node is noticed.
        var ended = _nodes.Where(node => node.Process.HasExited).ToArray();
        if (ended.Length == 0) return (ExitCode.Done, "All nodes are running.");
        foreach (var node in ended)
        {
            await node.RestartAsync(_binary);
            dead.Remove(node);
        }

        output.Event("starting", $"Starting {string.Join(", ", ended.Select(node => node.Name))} again.", _nodes);
        if (!await WaitCompleteAsync(output, stop)) return (ExitCode.Failed, $"{WhatIsMissing()} {WhereLogsAre()}");
        output.Event("ready", "All nodes are ready.", _nodes);
        return (ExitCode.Done, string.Join('\n', ended.Select(node => $"{node.Name}: {node.Status}")));
    }

    private string WhatIsMissing() =>
        $"The cluster is not complete. {string.Join(' ', _nodes.Where(node => !node.IsComplete).Select(node => $"{node.Name}: {node.Status}."))}";

    private string WhereLogsAre() => $"The logs of the nodes are in {Path.Combine(_folder.Path, "logs")}";

    private static string[] Seeds(DevSettings settings) =>
        [.. Enumerable.Range(0, settings.NodeCount).Select(index => $"127.0.0.1:{(settings.RemotePort + index).ToString(CultureInfo.InvariantCulture)}")];

    private static void RequireFree(int port, string option)
    {
        if (Ports.IsFree(port)) return;
        throw new CommandException($"Port {port} on 127.0.0.1 is in use. Stop the program that uses it, or choose other ports with {option}.");
    }
}
