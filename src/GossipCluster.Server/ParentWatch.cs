using System.Diagnostics;
using GossipCluster.Commands.Nodes;
using GossipCluster.Node.Settings;

namespace GossipCluster.Node;

/// <summary>Stops the node in order when the process that it follows has ended, or sets its <see cref="StopEvent"/>.</summary>
internal sealed partial class ParentWatch(NodeOptions options, IHostApplicationLifetime lifetime, ILogger<ParentWatch> log) : BackgroundService
{
    // Together with the second that a stop takes, the node is gone within two seconds.
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    /// <summary>Returns true if the process is running. A zombie process does not count as running.</summary>
    public static bool IsAlive(int processId)
    {
        try
        {
            using var process = Process.GetProcessById(processId);
            return !process.HasExited && !IsZombie(processId);
        }
        catch (Exception error) when (error is ArgumentException or InvalidOperationException)
        {
            return false;
        }
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Interval);
        using var stopEvent = OperatingSystem.IsWindows() ? StopEvent.Of(Environment.ProcessId) : null;
        do
        {
            if (stopEvent is not null && stopEvent.WaitOne(TimeSpan.Zero))
            {
                lifetime.StopApplication();
                return;
            }

            if (IsAlive(options.Parent)) continue;
            SayGone(log, options.Parent);
            lifetime.StopApplication();
            return;
        }
        while (await timer.WaitForNextTickAsync(stoppingToken));
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "Process {Parent} has ended, so this node stops")]
    private static partial void SayGone(ILogger log, int parent);

    private static bool IsZombie(int processId)
    {
        if (!OperatingSystem.IsLinux()) return false;
        try
        {
            // The format is "pid (name) state ...", and the name may contain any character.
            var stat = File.ReadAllText($"/proc/{processId}/stat");
            return stat[stat.LastIndexOf(')') + 2] is 'Z' or 'X';
        }
        catch (IOException)
        {
            return true;
        }
    }
}
