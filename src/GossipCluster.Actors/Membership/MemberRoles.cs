using Akka.Cluster;
using GossipCluster.Core.Causality;

namespace GossipCluster.Actors.Membership;

/// <summary>A member of Akka.Cluster carries the name of its node as a role.</summary>
public static class MemberRoles
{
    private const string Prefix = "node:";

    /// <summary>The role of a node.</summary>
    public static string Of(NodeName node) => Prefix + node.Text;

    /// <summary>The nodes that are up in the Akka.Cluster of this node; none unless this node is up.</summary>
    internal static IEnumerable<NodeName> NodesUpIn(Akka.Cluster.Cluster cluster)
    {
        if (!IsUp(cluster.SelfMember)) yield break;
        var state = cluster.State;
        foreach (var member in state.Members.Except(state.Unreachable))
        {
            if (IsUp(member) && TryNodeOf(member, out var node)) yield return node;
        }

        static bool IsUp(Member member) => member.Status is MemberStatus.Up or MemberStatus.WeaklyUp;
    }

    /// <summary>Finds the node of a member.</summary>
    public static bool TryNodeOf(Member member, out NodeName node)
    {
        ArgumentNullException.ThrowIfNull(member);
        foreach (var role in member.Roles)
        {
            if (role.StartsWith(Prefix, StringComparison.Ordinal) && NodeName.TryParse(role[Prefix.Length..], out node)) return true;
        }

        node = default;
        return false;
    }
}
