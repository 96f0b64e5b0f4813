using System.Collections.Concurrent;
using System.Runtime.CompilerServices;

namespace GossipCluster.Client;

/// <summary>Knows which bucket types are atomic. That never changes, so a client asks once for each.</summary>
internal static class AtomicTypes
{
    private static readonly ConditionalWeakTable<IGossipCluster, ConcurrentDictionary<string, bool>> Known = [];

    /// <summary>Asks with an atomic read of the key, which needs no more rights than an edit. False if the cluster does not say.</summary>
    public static async Task<bool> HasAsync(IGossipCluster client, DataKey key, CancellationToken cancel)
    {
        var known = Known.GetOrAdd(client, static _ => new(StringComparer.Ordinal));
        if (known.TryGetValue(key.BucketType, out var isAtomic)) return isAtomic;

        try
        {
            await client.AtomicBatchAsync(key.BucketType, key.Bucket, [new AtomicItem(key.Key!)], idempotencyKey: null, cancel);
            known[key.BucketType] = true;
            return true;
        }
        catch (GossipClusterException failed)
        {
            if (failed.Title == "not-atomic") known[key.BucketType] = false;
            return false;
        }
    }
}
