using System.Collections.Immutable;
using Akka.Actor;
using GossipCluster.Actors.Membership;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;

namespace GossipCluster.Actors.Links;

/// <summary>What survives a restart of <see cref="LinksActor"/>: the receivers of messages, and what they know.</summary>
internal sealed class LinkState
{
    public Dictionary<MessageKind, List<IActorRef>> Subscribers { get; } = [];

    public ImmutableArray<IActorRef> Shards { get; set; } = [];

    public ClusterView? View { get; set; }

    /// <summary>Decides whose frames are read at all.</summary>
    public Lineage Lineage { get; set; } = Lineage.None;

    public required ClusterClock Clock { get; init; }

    public Notices Notices { get; } = new();

    /// <summary>Peers that subscribers know as reachable.</summary>
    public HashSet<NodeName> Reachable { get; } = [];
}
