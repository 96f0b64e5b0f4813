using GossipCluster.Actors.Memory;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Actors.Storage.Recovery;

/// <summary>Watches the heap while replicas are rebuilt, which <see cref="HeapUse"/> knows nothing of. Thread-safe.</summary>
/// <param name="limitBytes">The memory that the process may use.</param>
/// <param name="measureHeap">Returns the size of the heap: with garbage, or after a collection if its argument is true.</param>
internal sealed class RecoveryMemory(long limitBytes, Func<bool, long> measureHeap)
{
    // More than a running node ever holds. Beyond it, the node could not even connect to the others.
    private const double ShareMax = 0.97;

    // With this share in use, a node takes writes, and does not call its memory short.
    private const double ComfortableShare = 0.6;

    // After a restart of a shard, its former replicas are garbage.
    private readonly long _otherBytes = measureHeap(measureHeap(false) > limitBytes / 2);
    private long _heldBytes;
    private long _readBytes;

    public long LimitBytes => limitBytes;

    /// <summary>The use now, with garbage.</summary>
    public MemoryUse Use => UseOf(collects: false);

    public static RecoveryMemory OfProcess() =>
        new(HeapUse.OfProcess.Use.LimitBytes, collects => GC.GetTotalMemory(collects) + HeapUse.CollectorBytes);

    /// <summary>So many more bytes of the disk are applied to replicas.</summary>
    public void NoteRead(long bytes) => Interlocked.Add(ref _readBytes, bytes);

    /// <summary>The replicas take so many more bytes, or fewer.</summary>
    public void NoteHeld(long bytes) => Interlocked.Add(ref _heldBytes, bytes);

    /// <summary>True if so many more bytes would not make the memory short.</summary>
    public bool HasRoomFor(long bytes) => !new MemoryUse(Use.UsedBytes + bytes, limitBytes).IsShort;

    /// <exception cref="HeapIsFullException">The heap is full, also without its garbage.</exception>
    public void Check()
    {
        var bytesMax = ShareMax * limitBytes;
        if (Use.UsedBytes > bytesMax && UseOf(collects: true).UsedBytes > bytesMax) throw new HeapIsFullException();
    }

    /// <summary>Estimates a sufficient limit from the part that was read. It assumes that the rest overwrites nothing.</summary>
    /// <param name="storedBytes">The size of all that a start applies.</param>
    public long LimitNeededFor(long storedBytes)
    {
        var held = Volatile.Read(ref _heldBytes);
        var read = Math.Max(1, Volatile.Read(ref _readBytes));
        var rest = Math.Max(0, storedBytes - read) * Math.Max(1, (double)held / read);
        return (long)(Math.Max(limitBytes, _otherBytes + held + rest) / ComfortableShare);
    }

    private MemoryUse UseOf(bool collects) => new(Math.Max(Volatile.Read(ref _heldBytes), measureHeap(collects)), limitBytes);
}

/// <summary>Ends a read before an allocation fails, which could happen anywhere in the process.</summary>
internal sealed class HeapIsFullException() : Exception("The heap is full.");

/// <summary>The data on disk does not fit into the memory of the process.</summary>
internal sealed class TooLittleMemoryException(long limitBytes, long neededBytes) : Exception(
    $"This node has too little memory for its data: its heap may use {limitBytes >> 20} MiB, and it needs about {MiB(neededBytes)} MiB. "
    + $"In a container, that is a memory limit of {MiB(neededBytes * 4 / 3)} MiB. The data on the disk is intact. "
    + "Raise the limit, and start the node again.")
{
    private static long MiB(long bytes) => (bytes + (1 << 20) - 1) >> 20;
}
