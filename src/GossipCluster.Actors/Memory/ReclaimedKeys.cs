namespace GossipCluster.Actors.Memory;

/// <summary>The keys that the shards of this process have deleted by themselves, since its start. Thread-safe.</summary>
public sealed class ReclaimedKeys
{
    private long _evicted;
    private long _expired;

    /// <summary>Like the heap, the counts belong to the process. A shard that restarts does not reset them.</summary>
    public static ReclaimedKeys OfProcess { get; } = new();

    /// <summary>Keys that were deleted because memory was short.</summary>
    public long Evicted => Volatile.Read(ref _evicted);

    /// <summary>Keys that were deleted because their time was over.</summary>
    public long Expired => Volatile.Read(ref _expired);

    internal void Add(long evicted, long expired)
    {
        if (evicted > 0) Interlocked.Add(ref _evicted, evicted);
        if (expired > 0) Interlocked.Add(ref _expired, expired);
    }
}
