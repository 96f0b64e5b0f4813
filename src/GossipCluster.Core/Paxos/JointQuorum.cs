using System.Text;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Placement;

namespace GossipCluster.Core.Paxos;

/// <summary>The answers that a round needs: a majority of the voters, and a majority of the primaries.</summary>
/// <remarks>
/// The two differ while new primaries get their data. The voters make a round exclusive. The primaries have the plain writes, and
/// readers ask them.
/// </remarks>
internal sealed record JointQuorum(NodeName[] Voters, NodeName[] Primaries)
{
    /// <summary>All nodes whose answers can count, the primaries first.</summary>
    public NodeName[] Nodes { get; } = [.. Primaries.Union(Voters)];

    /// <summary>False if the voters are the primaries.</summary>
    public bool IsJoint => Nodes.Length != Voters.Length || Nodes.Length != Primaries.Length;

    public bool IsMetBy(Func<NodeName, bool> hasAnswered) =>
        Voters.Count(hasAnswered) > Voters.Length / 2 && Primaries.Count(hasAnswered) > Primaries.Length / 2;

    /// <summary>A hash that does not depend on the order of the nodes.</summary>
    public static long HashOf(IEnumerable<NodeName> nodes) =>
        nodes.Aggregate(0L, (hash, node) => hash ^ (long)(KeyHash.Of(Encoding.UTF8.GetBytes(node.Text)) >> 2));
}
