using System.Collections.Immutable;
using Akka.Actor;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Actors.Membership;

/// <summary>What the node knows of the cluster: who holds what, and the last known address of every member. Immutable; every change makes a new one.</summary>
/// <param name="Self">This node.</param>
/// <param name="Ring">Empty until a ring is known. The version is a fingerprint of all ring entries with their epochs: rings of equal versions are equal.</param>
/// <param name="Peers">What other members reported about themselves; not all may be there.</param>
public sealed record ClusterView(NodeName Self, Ring Ring, ImmutableDictionary<NodeName, PeerFacts> Peers) : ShardView(Self, Ring), INoSerializationVerificationNeeded
{
    /// <summary>Which other clusters of this name may exchange anything with this one.</summary>
    public Lineage Lineage { get; init; } = Lineage.None;

    /// <summary>True if the ring has too many members for permanent links. Periodic messages must then not go to all of them.</summary>
    public bool IsLarge { get; init; }

    /// <summary>The <see cref="PeerFacts.Start"/> of each node, also outside the ring, whose last known version is too old.</summary>
    public ImmutableDictionary<NodeName, long> OldProcesses { get; init; } = [];

    /// <inheritdoc/>
    public override bool Can(NodeName peer, Capability capability) =>
        Peers.TryGetValue(peer, out var facts) && facts.Capabilities.Has(capability);

    /// <inheritdoc/>
    public override bool HasReported(NodeName peer) => Peers.ContainsKey(peer);

    /// <summary>True if this very process has reported a version that is too old. A later one may have been upgraded.</summary>
    public bool IsTooOld(NodeName peer, long start) => OldProcesses.TryGetValue(peer, out var oldStart) && oldStart == start;
}

/// <summary>The facts that a node last published about itself. Only that node writes them; the greatest incarnation wins.</summary>
/// <param name="Incarnation">Grows with each start of the node.</param>
/// <param name="Remote">Where its ActorSystem listens.</param>
/// <param name="Http">Its HTTP address as others may use it.</param>
/// <param name="Version">The version of the product.</param>
public sealed record PeerFacts(long Incarnation, Address Remote, string Http, string Version)
{
    /// <summary>The uid of its ActorSystem. It distinguishes the present member of Akka.Cluster from earlier ones of the same node, which are certainly dead. 0 if unknown.</summary>
    public int Uid { get; init; }

    /// <summary>What it supports beyond what every node does.</summary>
    public Capabilities Capabilities { get; init; }

    /// <summary>The incarnation that links and dissemination use, see <see cref="LocalNode.Start"/>; 0 if unknown.</summary>
    public long Start { get; init; }
}

/// <summary>To subscribers (<see cref="MembershipProtocol.Subscribe"/>): the present view.</summary>
public sealed record ViewChanged(ClusterView View) : INoSerializationVerificationNeeded;
