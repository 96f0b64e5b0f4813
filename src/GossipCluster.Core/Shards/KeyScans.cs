using GossipCluster.Core.Data.Replicas;

namespace GossipCluster.Core.Shards;

/// <summary>Reads large keys in slices, one key after another, so that other requests are served in between.</summary>
internal sealed class KeyScans(ShardContext shard)
{
    /// <summary>About 2,000 small elements, or half a millisecond.</summary>
    public const int SliceBytes = 64 << 10;

    private const int LargeBytesMin = 4 * SliceBytes;

    // A few seconds of work. In a longer queue, reads would time out before their turn.
    private const long WaitingBytesMax = 512 << 20;

    private readonly Queue<(IEnumerator<Replica.KeySnapshot?> Steps, int Bytes, TimeSpan EndsAt, Action<Replica.KeySnapshot> Then)> _waiting = new();
    private long _bytes;

    public int Count => _waiting.Count;

    /// <summary>True if new reads of large keys must be refused.</summary>
    public bool IsFull => _bytes >= WaitingBytesMax;

    public static bool IsLarge(in Replica.KeySnapshot snapshot) => snapshot.ByteCount >= LargeBytesMin;

    /// <summary>Starts a scan. <paramref name="then"/> receives the state with its results, unless <paramref name="endsAt"/> passes first.</summary>
    public void Add(in Replica.KeySnapshot snapshot, bool withValue, TimeSpan endsAt, Action<Replica.KeySnapshot> then)
    {
        _waiting.Enqueue((snapshot.Scan(SliceBytes, withValue).GetEnumerator(), snapshot.ByteCount, endsAt, then));
        _bytes += snapshot.ByteCount;
    }

    /// <summary>Reads one slice.</summary>
    public void Step()
    {
        if (!_waiting.TryPeek(out var first) || (first.EndsAt > shard.Now && first.Steps.MoveNext() && first.Steps.Current is null)) return;
        _bytes -= _waiting.Dequeue().Bytes;
        if (first.Steps.Current is { } scanned) first.Then(scanned);
    }
}
