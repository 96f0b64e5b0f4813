using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Actors.Memory;

/// <summary>Estimates how much of the heap is in use, without the garbage. Any thread may call it.</summary>
/// <remarks>
/// The runtime knows that only after a full collection, so deleted keys would count until the next one. The estimate is the size after
/// the last full collection, plus what keys and queues have gained or lost since.
/// </remarks>
/// <param name="measure">Returns the last full collection.</param>
public sealed class HeapUse(Func<HeapUse.FullCollection> measure)
{
    /// <summary>Counts as used. A small heap could otherwise fail to find room for a large object beside its youngest generation.</summary>
    public const long CollectorBytes = 16 << 20;

    // With values of a megabyte, the collector commits about 30 MiB more than the objects take.
    private const long FreeBytesMin = 36 << 20;

    private readonly Lock _lock = new();
    private FullCollection _last = new(-1, 0, 0);
    private long _held;
    private long _queued;
    private long _countedAtCollection;

    /// <summary>The heap of this process, which all its nodes share.</summary>
    public static HeapUse OfProcess { get; } = new(new Collections().Last) { KeepsMargin = true };

    /// <summary>True if the thresholds allow for a real collector, see <see cref="MemoryUse.MarginBytes"/>.</summary>
    private bool KeepsMargin { get; init; }

    /// <summary>The bytes that are free, and all that the process may use.</summary>
    public (long Free, long Total) Measure()
    {
        var use = Use;
        return (use.LimitBytes - use.UsedBytes, use.LimitBytes);
    }

    /// <summary>The use now.</summary>
    public MemoryUse Use => Add(held: 0, queued: 0);

    /// <summary>How much of the memory is in use, 0 to 100.</summary>
    public int Percent => Measure() is (var free, > 0 and var total) ? (int)Math.Clamp(100 - (100 * free / total), 0, 100) : 0;

    /// <summary>The keys of a shard take more bytes, or fewer. Returns how many bytes it should evict; 0 or less for none.</summary>
    /// <remarks>Queues are no reason to evict. They are shortened, and the deletes of an eviction make them longer.</remarks>
    /// <param name="before">What the shard reported last.</param>
    /// <param name="now">What it holds now.</param>
    internal long Report(long before, long now)
    {
        var excess = Add(now - before, queued: 0).ExcessBytes - Volatile.Read(ref _queued);
        return (long)((double)excess * now / Math.Max(1, Volatile.Read(ref _held)));
    }

    /// <summary>Queues take so many bytes more than before. Returns the use with them.</summary>
    internal MemoryUse ReportQueued(long more) => Add(held: 0, more);

    /// <summary>The later of the last blocking and the last background collection.</summary>
    /// <remarks>The runtime can list a blocking collection as a background collection too, with its index but without its sizes.</remarks>
    internal static FullCollection Later(FullCollection blocking, FullCollection background) =>
        background.Index > blocking.Index ? background : blocking;

    /// <summary>What the 15 % of a full heap lack of <see cref="FreeBytesMin"/>. Clients are still refused before peers.</summary>
    private static long MarginOf(long limitBytes) => (long)Math.Clamp(FreeBytesMin - (0.15 * limitBytes), 0, 0.08 * limitBytes);

    private MemoryUse Add(long held, long queued)
    {
        lock (_lock)
        {
            var collection = measure();
            if (collection.Index > _last.Index) (_last, _countedAtCollection) = (collection, _held + _queued);
            _held += held;
            _queued += queued;
            return new MemoryUse(_last.LiveBytes + _held + _queued - _countedAtCollection, _last.LimitBytes)
            {
                MarginBytes = KeepsMargin ? MarginOf(_last.LimitBytes) : 0,
            };
        }
    }

    /// <summary>What a full garbage collection has found.</summary>
    /// <param name="Index">Greater for each later collection.</param>
    /// <param name="LiveBytes">The size of the objects that it kept.</param>
    /// <param name="LimitBytes">The memory that the process may use.</param>
    public readonly record struct FullCollection(long Index, long LiveBytes, long LimitBytes);

    /// <summary>Asking the runtime is slow. A background collection counts from its start, so its end is noticed within 100 ms.</summary>
    private sealed class Collections
    {
        private FullCollection _last;
        private int _countSeen = -1;
        private long _askedAt;

        public FullCollection Last()
        {
            if (GC.CollectionCount(2) == _countSeen && Environment.TickCount64 - _askedAt < 100) return _last;
            (_countSeen, _askedAt) = (GC.CollectionCount(2), Environment.TickCount64);
            _last = Later(Read(GCKind.FullBlocking), Read(GCKind.Background));
            return _last;
        }

        private static FullCollection Read(GCKind kind)
        {
            var info = GC.GetGCMemoryInfo(kind);
            var liveBytes = info.HeapSizeBytes - info.FragmentedBytes;
            return new FullCollection(info.Index, liveBytes + CollectorBytes, info.TotalAvailableMemoryBytes);
        }
    }
}
