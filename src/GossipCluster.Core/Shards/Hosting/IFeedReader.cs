using System.Collections.Immutable;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Coordination;

namespace GossipCluster.Core.Shards.Hosting;

/// <summary>
/// A group of watchers on this node that follow the same keys. The shard compares readers by reference and uses only these properties.
/// </summary>
public interface IFeedReader
{
    /// <summary>The keys that the reader follows.</summary>
    FeedScope Scope { get; }

    /// <summary>The n_val of their bucket type.</summary>
    int N { get; }

    /// <summary>The partitions that can contain such keys.</summary>
    ImmutableArray<int> Partitions { get; }

    /// <summary>The shortest time between two deliveries. It depends on the number of watchers.</summary>
    TimeSpan Interval { get; }

    /// <summary>True if it needs no values. It has no watchers, and gets a notice without a part when it loses its source.</summary>
    bool WantsOnlyNames => false;
}

/// <summary>What a watcher is sent first. After that it receives only changes.</summary>
/// <param name="Epoch">Numbers the requests of one watcher.</param>
/// <param name="Everything">Whether to send all keys.</param>
/// <param name="Known">What the watcher has seen, by partition. If this is null and <paramref name="Everything"/> is false, the watcher
/// gets only future changes.</param>
public sealed record CatchUpRequest(int Epoch, bool Everything, IReadOnlyDictionary<int, DotSet>? Known);

/// <summary>Changes for a reader.</summary>
/// <param name="Reader">The reader.</param>
/// <param name="Partition">The partition that they come from.</param>
/// <param name="Part">Some keys; null to report that a watcher which asked only for future changes is now connected.</param>
/// <param name="Watcher">The watcher that they are for; null for all watchers of the reader.</param>
/// <param name="Epoch">The watcher's request that the notice answers.</param>
public readonly record struct FeedNotice(IFeedReader Reader, int Partition, CoordinationMessage.FeedPart? Part, object? Watcher = null, int Epoch = 0);
