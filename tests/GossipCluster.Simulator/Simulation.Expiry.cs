using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Simulation.Tests;

/// <content>In some runs, one of the sets expires. Nodes agree on the time only roughly.</content>
internal sealed partial class Simulation
{
    // Longer than any run. At the end, the time is skipped.
    private static readonly TimeSpan LongLife = TimeSpan.FromMinutes(2);

    // Separate, so that runs without expiry do not change.
    private readonly Random _times;

    // An eviction removes the key that can expire, as a client's delete would.
    private TimeSpan _evictedAt;

    /// <summary>True if the key can expire.</summary>
    public bool Expires(Key key) => Plan.Expires && key == (_clients?.Keys[^1] ?? KeyOf(DataType.Set, which: 1));

    /// <summary>True if the bucket type of the key has a time to live.</summary>
    private bool IsTimed(Key key) => Expires(key) && !Plan.UsesCovers;

    /// <summary>A node deletes what has expired. In half of the runs, its memory is sometimes short.</summary>
    private void Reclaim(SimNode node)
    {
        node.Do(shard => shard.Parts.Reclaiming.DeleteExpired());
        if (Plan.Seed % 2 == 0 || _times.Next(8) != 0) return;
        node.Do(shard =>
        {
            var before = node.Protocols.Sum(protocol => protocol.Replica.Pending.Own.Next);
            shard.Parts.Reclaiming.Evict(1);
            var isPaused = node.Protocols.Any(protocol => protocol.Commit.IsPaused);
            if (!isPaused && node.Protocols.Sum(protocol => protocol.Replica.Pending.Own.Next) == before) return;
            Trace($"{node.Name} evicts");
            _evictedAt = Now;
        });
    }

    private TimeToLive? TimeToLiveOf(Key key)
    {
        if (!Expires(key)) return null;
        TimeSpan Any() => _times.Next(2) == 0 ? LongLife : Plan.RetryWindow!.Value * 2 * _times.NextDouble();
        if (Plan.UsesCovers) return _times.Next(3) == 0 ? new TimeToLive(null, Any()) : null;
        return new TimeToLive(Any(), _times.Next(4) == 0 ? Any() : null);
    }

    /// <summary>
    /// True if an item may be part of the value: the times for which the key was ever given to exist lead from the item's time to now without a gap.
    /// </summary>
    /// <remarks>An item without a time has those of its covers. It may stay without one, or if a delete has taken only the cover.</remarks>
    private bool MayExist(Key key, Oracle.LiveItem item, Core.Data.Replicas.Replica replica, long now)
    {
        if (!Expires(key)) return true;
        var oracle = Oracles[PartitionOf(key)];
        var covers = CoversOf(key, item, replica);
        if (IsTimed(key)) return MayExist(key, item, now) || covers.Exists(cover => MayExist(key, cover, now));
        return covers.Count == 0 || covers.Exists(cover => MayExist(key, cover, now)
            || oracle.KillersOf(cover.Dot, replica.Clock).Any(killer => !killer.Items.Any(next => next.Covers(item, oracle))));
    }

    private List<Oracle.LiveItem> CoversOf(Key key, Oracle.LiveItem item, Core.Data.Replicas.Replica replica)
    {
        var oracle = Oracles[PartitionOf(key)];
        return [.. oracle.WritesOf(key, replica.Clock).SelectMany(write => write.Items).Where(cover => cover.Covers(item, oracle))];
    }

    private bool MayExist(Key key, Oracle.LiveItem item, long now)
    {
        // A node whose clock is behind can give an item an end that is before its start.
        var until = Math.Max(item.Lifespan.From, item.Lifespan.Until);
        foreach (var span in LifespansOf(key).OrderBy(span => span.From))
        {
            if (span.From <= until && span.Until > item.Lifespan.From) until = Math.Max(until, span.Until);
        }

        return until > now;
    }

    /// <summary>True if the key exists now, and has since the item was written.</summary>
    private bool MustExist(Key key, Oracle.LiveItem item, Core.Data.Replicas.Replica replica, long now)
    {
        if (!Expires(key)) return true;
        var lives = Oracles[PartitionOf(key)].StateAt(replica.Clock, [key]).Values.Where(life => life.Path[1] == ItemPath.Life).ToList();
        bool IsInLife(Oracle.LiveItem timed) => lives.Exists(
            life => life.Lifespan.Until > now && life.Lifespan.From <= timed.Lifespan.From && timed.Lifespan.From < life.Lifespan.Until);
        return (!IsTimed(key) || IsInLife(item)) && CoversOf(key, item, replica).TrueForAll(IsInLife);
    }

    private IEnumerable<Lifespan> LifespansOf(Key key) => Oracles[PartitionOf(key)].WritesOf(key).SelectMany(write => write.Items)
        .Where(item => ItemPath.HasLifespan(item.Path)).Select(item => item.Lifespan);
}
