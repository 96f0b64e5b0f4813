using System.Diagnostics;
using GossipCluster.Cli.Processes;

namespace GossipCluster.MultiNode.TestKit;

/// <summary>A node that runs as a process of its own.</summary>
internal sealed class ProcessRun(NodeProcess process) : INodeRun
{
    public int Id => process.Id;

    public bool HasExited => Exited.IsCompleted || process.HasExited;

    public Task<int> Exited => process.Exited;

    /// <summary>The CPU time that the process had used when the test ended it.</summary>
    public TimeSpan CpuTime { get; private set; }

    public Task KillAsync()
    {
        NoteCpuTime();
        return process.KillAsync();
    }

    public Task<bool> StopAsync(TimeSpan patience)
    {
        Platform.RequireUnix("signals");
        NoteCpuTime();
        return process.StopAsync(patience);
    }

    public ValueTask DisposeAsync()
    {
        NoteCpuTime();
        return process.DisposeAsync();
    }

    private void NoteCpuTime()
    {
        if (Exited.IsCompleted) return;
        try
        {
            using var running = Process.GetProcessById(Id);
            CpuTime = running.TotalProcessorTime;
        }
        catch (Exception error) when (error is ArgumentException or InvalidOperationException or System.ComponentModel.Win32Exception)
        {
            // The process has just ended.
        }
    }
}
