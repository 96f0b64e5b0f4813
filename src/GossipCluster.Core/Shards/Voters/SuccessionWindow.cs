using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Core.Shards.Voters;

/// <summary>Limits the successions that a shard proposes at the same time.</summary>
/// <remarks>
/// A join changes hundreds of lists. If all began at once, each would wait behind the messages of the others, with its voters stopped,
/// until another node took it for stalled and began it again.
/// </remarks>
internal sealed class SuccessionWindow(ShardContext shard)
{
    private const int AttemptsMax = 16;

    // An attempt that waits for a slow node or a large copy must not hold up the other partitions.
    private static readonly TimeSpan CountsFor = TimeSpan.FromSeconds(2);

    private readonly Dictionary<SuccessionSchedule, TimeSpan> _begunAt = [];

    public bool IsFull => _begunAt.Count >= AttemptsMax;

    /// <summary>When the window was last full. The nodes that go first probably had no room then either.</summary>
    public TimeSpan FullAt { get; private set; }

    public void Enter(SuccessionSchedule schedule)
    {
        _begunAt[schedule] = shard.Now;
        if (IsFull) FullAt = shard.Now;
    }

    public void Leave(SuccessionSchedule schedule) => _begunAt.Remove(schedule);

    public void Tick()
    {
        if (IsFull) FullAt = shard.Now;
        foreach (var (schedule, begunAt) in _begunAt)
        {
            if (shard.Now - begunAt >= CountsFor) _begunAt.Remove(schedule);
        }
    }
}
