using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;

namespace GossipCluster.Core.Cluster.Membership;

/// <summary>What a node does next to enter the ring.</summary>
public enum EnterStep
{
    /// <summary>The node is in the ring.</summary>
    Entered,

    /// <summary>The node knows its cluster, and was never in the ring with this disk: it offers its ring entry to the members.</summary>
    Enter,

    /// <summary>An operator removed the node from the ring: it stays out.</summary>
    StayOut,

    /// <summary>The node knows no cluster: it asks its seeds, and repeats the question.</summary>
    AskSeeds,

    /// <summary>The node knows no cluster, is the first seed, and no other seed knows one: it forms the cluster.</summary>
    Form,
}

/// <summary>Decides how a node enters the ring and when it joins Akka.Cluster alone.</summary>
/// <remarks>
/// Only the first seed forms a cluster. Two clusters with the same name and number of partitions merge when they meet, unless
/// <see cref="ClusterOrigin"/> forbids it. So a first seed that has lost its disk and formed a new cluster finds its way back.
/// <para>
/// A node that has other seeds but is alone in its ring may be such a seed. Until a second node joins, it only adds stock to limits, and
/// settles no ids. If the first other primary that it meets has already synced with others, the cluster is older than this node's disk. The
/// node then syncs like a new primary.
/// </para>
/// </remarks>
public static class EnterDecision
{
    /// <summary>Returns the next step.</summary>
    /// <param name="knowsCluster">The node knows a cluster entry, from its disk or from a peer.</param>
    /// <param name="standing">The standing of this node in the ring that it knows.</param>
    /// <param name="mayForm">The node is the first of its seeds, or has no seeds, and enough seeds know no cluster.</param>
    /// <param name="hasAllAnswers">Every other seed has answered that it knows no cluster either.</param>
    /// <param name="waited">The time since the node first asked its seeds.</param>
    /// <param name="seedTimeout">How long the first seed waits for the others.</param>
    public static EnterStep Next(
        bool knowsCluster, RingStanding standing, bool mayForm, bool hasAllAnswers, TimeSpan waited, TimeSpan seedTimeout)
    {
        if (knowsCluster)
        {
            return standing switch
            {
                RingStanding.Member => EnterStep.Entered,
                RingStanding.Left => EnterStep.StayOut,
                _ => EnterStep.Enter,
            };
        }

        return mayForm && (hasAllAnswers || waited >= seedTimeout) ? EnterStep.Form : EnterStep.AskSeeds;
    }

    /// <summary>
    /// Returns true if a node that has not joined Akka.Cluster must join itself, so that others can join it. If the node is the only member of the
    /// ring, the first seed does that at once and any other node after the seed timeout. Otherwise it is, after the timeout, the node with the least
    /// name among the ring members that it can reach, and only if none of these has joined.
    /// </summary>
    /// <remarks>
    /// A node that enters a newly formed cluster may at first see only itself in the ring; it waits for the other members. A node that reaches no
    /// other member of a larger ring waits too. In both cases, joining itself would split the cluster.
    /// </remarks>
    /// <param name="self">This node.</param>
    /// <param name="isFirstSeed">The node is the first of its seeds, or has no seeds.</param>
    /// <param name="isLate">The node has tried to join others for the seed timeout.</param>
    /// <param name="isAlone">The ring that the node knows has no other member.</param>
    /// <param name="reachable">The other ring members that answer, and whether each has joined.</param>
    public static bool JoinsItself(NodeName self, bool isFirstSeed, bool isLate, bool isAlone, IReadOnlyCollection<(NodeName Node, bool IsJoined)> reachable)
    {
        ArgumentNullException.ThrowIfNull(reachable);
        if (isAlone) return isFirstSeed || isLate;
        return isLate && reachable.Count > 0 && reachable.All(peer => !peer.IsJoined && self < peer.Node);
    }
}
