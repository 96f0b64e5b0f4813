using GossipCluster.Redis.Tracking;

namespace GossipCluster.Simulation.Tests.Shards.Tracking;

/// <summary>The simplest cache: it keeps each reply until an invalidation follows it.</summary>
internal sealed class SimCache
{
    public TrackingClient Client { get; } = new();

    public Dictionary<string, CachedReply> Values { get; } = new(StringComparer.Ordinal);

    public void Drop(Invalidation? invalidation)
    {
        if (invalidation is { Keys: null }) Values.Clear();
        foreach (var key in invalidation?.Keys ?? []) Values.Remove(key.Name);
    }
}

/// <summary>Each read makes a new one, also for the same text.</summary>
internal sealed record CachedReply(string Text);
