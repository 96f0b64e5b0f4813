using System.Collections.Immutable;
using Akka.Actor;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Cluster.Placement;

namespace GossipCluster.Actors.Membership;

/// <summary>This node, as its options and its ActorSystem define it.</summary>
/// <param name="Name">Its name, the same over restarts and on any address.</param>
/// <param name="Cluster">The cluster that it belongs to.</param>
/// <param name="Remote">Where other nodes reach its ActorSystem.</param>
/// <param name="Uid">The uid of its ActorSystem.</param>
/// <param name="Http">Its HTTP address.</param>
/// <param name="Version">The version of the product.</param>
public sealed record LocalNode(NodeName Name, ClusterIdentity Cluster, Address Remote, int Uid, string Http, string Version)
{
    /// <summary>The incarnation that links and dissemination use, greater than at earlier starts: milliseconds since 1970.</summary>
    public long Start { get; init; }

    /// <summary>What it supports. Tests of old and new versions side by side switch some off.</summary>
    public Capabilities Capabilities { get; init; } = Capabilities.All;

    /// <summary>True if the operator has set no number of partitions. That of <see cref="Cluster"/> then only serves to form one.</summary>
    public bool AdoptsPartitions { get; init; }

    /// <summary>Its weight when it first joins the ring. Later only operators change it.</summary>
    public int Weight { get; init; } = RingMember.WeightDefault;

    /// <summary>Its zone when it first joins the ring.</summary>
    public string Zone { get; init; } = string.Empty;

    /// <summary>Its region; empty if the operator gave none.</summary>
    public string Region { get; init; } = string.Empty;

    /// <summary>The nodes to ask for the cluster, in the order that the operator gave. May contain this node.</summary>
    public ImmutableArray<Address> Seeds { get; init; } = [];

    /// <summary>How many seeds, this node included, must know no cluster before this node forms one.</summary>
    public int SeedsToForm { get; init; } = 1;

    /// <summary>All seeds except this node.</summary>
    public IEnumerable<Address> OtherSeeds => Seeds.Where(seed => !IsHere(seed));

    /// <summary>True if this node forms the cluster if no other seed knows one: it is the first seed, or there are no seeds.</summary>
    public bool IsFirstSeed => Seeds.IsEmpty || IsHere(Seeds[0]);

    /// <summary>This node as a member of the ring.</summary>
    public RingMember Member => new(Name, Weight, Zone, Region);

    private bool IsHere(Address address) => address.Port == Remote.Port && string.Equals(address.Host, Remote.Host, StringComparison.OrdinalIgnoreCase);
}
