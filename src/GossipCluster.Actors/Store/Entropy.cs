using System.Collections.Immutable;
using GossipCluster.Actors.Links;
using GossipCluster.Core.Shards.AntiEntropy;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Operations;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Actors.Store;

/// <summary>The divergence of a node's replicas, and the progress of the repairs that remove it.</summary>
/// <param name="Node">The node's name.</param>
/// <param name="Replicas">All replicas that the node is a primary of or that hold hints.</param>
/// <param name="Repair">The progress of syncs and transfers.</param>
/// <param name="Hints">The progress of hinted handoff.</param>
public sealed record NodeEntropy(string Node, ImmutableArray<ReplicaEntropy> Replicas, RepairProgress Repair, HintProgress Hints)
{
    /// <summary>The number of changes that this node or another primary still lacks. 0 means that the replicas have converged.</summary>
    public long Dots => Replicas.Sum(replica => replica.Peers.Sum(peer => peer.DotsLacking + peer.DotsAhead));

    /// <summary>How far each other region is behind, in the partitions that this node counts.</summary>
    public ImmutableArray<RegionLag> Regions { get; init; } = [];

    /// <summary>What this node sends to each other region.</summary>
    public IReadOnlyList<RegionBytes> Sent { get; init; } = [];

    /// <summary>Null if every write that this node has coordinated has kept its id.</summary>
    public DroppedIdsReport? DroppedIds { get; init; }

    /// <summary>The memory of the values from disk that were used last.</summary>
    public long RowCacheBytes { get; init; }
}
