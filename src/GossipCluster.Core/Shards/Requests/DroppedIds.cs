using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Shards.Requests;

/// <summary>
/// Writes that a node has coordinated without their ids, because a counter or limit had no room (docs/design.md#retries).
/// </summary>
/// <param name="Count">How many there were since the start.</param>
/// <param name="LastKey">The key of the last one.</param>
/// <param name="Age">The time since the last one.</param>
public sealed record DroppedIdsReport(long Count, Key LastKey, TimeSpan Age)
{
    /// <summary>Adds the values of two shards. Null stands for no such write.</summary>
    public static DroppedIdsReport? Sum(DroppedIdsReport? one, DroppedIdsReport? other) =>
        one is null || other is null ? one ?? other : (one.Age < other.Age ? one : other) with { Count = one.Count + other.Count };
}

/// <summary>Counts the writes of a <see cref="DroppedIdsReport"/>.</summary>
internal sealed class DroppedIds
{
    private Key _lastKey;
    private TimeSpan _lastAt;

    public long Count { get; private set; }

    public void Add(Key key, TimeSpan now)
    {
        Count++;
        _lastKey = key;
        _lastAt = now;
    }

    /// <summary>Null if there was no such write.</summary>
    public DroppedIdsReport? Report(TimeSpan now) => Count == 0 ? null : new DroppedIdsReport(Count, _lastKey, now - _lastAt);
}
