using System.Collections.Immutable;
using GossipCluster.Actors.Load;
using GossipCluster.Actors.Membership;
using GossipCluster.Actors.Metadata;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Membership;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Cluster.Placement;

namespace GossipCluster.Actors.Hosting;

/// <summary>The cluster as this node sees it, and changes of its ring. Safe for many threads.</summary>
public interface ICluster
{
    /// <summary>The random number of the cluster; 0 while this node does not know it. Another cluster with the same name has another one.</summary>
    ulong Id { get; }

    /// <summary>What this node knows now. It asks no other node.</summary>
    ClusterState State { get; }

    /// <summary>Which cluster this one continues, and whether a restore runs. Cheap enough for each request.</summary>
    ClusterHistory History { get; }

    /// <summary>The region whose primaries decide for a bucket type.</summary>
    string HomeOf(string type);

    /// <summary>Changes the metadata. When the task ends, the change is durable on this node and on its way to the others.</summary>
    ValueTask<ChangeReply> ChangeAsync(MetadataProtocol.ICommand command, CancellationToken cancel);

    /// <summary>How far this node is with moving data after the last change of the ring; null if it does not know yet.</summary>
    ValueTask<HandoffState?> HandoffAsync(CancellationToken cancel);
}

/// <summary>The cluster as one node sees it.</summary>
/// <param name="Self">This node.</param>
/// <param name="Ring">Empty until a ring is known.</param>
/// <param name="NVals">The n_vals in use, ascending.</param>
/// <param name="Nodes">Members of the ring and those that have left it, by name.</param>
public sealed record ClusterState(NodeName Self, Ring Ring, ImmutableArray<int> NVals, ImmutableArray<NodeState> Nodes)
{
    /// <inheritdoc cref="Core.Shards.Hosting.ShardView.IsProvisional"/>
    public bool IsProvisional { get; init; }

    /// <summary>Null if the cluster never had a verified backup.</summary>
    public LastBackup? LastBackup { get; init; }

    /// <summary>Null unless the cluster waits for the first backup of a schedule.</summary>
    public ExpectedBackup? ExpectedBackup { get; init; }

    /// <summary>The last report of each node about its memory.</summary>
    public ImmutableDictionary<NodeName, MemoryReport> Memory { get; init; } = ImmutableDictionary<NodeName, MemoryReport>.Empty;

    /// <summary>Makes estimates for changes of the <see cref="Ring"/>.</summary>
    public MemoryEstimator NewEstimator()
    {
        var reachable = Nodes.Where(node => node.IsReachable).Select(node => node.Member.Name).ToHashSet();
        return new MemoryEstimator(Ring, Memory, reachable.Contains);
    }

    /// <summary>The node of that name; null if it was never in the ring.</summary>
    public NodeState? Find(NodeName name) => Nodes.FirstOrDefault(node => node.Member.Name == name);
}

/// <summary>A node that is or was in the ring.</summary>
/// <param name="Member">Name, weight and zone; the last ones for a node that left.</param>
/// <param name="Standing">Whether it is in the ring or left it.</param>
/// <param name="IsReachable">Whether links reach it; true for this node.</param>
/// <param name="Facts">The facts that it last published about itself; null for none.</param>
/// <param name="Akka">Its status in Akka.Cluster, in lower case, as in <c>weaklyup</c>; null if it is no member there.</param>
/// <param name="IsUnreachableInAkka">Whether Akka.Cluster considers it unreachable.</param>
public sealed record NodeState(RingMember Member, RingStanding Standing, bool IsReachable, PeerFacts? Facts, string? Akka, bool IsUnreachableInAkka)
{
    /// <summary>True if the cluster removed it by itself.</summary>
    public bool WasDead { get; init; }

    /// <summary>When the cluster removes it, or why not. Null unless it is an unreachable member of this node's region.</summary>
    public RemovalPlan? Removal { get; init; }

    /// <summary>How long it has been unreachable; null if it is reachable, or has not been since this node started.</summary>
    public TimeSpan? UnreachableFor { get; init; }

    /// <summary>Its last load report; null for none.</summary>
    public NodeLoad? Load { get; init; }

    /// <summary>The age of that report.</summary>
    public TimeSpan LoadAge { get; init; }
}
