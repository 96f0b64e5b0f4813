using GossipCluster.Actors.Links;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Actors.Profiling;

/// <summary>The slow requests and the hot keys of a node. All shards share it, and it outlives their restarts. Thread-safe.</summary>
public sealed class RequestProfile(TimeProvider clock)
{
    private readonly Lock _gate = new();
    private readonly HotKeys _hotKeys = new();

    /// <summary>The latest slow requests.</summary>
    public SlowLog Slow { get; } = new(clock);

    /// <summary>The features that clients use.</summary>
    public FeatureUse Features { get; } = new();

    /// <summary>The keys that the clients of this node have used most in the last minute.</summary>
    public RecentTraffic ReadTraffic()
    {
        RecentTraffic windows;
        lock (_gate) windows = _hotKeys.Read(NodeClock.Now);
        return windows.Summed();
    }

    /// <inheritdoc cref="HotKeys.WeightOf"/>
    internal int WeightOf(TimeSpan now, int random) => _hotKeys.WeightOf(now, random);

    /// <inheritdoc cref="HotKeys.Add"/>
    internal void Count(Key key, Operation? operation, int weight, TimeSpan now)
    {
        lock (_gate) _hotKeys.Add(key, operation, weight, now);
    }
}
