using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Core.Shards.Consensus;

/// <summary>The reads that wait on their proposer's node for a change of some keys.</summary>
internal sealed class KeyWaits
{
    private readonly Dictionary<Key, HashSet<RunningDecision>> _byKey = [];
    private readonly Dictionary<KeyRequest, IReadOnlyList<Key>> _keysOf = [];
    private readonly Dictionary<RunningDecision, Func<bool>> _conditions = [];

    /// <summary>How often a change has made a waiting request run again.</summary>
    public long WokenCount { get; private set; }

    public void Add(RunningDecision request, IReadOnlyList<Key> keys, Func<bool>? hasNews)
    {
        _keysOf.Add(request, keys);
        if (hasNews is not null) _conditions.Add(request, hasNews);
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
        foreach (var key in batch.ChangedKeys) Wake(key);
        foreach (var (request, hasNews) in _conditions)
        {
            if (hasNews()) Wake(request);
        }
    }

    public void Remove(KeyRequest request)
    {
        if (!_keysOf.Remove(request, out var keys)) return;

        _conditions.Remove((RunningDecision)request);
        foreach (var key in keys)
        {
            if (!_byKey.TryGetValue(key, out var waiting)) continue;

            waiting.Remove((RunningDecision)request);
            if (waiting.Count == 0) _byKey.Remove(key);
        }
    }

    private void Wake(Key key)
    {
        if (!_byKey.Remove(key, out var waiting)) return;
        foreach (var request in waiting) Wake(request);
    }

    private void Wake(RunningDecision request)
    {
        Remove(request);
        WokenCount++;
        request.Wake();
    }
}
