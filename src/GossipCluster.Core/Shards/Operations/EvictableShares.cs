using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Core.Shards.Operations;

/// <summary>Estimates how much of each replica could be evicted, from one table of its keys. Keys are spread over tables by hash.</summary>
internal sealed class EvictableShares(ShardContext shard)
{
    // Requests wait while keys are read: a few milliseconds.
    private const int KeysPerRoundMax = 8 * KeyTable.BucketKeysMax;

    private static readonly TimeSpan SampleAgeMax = TimeSpan.FromSeconds(30);

    private readonly Dictionary<HostedReplica, (double Share, TimeSpan At)> _samples = [];

    /// <summary>Renews the oldest samples.</summary>
    public void Sample(IEnumerable<HostedReplica> replicas)
    {
        var due = replicas.Where(HasEvictable).Where(hosted => AgeOf(hosted) >= SampleAgeMax).OrderByDescending(AgeOf).ToList();
        var keysLeft = KeysPerRoundMax;
        foreach (var hosted in due)
        {
            if (keysLeft <= 0) return;
            var keys = hosted.Replica.Durable.Keys;
            var table = keys.Walk(position: 0, out var range, out _);
            keysLeft -= table.Count;
            var evictable = table.Where(entry => IsEvictable(keys, entry.Key) && !ExpiryRecord.IsLock(entry.InMemory))
                .Sum(entry => KeyTable.BytesOf(entry.Key, entry.InMemory));
            var share = (double)(evictable << range.Depth) / Math.Max(1, keys.UnpackedBytes);
            _samples[hosted] = (Math.Min(1, share), shard.Now);
        }
    }

    /// <summary>The bytes that eviction could free; 0 until the replica has been sampled.</summary>
    public long BytesOf(HostedReplica hosted) =>
        HasEvictable(hosted) ? (long)(_samples.GetValueOrDefault(hosted).Share * hosted.Replica.KeyBytes) : 0;

    private TimeSpan AgeOf(HostedReplica hosted) => _samples.TryGetValue(hosted, out var last) ? shard.Now - last.At : TimeSpan.MaxValue;

    private bool HasEvictable(HostedReplica hosted) => hosted.Replica.Cleanup.FirstToExpire(shard.View.EvictingTypes) is not null;

    private bool IsEvictable(KeyTable keys, Key key) =>
        keys.EndOf(key) != Lifespan.Never && shard.View.EvictingTypes.Contains(key.Type, StringComparer.Ordinal);
}
