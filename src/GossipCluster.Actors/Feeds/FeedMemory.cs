namespace GossipCluster.Actors.Feeds;

/// <summary>The memory of the changes that wait for watchers, over all hubs. Thread-safe.</summary>
/// <param name="bytesMax">Above it, each hub keeps only its share, and slow watchers learn what they have missed.</param>
internal sealed class FeedMemory(long bytesMax)
{
    private long _bytes;
    private int _holderCount;

    /// <summary>A 32nd of the heap, which all nodes in a process share.</summary>
    public static FeedMemory OfProcess { get; } = new(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 32);

    /// <summary>What one hub may keep now.</summary>
    public long Share => Volatile.Read(ref _bytes) <= bytesMax ? long.MaxValue : bytesMax / Math.Max(1, Volatile.Read(ref _holderCount));

    /// <summary>A hub holds more bytes, or fewer.</summary>
    public void Report(long before, long now)
    {
        Interlocked.Add(ref _bytes, now - before);
        Interlocked.Add(ref _holderCount, Math.Sign(now) - Math.Sign(before));
    }
}
