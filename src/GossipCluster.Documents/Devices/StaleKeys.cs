using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Documents.Devices;

/// <summary>The keys of a bucket whose tags must be computed again, because a commit or a draft has changed them.</summary>
internal sealed class StaleKeys(Key bucket)
{
    private const int KeptCapacityMax = 64;

    private readonly Queue<Key> _order = [];
    private readonly HashSet<Key> _waiting = [];

    // Their tags may come from a draft that is never chosen.
    private HashSet<Key> _drafted = [];
    private (ReplicaId Proposer, long Number) _draft;
    private int _seenDeltaCount;

    // Its tag is being computed. That work can pause, and is dropped if the disk fails meanwhile.
    private Key? _taken;

    public int Count => _waiting.Count + _drafted.Count;

    /// <summary>True if the tag of a key may differ from that of its durable items.</summary>
    public bool Contains(Key key) => _waiting.Contains(key) || _drafted.Contains(key) || _taken == key;

    public bool IsOfBucket(Key key) => key.Flat.StartsWith(bucket.BucketPrefix) && key is { IsAtomic: true, IsHidden: false };

    public void Add(Key key)
    {
        if (_waiting.Add(key)) _order.Enqueue(key);
    }

    /// <summary>Adds the keys of a draft's new deltas. If the draft is another one than before, also adds those of the old one.</summary>
    public void Follow((ReplicaId Proposer, long Number) draft, IReadOnlyList<Delta> deltas)
    {
        if (draft != _draft)
        {
            foreach (var key in _drafted) Add(key);
            if (_drafted.Count > 0) _drafted = [];
            _draft = draft;
            _seenDeltaCount = 0;
        }

        for (; _seenDeltaCount < deltas.Count; _seenDeltaCount++)
        {
            var key = deltas[_seenDeltaCount].Key;
            if (!IsOfBucket(key)) continue;

            _drafted.Add(key);
            Add(key);
        }
    }

    /// <summary>Returns the same key until <see cref="Done"/>; null if there is none.</summary>
    public Key? Take()
    {
        if (_taken is not null || !_order.TryDequeue(out var key)) return _taken;

        _waiting.Remove(key);
        _taken = key;
        return key;
    }

    public void Done()
    {
        _taken = null;
        if (_order.Count > 0 || _order.Capacity <= KeptCapacityMax) return;

        _order.TrimExcess();
        _waiting.TrimExcess();
    }
}
