using System.Collections.Immutable;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Cluster.Placement;

namespace GossipCluster.Core.Cluster.Membership;

/// <summary>What a node knows at one moment: the input of <see cref="DeadNodeRemoval"/>.</summary>
/// <param name="Table">The metadata on its disk.</param>
/// <param name="Ring">The ring of that table.</param>
/// <param name="NVals">The n_vals in use; at least one.</param>
/// <param name="Reachable">The other nodes that its links reach.</param>
public sealed record RemovalView(MetadataTable Table, Ring Ring, ImmutableArray<int> NVals, IReadOnlySet<NodeName> Reachable)
{
    /// <summary>True unless this node is known to have finished receiving and handing off data for this ring.</summary>
    public bool IsMoving { get; init; }

    /// <summary>The last report of each node about its memory, this node included.</summary>
    public IReadOnlyDictionary<NodeName, MemoryReport> Memory { get; init; } = ImmutableDictionary<NodeName, MemoryReport>.Empty;

    /// <summary>The members whose first report about their memory has not arrived.</summary>
    public ImmutableArray<NodeName> Unmeasured { get; init; } = [];

    /// <summary>False while this node's disk takes no writes.</summary>
    public bool DiskTakesWrites { get; init; } = true;

    /// <summary>True if links open on demand, so that reports to all members are expensive.</summary>
    public bool IsLarge { get; init; }
}
