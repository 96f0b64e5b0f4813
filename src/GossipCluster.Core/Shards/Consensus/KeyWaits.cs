using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Core.Shards.Consensus;

/// <summary>The reads that wait on their proposer's node for a change of some keys.</summary>
internal sealed class KeyWaits
{
    private readonly Dictionary<Key, HashSet<RunningDecision>> _byKey = [];
    private readonly Dictionary<KeyRequest, IReadOnlyList<Key>> _keysOf = [];

    // Finding the bucket of a key allocates, so that is done only while a request waits for a whole bucket.
    private int _bucketWaitCount;

    public void Add(RunningDecision request, IReadOnlyList<Key> keys)
    {
        _keysOf.Add(request, keys);
        _bucketWaitCount += keys.Count(IsBucket);
        foreach (var key in keys)
        {
            if (_byKey.TryGetValue(key, out var waiting)) waiting.Add(request);
            else _byKey.Add(key, [request]);
        }
    }

    /// <summary>Lets the requests run again whose keys a durable batch has changed.</summary>
    public void Wake(Batch batch)
    {
        if (_byKey.Count == 0) return;
        foreach (var key in batch.ChangedKeys)
        {
            Wake(key);
            if (_bucketWaitCount > 0 && key.AtomicBucket is { } bucket) Wake(bucket);
        }
    }

    public void Remove(KeyRequest request)
    {
        if (!_keysOf.Remove(request, out var keys)) return;

        _bucketWaitCount -= keys.Count(IsBucket);
        foreach (var key in keys)
        {
            if (!_byKey.TryGetValue(key, out var waiting)) continue;

            waiting.Remove((RunningDecision)request);
            if (waiting.Count == 0) _byKey.Remove(key);
        }
    }

    private static bool IsBucket(Key key) => key.IsHidden && key.NameBytes.IsEmpty;

    private void Wake(Key key)
    {
        if (!_byKey.Remove(key, out var waiting)) return;
        foreach (var request in waiting)
        {
            Remove(request);
            request.Wake();
        }
    }
}
