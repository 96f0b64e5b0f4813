using System.CommandLine;
using System.CommandLine.Parsing;
using System.Runtime.InteropServices;
using GossipCluster.Cli.Palettes;
using GossipCluster.Cli.Paths;
using GossipCluster.Cli.Processes;

namespace GossipCluster.Cli.Dev;

/// <summary>The command <c>gossip dev</c>: runs a whole cluster on this machine, for trying it out and for development.</summary>
internal static class DevCommand
{
    public static Command Create()
    {
        var nodes = new Option<int>("--nodes") { Description = $"Number of nodes, 1 to {DevSettings.NodeCountMax}.", DefaultValueFactory = _ => 3 };
        var regions = new Option<string?>("--regions")
        {
            Description =
                "Names of regions, such as eu,us. Each gets three nodes. If you give --nodes, that number is divided among the regions.",
        };
        var latency = DurationOptions.Create("--latency", "Round-trip time between regions, such as 80ms. [default: 0]");
        var port = new Option<int>("--port") { Description = "HTTP port of the first node. The other nodes use the next ports.", DefaultValueFactory = _ => 8091 };
        var remotePort = new Option<int>("--remote-port") { Description = "Port on which the first node accepts other nodes. The other nodes use the next ports.", DefaultValueFactory = _ => 4053 };
        var redisPort = new Option<int?>("--redis-port") { Description = "Port on which the first node serves Redis clients, such as 6379. The other nodes use the next ports. [default: off]" };
        var dashboardPort = new Option<int?>("--dashboard-port")
        {
            Description = "Port of the dashboard; 0 selects a free port. [default: --port minus 1, or a free port if that is in use]",
        };
        var data = new Option<string>("--data") { Description = "Directory for the data and logs of all nodes. It is kept when the command ends.", DefaultValueFactory = _ => DevSettings.DataFolderDefault };
        var fresh = new Option<bool>("--fresh") { Description = "Delete the existing data of these nodes first." };
        var timeout = DurationOptions.Create("--ready-timeout", "Time limit for the start of the cluster. [default: 2m]");
        var output = OutputFormats.Option("Output format. With json, one event on each line.");

        var command = new Command("dev", "Starts a cluster on this machine, one process for each node, and stops it on Ctrl-C. The data is kept for the next start.")
        {
            nodes, regions, latency, port, remotePort, redisPort, dashboardPort, data, fresh, timeout, output,
        };
        command.SetAction((parsed, _) => RunAsync(SettingsOf(parsed.CommandResult)));
        command.Add(CreateStart());
        return command;

        DevSettings SettingsOf(CommandResult result) => new(
            NodeCountOf(result),
            result.GetValue(port),
            result.GetValue(remotePort),
            FolderOf(result.GetValue(data)),
            result.GetValue(fresh),
            result.GetValue(timeout) ?? TimeSpan.FromMinutes(2),
            OutputFormats.Of(result.GetValue(output)),
            result.GetValue(redisPort))
        {
            DashboardPort = result.GetValue(dashboardPort),
            Regions = RegionsOf(result),
            Latency = result.GetValue(latency) ?? TimeSpan.Zero,
        };

        string[] RegionsOf(CommandResult result) => result.GetValue(regions)?.Split(',', StringSplitOptions.TrimEntries) ?? [];

        int NodeCountOf(CommandResult result) => result.GetResult(nodes) is { Implicit: false }
            ? result.GetValue(nodes)
            : Math.Min(DevSettings.NodeCountMax, result.GetValue(nodes) * Math.Max(1, RegionsOf(result).Length));
    }

    private static Command CreateStart()
    {
        var data = new Option<string>("--data") { Description = "Data directory of the running 'gossip dev'.", DefaultValueFactory = _ => DevSettings.DataFolderDefault };
        var command = new Command("start", "Restarts the stopped nodes of a running 'gossip dev' and waits until they are ready.") { data };
        command.SetAction(async (parsed, cancel) =>
        {
            Console.WriteLine(await StartRequests.SendAsync(FolderOf(parsed.GetValue(data)), cancel));
            return ExitCode.Done;
        });
        return command;
    }

    private static string FolderOf(string? path) => string.IsNullOrWhiteSpace(path) || path.Contains('\0', StringComparison.Ordinal)
        ? throw new CommandException("--data must name a directory.", ExitCode.Usage)
        : Path.GetFullPath(LocalPath.Of("--data", path, "Nodes need a local disk."));

    private static async Task<int> RunAsync(DevSettings settings)
    {
        Signal.ReceiveInterrupt();
        if (string.Join('\n', settings.Problems()) is { Length: > 0 } problems) throw new CommandException(problems, ExitCode.Usage);
        using var stop = new CancellationTokenSource();
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
        using var hangup = PosixSignalRegistration.Create(PosixSignal.SIGHUP, Stop);

        await using var cluster = DevCluster.Start(settings);
        _ = LauncherWatch.RunAsync(stop.Cancel, stop.Token);
        return await cluster.RunAsync(new DevOutput(settings.Output), stop.Token);

        void Stop(PosixSignalContext context)
        {
            context.Cancel = true;
            stop.Cancel();
        }
    }
}
