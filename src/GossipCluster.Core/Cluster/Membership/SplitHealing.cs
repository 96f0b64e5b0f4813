using System.Collections.Immutable;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;

namespace GossipCluster.Core.Cluster.Membership;

/// <summary>What a node knows about another ring member when it checks for a split of Akka.Cluster.</summary>
/// <param name="Node">The name of the member.</param>
/// <param name="IsReachable">The member is reachable over its link.</param>
/// <param name="IsMember">The current ActorSystem of the member is on this node's side. A former ActorSystem does not count.</param>
/// <param name="ClusterSide">The side that the member last reported for itself.</param>
public readonly record struct SplitPeer(NodeName Node, bool IsReachable, bool IsMember, ClusterSide ClusterSide);

/// <summary>What a node does about a split of Akka.Cluster.</summary>
public enum SplitState
{
    /// <summary>There is no split.</summary>
    One,

    /// <summary>There seems to be a split, or its sides have changed, but not for long enough to act.</summary>
    Unsettled,

    /// <summary>This node's side stays. The nodes of the other sides will join it.</summary>
    Stays,

    /// <summary>This node's side gives way, but another node moves first.</summary>
    WaitsForTurn,

    /// <summary>This node's side gives way, but a ring member is unreachable or has not joined any side. If one more node were away, a quorum could be lost.</summary>
    WaitsForOthers,

    /// <summary>This node's side gives way and it is this node's turn, but the node moved a short time ago.</summary>
    WaitsForInterval,

    /// <summary>This node leaves its side now and joins the side that stays.</summary>
    Moves,
}

/// <summary>The result of a check for a split.</summary>
/// <param name="Standing">What the node does.</param>
/// <param name="Other">The side that stays or, if that is this node's own side, the largest of the others. <c>default</c> with <see cref="SplitState.One"/>.</param>
/// <param name="Nodes">The nodes to wait for or, with <see cref="SplitState.Moves"/>, the nodes of the side to join; sorted by name.</param>
public sealed record SplitVerdict(SplitState Standing, ClusterSide Other, ImmutableArray<NodeName> Nodes)
{
    /// <summary>There is no split, so there is nothing to do.</summary>
    public static readonly SplitVerdict One = new(SplitState.One, default, []);
}

/// <summary>Decides when a node leaves its side of a split Akka.Cluster to join the side that stays. Nodes that see the same state decide the same.</summary>
/// <remarks>
/// <code>
///   sides of all reachable nodes --Best--> the side that stays
///   nodes of all other sides, greatest name first --> whose turn it is, one node at a time
///   all ring members are reachable and have joined a side, for splitAfter --> the node moves
/// </code>
/// No node moves while the network is cut, because then some nodes are unreachable. Only one node is away at a time: the node that moves is away
/// itself, and the next node waits until it has joined a side again. While a ring member is down, healing waits. That does no harm, because data does not depend on it.
/// <para>
/// An ActorSystem can join only once, so two Akka.Clusters never merge, and DistributedData and DistributedPubSub would stay split. A node
/// that moves is away for some seconds, because its shards restart too. Moving them to the new ActorSystem would need code that seldom
/// runs, and an ActorSystem of their own would double the cost of an idle node.
/// </para>
/// </remarks>
/// <param name="self">This node.</param>
/// <param name="splitAfter">How long the state must have been unchanged before a node moves.</param>
/// <param name="restartIntervalMin">The least time between two moves of this node.</param>
/// <param name="movedBefore">When this node last moved, on the clock of <see cref="Decide"/>; null if it has not moved since the process started.</param>
public sealed class SplitHealing(NodeName self, TimeSpan splitAfter, TimeSpan restartIntervalMin, TimeSpan? movedBefore)
{
    private SplitVerdict _seen = SplitVerdict.One;
    private TimeSpan _seenSince;

    /// <summary>Returns what the node does now.</summary>
    /// <param name="own">This node's side.</param>
    /// <param name="peers">All other members of the ring, reachable or not.</param>
    /// <param name="now">The time of a monotonic clock.</param>
    public SplitVerdict Decide(ClusterSide own, IReadOnlyCollection<SplitPeer> peers, TimeSpan now)
    {
        ArgumentNullException.ThrowIfNull(peers);
        var verdict = Judge(own, peers);
        if (verdict.Standing != _seen.Standing || verdict.Other.Least != _seen.Other.Least) (_seen, _seenSince) = (verdict, now);
        if (verdict.Standing == SplitState.One) return verdict;
        if (now - _seenSince < splitAfter) return verdict with { Standing = SplitState.Unsettled, Nodes = [] };
        if (verdict.Standing == SplitState.Moves && now - movedBefore < restartIntervalMin) return verdict with { Standing = SplitState.WaitsForInterval, Nodes = [self] };
        return verdict;
    }

    private SplitVerdict Judge(ClusterSide own, IReadOnlyCollection<SplitPeer> peers)
    {
        var strangers = peers.Where(peer => peer is { IsReachable: true, IsMember: false, ClusterSide.IsJoined: true } && peer.ClusterSide.Least != own.Least).ToList();
        if (!own.IsJoined || strangers.Count == 0) return SplitVerdict.One;

        var other = SplitDecision.Best(strangers.Select(peer => peer.ClusterSide));
        if (!SplitDecision.Yields(own, other)) return new SplitVerdict(SplitState.Stays, other, []);

        var absent = peers.Where(peer => !peer.IsReachable || !peer.ClusterSide.IsJoined).Select(peer => peer.Node).Order().ToImmutableArray();
        if (absent.Length > 0) return new SplitVerdict(SplitState.WaitsForOthers, other, absent);

        var last = peers.Where(peer => peer.ClusterSide.Least != other.Least).Select(peer => peer.Node).Append(self).Max();
        return last == self
            ? new SplitVerdict(SplitState.Moves, other, [.. strangers.Where(peer => peer.ClusterSide.Least == other.Least).Select(peer => peer.Node).Order()])
            : new SplitVerdict(SplitState.WaitsForTurn, other, [last]);
    }
}
