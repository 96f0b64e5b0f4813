using System.Diagnostics;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Scale;

/// <summary>What some nodes use of a Linux machine on which nothing else runs.</summary>
/// <param name="Seconds">The time of the measurement.</param>
/// <param name="CpuSeconds">The CPU time of all these nodes.</param>
/// <param name="Bytes">All traffic on the loopback interface, with the headers of TCP and IP.</param>
internal sealed record MachineUse(double Seconds, double CpuSeconds, long Bytes)
{
    public static async Task<MachineUse> DuringAsync(IReadOnlyList<ClusterNode> nodes, Func<Task> action)
    {
        var cpuBefore = nodes.Sum(CpuSecondsOf);
        var bytesBefore = Platform.LoopbackBytes();
        var watch = Stopwatch.StartNew();
        await action();
        return new MachineUse(watch.Elapsed.TotalSeconds, nodes.Sum(CpuSecondsOf) - cpuBefore, Platform.LoopbackBytes() - bytesBefore);
    }

    public static int SocketsOf(ClusterNode node) => Platform.SocketsOf(node.ProcessId);

    private static double CpuSecondsOf(ClusterNode node)
    {
        using var process = Process.GetProcessById(node.ProcessId);
        return process.TotalProcessorTime.TotalSeconds;
    }
}
