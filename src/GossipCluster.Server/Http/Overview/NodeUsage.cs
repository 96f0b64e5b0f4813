using GossipCluster.Actors.Memory;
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
        var (free, total) = HeapUse.OfProcess.Measure();
        var last = GC.GetGCMemoryInfo();
        var hasMeasured = GC.GetGCMemoryInfo(GCKind.FullBlocking).HeapSizeBytes + GC.GetGCMemoryInfo(GCKind.Background).HeapSizeBytes > 0;
        var heap = last.HeapSizeBytes > 0 ? last.HeapSizeBytes - last.FragmentedBytes : GC.GetTotalMemory(forceFullCollection: false);
        var used = UsedBytes(total - free, hasMeasured, heap);
        return new Usage(used, total > 0 ? total : last.TotalAvailableMemoryBytes, HeapUse.OfProcess.Percent > Headroom.MemoryPercentMax);
    }

    /// <summary>Until the first full collection, the estimate has only the data of the shards, and not the rest of the process.</summary>
    /// <param name="estimate">What <see cref="HeapUse"/> reports.</param>
    /// <param name="hasMeasured">Whether a full collection has ended.</param>
    /// <param name="heap">The heap after the last collection of any kind.</param>
    internal static long UsedBytes(long estimate, bool hasMeasured, long heap) => Math.Max(estimate, hasMeasured ? 0 : heap);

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
