using GossipCluster.Actors.Memory;

namespace GossipCluster.Node.Http.Data;

/// <summary>Checks whether there is enough memory for more writes. Refusing writes early is better than running out of memory, which can fail anywhere in the process.</summary>
/// <param name="measure">Returns the free bytes and the total bytes that the process may use.</param>
/// <param name="clock">Measures how long clients are stalled.</param>
internal sealed class MemoryRoom(Func<(long Free, long Total)> measure, TimeProvider? clock = null)
{
    // A write exists several times while it is processed: as received, parsed, as a delta, in the log, and for two other nodes.
    private const int CopiesOfBody = 8;

    // A quarter of the memory is reserved for snapshots, repairs, reads and messages from other nodes.
    private const int KeptPart = 4;
    private const long CheckIntervalMs = 100;
    private const long CollectIntervalMs = 10_000;
    private const long FreeingMs = 1000;

    // From where memory is short to where it is full (MemoryUse).
    private readonly long _reserveBytes = measure().Total / 10;

    private long _checkedAt = -CheckIntervalMs;
    private long _collectedAt = -CollectIntervalMs;
    private long _room;
    private long _freesUntil;

    public MemoryRoom()
        : this(MeasureProcess)
    {
    }

    /// <summary>The memory that waits for clients.</summary>
    public ClientBuffers Clients { get; } = new(measure().Total, clock ?? TimeProvider.System);

    /// <summary>What is left until writes are refused. It is negative then.</summary>
    public long Bytes
    {
        get
        {
            var now = Environment.TickCount64;
            if (now - Volatile.Read(ref _checkedAt) < CheckIntervalMs) return Volatile.Read(ref _room);

            var (free, total) = measure();
            var room = free - (total / KeptPart);
            Volatile.Write(ref _room, room);
            Volatile.Write(ref _checkedAt, now);
            return room;
        }
    }

    /// <inheritdoc cref="Actors.Store.NodeStatus.IsDiskShort"/>
    public Func<bool> IsDiskShort { get; init; } = () => false;

    /// <summary>False if writes that add data must be refused.</summary>
    public bool TakesData => Has(0) && !IsDiskShort();

    /// <summary>True if the node is not full yet, although it may refuse the data of clients.</summary>
    public bool HasReserve => Bytes + _reserveBytes > 0;

    /// <summary>Why <see cref="Has"/> or <see cref="TakesData"/> has returned false.</summary>
    public Shortage Shortage =>
        Bytes >= 0 && IsDiskShort() ? Shortage.Disk
        : Bytes >= 0 ? Shortage.LargeRequests
        : Bytes + Math.Max(Clients.Bytes, ReplyMemory.OfProcess.ReservedBytes) >= 0 || IsFreeingBuffers ? Shortage.ClientBuffers
        : Shortage.Data;

    /// <summary>The buffers of clients that were just disconnected count until they are collected.</summary>
    private bool IsFreeingBuffers => Environment.TickCount64 < Volatile.Read(ref _freesUntil);

    /// <summary>True if there is enough memory to process bodies of this total size at once; 0 for a small body.</summary>
    public bool Has(long bodyBytes)
    {
        if (CopiesOfBody * bodyBytes <= Bytes) return true;

        // Clients that hold memory and make no progress give way first.
        var now = Environment.TickCount64;
        var disconnected = Clients.Disconnected;
        var stalledBytes = Clients.DisconnectStalled();
        var hasFreed = ReplyMemory.OfProcess.DisconnectSlow() || Clients.Disconnected > disconnected;
        if (hasFreed)
        {
            Volatile.Write(ref _freesUntil, now + FreeingMs);
            Volatile.Write(ref _collectedAt, now - CollectIntervalMs + CheckIntervalMs);
        }

        if (bodyBytes > 0 && CopiesOfBody * Math.Max(0, bodyBytes - stalledBytes) <= Bytes) return true;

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

/// <summary>What has taken the memory that a request needs.</summary>
internal enum Shortage
{
    /// <summary>Keys, or an application around the node.</summary>
    Data,

    /// <summary>Replies and messages that clients have not read.</summary>
    ClientBuffers,

    /// <summary>Large requests, perhaps only the refused one. Small ones still fit.</summary>
    LargeRequests,

    /// <summary>Nothing: it is the disk that is almost full.</summary>
    Disk,
}
