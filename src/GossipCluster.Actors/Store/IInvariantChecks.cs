using System.Collections.Immutable;
using GossipCluster.Core.Shards;

namespace GossipCluster.Actors.Store;

/// <summary>Checks the rules of docs/architecture.md on this node's replicas while they run. Changes nothing.</summary>
public interface IInvariantChecks
{
    /// <summary>Checks all replicas. Under load, a shard takes only one step in eight.</summary>
    /// <param name="wait">How long to wait for the result.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <returns>Null while the node starts.</returns>
    /// <exception cref="TimeoutException">The check takes longer, or too many checks are waiting.</exception>
    ValueTask<NodeInvariants?> CheckInvariantsAsync(TimeSpan wait, CancellationToken cancel);
}

/// <summary>The result of the invariant checks of a node.</summary>
/// <param name="Node">The node's name.</param>
/// <param name="Replicas">The result of each replica, ordered by n_val and partition.</param>
public sealed record NodeInvariants(string Node, ImmutableArray<ReplicaInvariants> Replicas);
