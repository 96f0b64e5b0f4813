using System.Collections.Immutable;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Operations;

namespace GossipCluster.Actors.Store;

/// <summary>Shows and starts audits and invariant checks of this node's replicas.</summary>
public interface IAudits
{
    /// <summary>The status of the audits; null while the node starts.</summary>
    ValueTask<NodeAudits?> AuditsAsync(CancellationToken cancel);

    /// <summary>Starts an audit of every partition of which this node is a primary, within the limits for audits. Null while the node starts.</summary>
    /// <param name="wait">How long to wait for the audits to end; 0 to return at once.</param>
    /// <param name="cancel">Cancels the wait. The audits continue.</param>
    ValueTask<NodeAudits?> AuditNowAsync(TimeSpan wait, CancellationToken cancel);

    /// <summary>Checks the rules of docs/architecture.md on all replicas, and changes nothing. Null while the node starts.</summary>
    /// <exception cref="TimeoutException">The check takes longer than <paramref name="wait"/>, or too many checks are waiting.</exception>
    ValueTask<NodeInvariants?> CheckInvariantsAsync(TimeSpan wait, CancellationToken cancel);

    /// <summary>For tests: damages a key in this node's replica. False if there was nothing to damage.</summary>
    /// <param name="key">The key.</param>
    /// <param name="n">Its bucket type's n_val.</param>
    /// <param name="kind">The kind of damage; null to save the key's state, which a later call can resurrect.</param>
    /// <param name="onDisk">Whether to write the damage to disk, too.</param>
    ValueTask<bool> DamageAsync(Key key, int n, DamageKind? kind, bool onDisk);
}

/// <summary>The audits of a node.</summary>
/// <param name="Node">The node's name.</param>
/// <param name="Partitions">The status of each partition, ordered by n_val and number.</param>
public sealed record NodeAudits(string Node, ImmutableArray<AuditStatus> Partitions)
{
    /// <summary>True if an audit is running or was requested.</summary>
    public bool IsRunning => Partitions.Any(partition => partition.IsRunning);
}

/// <summary>The results of the invariant checks of a node's replicas, ordered by n_val and partition.</summary>
public sealed record NodeInvariants(string Node, ImmutableArray<ReplicaInvariants> Replicas);
