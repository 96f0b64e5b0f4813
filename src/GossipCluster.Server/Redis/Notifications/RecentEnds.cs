using System.IO.Hashing;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Node.Redis.Notifications;

/// <summary>Remembers the latest expiries and evictions by their hashes, because several nodes may report the same one.</summary>
/// <remarks>It knows at least the last <see cref="CountMin"/>, and takes at most 8 MB. Thread-safe.</remarks>
internal sealed class RecentEnds
{
    public const int CountMin = 150_000;

    private readonly Lock _gate = new();
    private HashSet<ulong> _newer = [];
    private HashSet<ulong> _older = [];

    /// <summary>Returns false if it is known.</summary>
    public bool TryAdd(Notification end)
    {
        var hash = HashOf(end);
        lock (_gate)
        {
            if (_older.Contains(hash) || !_newer.Add(hash)) return false;
            if (_newer.Count < CountMin) return true;

            (_older, _newer) = (_newer, _older);
            _newer.Clear();
            return true;
        }
    }

    public bool Contains(Notification end)
    {
        var hash = HashOf(end);
        lock (_gate) return _newer.Contains(hash) || _older.Contains(hash);
    }

    private static ulong HashOf(Notification end)
    {
        var isEviction = end.Event == KeyEvent.Evicted;
        var seed = (end.Moment * 2 * RedisLimits.Databases) + end.Database;
        return XxHash3.HashToUInt64(end.KeyName.Span, isEviction ? -seed : seed);
    }
}
