using GossipCluster.Actors.Shards;
using GossipCluster.Commands.Doctor;
using GossipCluster.Node.Http.Admin;

namespace GossipCluster.Node.Http.Overview;

/// <summary>How much of its memory or disk a node uses.</summary>
/// <param name="UsedBytes">The bytes in use.</param>
/// <param name="LimitBytes">The bytes that it may use.</param>
/// <param name="IsShort">True if little is left, see <see cref="Headroom"/>.</param>
internal sealed record Usage(long UsedBytes, long LimitBytes, bool IsShort);

/// <summary>Measures the uptime, memory and disk of this node.</summary>
internal sealed class NodeUsage(ISelfSource self, TimeProvider clock)
{
    private static readonly TimeSpan DiskTimeout = TimeSpan.FromSeconds(1);

    private readonly long _startedAt = clock.GetTimestamp();
    private volatile Task<SelfFacts>? _reading;

    public long UptimeSeconds => (long)clock.GetElapsedTime(_startedAt).TotalSeconds;

    /// <summary>The heap without its garbage, which is what decides about evictions and refusals.</summary>
    public static Usage Memory()
    {
        // Until the first full collection, there is no estimate of the garbage.
        var (used, limit) = HeapUse.OfProcess.Measure() is (var free, > 0 and var total)
            ? (Math.Max(0, total - free), total)
            : (GC.GetTotalMemory(forceFullCollection: false), GC.GetGCMemoryInfo().TotalAvailableMemoryBytes);
        return new Usage(used, limit, HeapUse.OfProcess.Percent > Headroom.MemoryPercentMax);
    }

    /// <summary>The file system with the data; null if it is unknown. A disk that hangs blocks one thread, and not the report.</summary>
    public async Task<Usage?> DiskAsync(CancellationToken cancel)
    {
        var reading = _reading is { IsCompleted: false } running ? running : _reading = Task.Run(self.Read, CancellationToken.None);
        try
        {
            return (await reading.WaitAsync(DiskTimeout, clock, cancel)).Disk is var (free, total)
                ? new Usage(total - free, total, Headroom.IsDiskShort(free, total))
                : null;
        }
        catch (TimeoutException)
        {
            return null;
        }
    }
}
