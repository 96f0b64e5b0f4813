using GossipCluster.Core.Data.Replicas;

namespace GossipCluster.Core.Shards;

/// <summary>Reads large keys in slices, one key after another, so that other requests are served in between.</summary>
internal sealed class KeyScans(ShardContext shard)
{
    /// <summary>About 2,000 small elements, or half a millisecond.</summary>
    public const int SliceBytes = 64 << 10;

    private const int LargeBytesMin = 4 * SliceBytes;

    private readonly List<(IEnumerator<Replica.KeySnapshot?> Steps, TimeSpan EndsAt, Action<Replica.KeySnapshot?> Then)> _waiting = [];

    public int Count => _waiting.Count;

    public static bool IsLarge(in Replica.KeySnapshot snapshot) => snapshot.ByteCount >= LargeBytesMin;

    /// <summary>Starts a scan. <paramref name="then"/> receives the state with its results, or null if the time is over or too many scans are waiting.</summary>
    public void Add(in Replica.KeySnapshot snapshot, bool withValue, TimeSpan timeout, Action<Replica.KeySnapshot?> then)
    {
        if (Count >= shard.Options.RequestsMax) then(null);
        else _waiting.Add((snapshot.Scan(SliceBytes, withValue).GetEnumerator(), shard.Now + timeout, then));
    }

    /// <summary>Reads one slice.</summary>
    public void Step()
    {
        if (_waiting is not [var first, ..] || (first.Steps.MoveNext() && first.Steps.Current is null)) return;
        _waiting.RemoveAt(0);
        first.Then(first.EndsAt > shard.Now ? first.Steps.Current : null);
    }

    public void Tick()
    {
        if (Count == 0) return;
        var late = _waiting.FindAll(scan => scan.EndsAt <= shard.Now);
        _waiting.RemoveAll(scan => scan.EndsAt <= shard.Now);
        foreach (var scan in late) scan.Then(null);
        Step();
    }
}
