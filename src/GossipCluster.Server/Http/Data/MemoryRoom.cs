using GossipCluster.Actors.Memory;

namespace GossipCluster.Node.Http.Data;

/// <summary>Checks whether there is enough memory for more writes. Refusing writes early is better than running out of memory, which can fail anywhere in the process.</summary>
/// <param name="measure">Returns the free bytes and the total bytes that the process may use.</param>
internal sealed class MemoryRoom(Func<(long Free, long Total)> measure)
{
    // A write exists several times while it is processed: as received, parsed, as a delta, in the log, and for two other nodes.
    private const int CopiesOfBody = 8;

    // A quarter of the memory is reserved for snapshots, repairs, reads and messages from other nodes.
    private const int KeptPart = 4;
    private const long CheckIntervalMs = 100;
    private const long CollectIntervalMs = 10_000;

    private long _checkedAt = -CheckIntervalMs;
    private long _collectedAt = -CollectIntervalMs;
    private long _room;

    public MemoryRoom()
        : this(MeasureProcess)
    {
    }

    /// <summary>True if there is enough memory to process bodies of this total size at once; 0 for a small body.</summary>
    public bool Has(long bodyBytes)
    {
        var now = Environment.TickCount64;
        if (now - Volatile.Read(ref _checkedAt) >= CheckIntervalMs)
        {
            var (free, total) = measure();
            Volatile.Write(ref _room, free - (total / KeptPart));
            Volatile.Write(ref _checkedAt, now);
        }

        if (CopiesOfBody * bodyBytes <= Volatile.Read(ref _room)) return true;

        // The free memory is only known since the last garbage collection. If all writes are refused, nothing else might trigger one.
        var collectedAt = Volatile.Read(ref _collectedAt);
        if (now - collectedAt >= CollectIntervalMs && Interlocked.CompareExchange(ref _collectedAt, now, collectedAt) == collectedAt)
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);
        return false;
    }

    /// <summary>Garbage, such as deleted keys, is no reason to refuse a write. A collection shows whether it really is garbage.</summary>
    private static (long Free, long Total) MeasureProcess()
    {
        var heap = GC.GetGCMemoryInfo();
        var total = heap.TotalAvailableMemoryBytes;
        var free = total - heap.HeapSizeBytes + heap.FragmentedBytes - HeapUse.CollectorBytes;
        var estimate = HeapUse.OfProcess.Measure().Free;
        if (free < total / KeptPart && estimate > total / KeptPart) GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);
        return (Math.Max(free, estimate), total);
    }
}
