using System.Buffers;

namespace GossipCluster.Core.Wire;

/// <summary>Allocates arrays that can be as large as a value or a message.</summary>
/// <remarks>
/// The garbage collector keeps free memory for small objects, and does not give it up for a large one. So the runtime can refuse an array
/// of a few megabytes while a third of a small heap is free. These methods then make it release that memory, and try again.
/// <para>
/// Releasing that memory takes a blocking collection. No pool keeps a large array. A large message is dropped if the links have no room for
/// its buffer, or if the shard has none for its copies on the way to the disk. The shard then refuses the read that waits for it.
/// </para>
/// </remarks>
public static class LargeBytes
{
    // By default, the runtime counts objects as large from 85,000 bytes on. A pool rounds a length up to a power of two.
    private const int SmallBytesMax = 64 << 10;

    // The shared pool keeps an array of each size for each thread, and further ones for each processor.
    private const int SharedBytesMax = 256 << 10;

    // So much fits into the memory that a node keeps free. It is twice the largest single value.
    private const int AlwaysFitsBytes = 8 << 20;

    // Beyond this share of the heap, the small objects of other threads could find no room.
    private const double UsableShare = 0.85;

    /// <summary>The most that should be sent in one message if it can also be sent in pieces. It is copied several times.</summary>
    public static long AtOnceMax { get; } = Math.Max(AlwaysFitsBytes, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 16);

    /// <summary>False if work that makes so many copies of a large key must be refused. It may first collect the garbage.</summary>
    public static bool HasRoomFor(long bytes, int copies)
    {
        if (bytes <= AlwaysFitsBytes) return true;

        var usedMax = (long)(UsableShare * GC.GetGCMemoryInfo().TotalAvailableMemoryBytes) - (copies * bytes);

        // The key itself stays, so no collection can help.
        if (usedMax < bytes) return false;

        return GC.GetTotalMemory(forceFullCollection: false) <= usedMax || UsedAfterCollection() <= usedMax;
    }

    /// <summary>A new array of zeros.</summary>
    public static byte[] New(int length) => length <= SmallBytesMax ? new byte[length] : Allocate(length, pool: null);

    /// <summary>An array from a pool, with at least this length.</summary>
    public static byte[] Rent(ArrayPool<byte> pool, int length) => length <= SmallBytesMax ? pool.Rent(length) : Allocate(length, pool);

    /// <summary>An array with at least this length, for <see cref="ReturnShared"/>. A large one is new, so that no pool keeps it.</summary>
    public static byte[] RentShared(int length) => length <= SharedBytesMax ? Rent(ArrayPool<byte>.Shared, length) : New(length);

    /// <summary>Ends the use of an array from <see cref="RentShared"/>.</summary>
    public static void ReturnShared(byte[] bytes)
    {
        if (bytes.Length <= SharedBytesMax) ArrayPool<byte>.Shared.Return(bytes);
    }

    /// <summary>A new array with these bytes.</summary>
    public static byte[] CopyOf(ReadOnlySpan<byte> bytes) => bytes.Length <= SmallBytesMax ? bytes.ToArray() : CopyOf(bytes, bytes.Length);

    /// <summary>A new array of this length that starts with these bytes.</summary>
    public static byte[] CopyOf(ReadOnlySpan<byte> bytes, int length)
    {
        var copy = New(length);
        bytes.CopyTo(copy);
        return copy;
    }

    /// <summary>A new array with one part after the other.</summary>
    public static byte[] Join(ReadOnlySpan<byte> first, ReadOnlySpan<byte> second)
    {
        var joined = CopyOf(first, checked(first.Length + second.Length));
        second.CopyTo(joined.AsSpan(first.Length));
        return joined;
    }

    private static byte[] Allocate(int length, ArrayPool<byte>? pool)
    {
        try
        {
            return pool?.Rent(length) ?? new byte[length];
        }
        catch (OutOfMemoryException) when (IsFree(length))
        {
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
            return pool?.Rent(length) ?? new byte[length];
        }
    }

    private static long UsedAfterCollection()
    {
        GC.Collect();
        return GC.GetTotalMemory(forceFullCollection: false);
    }

    /// <summary>True if the objects that the last collection kept leave so many bytes of the heap.</summary>
    private static bool IsFree(int length)
    {
        var collection = GC.GetGCMemoryInfo();
        return collection.HeapSizeBytes - collection.FragmentedBytes + length <= collection.TotalAvailableMemoryBytes;
    }
}
