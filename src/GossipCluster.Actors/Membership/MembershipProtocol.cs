using Akka.Actor;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;

namespace GossipCluster.Actors.Membership;

/// <summary>How actors of a node follow the ring and its members. The metadata actor answers these messages.</summary>
public static class MembershipProtocol
{
    /// <summary>From any local actor: send me each <see cref="ViewChanged"/>. The present view comes at once.</summary>
    /// <param name="Subscriber">Its subscription ends when it stops.</param>
    /// <param name="Peers">Send each <see cref="PeerState"/> too.</param>
    public sealed record Subscribe(IActorRef Subscriber, bool Peers = false) : INoSerializationVerificationNeeded;

    /// <summary>To subscribers that asked for it: whether links reach a peer, and on which side of a split it is in Akka.Cluster.</summary>
    public sealed record PeerState(NodeName Node, bool IsReachable, ClusterSide ClusterSide) : INoSerializationVerificationNeeded;

    /// <summary>From the membership actor: this node's own side in Akka.Cluster. No reply.</summary>
    public sealed record SideChanged(ClusterSide ClusterSide) : INoSerializationVerificationNeeded;

    /// <summary>To the links: all members of Akka.Cluster that do not answer the heartbeats of this node. No reply.</summary>
    /// <remarks>
    /// Links on demand do not probe the connections of Akka.Remote. One useless connection would block every change of the membership.
    /// </remarks>
    public sealed record SilentMembers(IReadOnlyList<Address> Addresses) : INoSerializationVerificationNeeded;
}
