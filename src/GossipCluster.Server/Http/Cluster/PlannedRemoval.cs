using System.Text.Json;
using GossipCluster.Actors.Hosting;

namespace GossipCluster.Node.Http.Cluster;

/// <summary>What <c>remove-dead-after</c> does with an unreachable member.</summary>
/// <param name="Node">The member.</param>
/// <param name="DueInMs">The time until this node votes for its removal.</param>
/// <param name="HeldBy">The guard that holds the removal back; null for none.</param>
/// <param name="Sentence">The same for people.</param>
internal sealed record PlannedRemoval(string Node, long DueInMs, string? HeldBy, string Sentence)
{
    /// <summary>Null if there is no plan for the node.</summary>
    public static PlannedRemoval? Of(NodeState node)
    {
        if (node.Removal is not { } plan) return null;
        var guard = plan.Hold is { } hold ? JsonNamingPolicy.KebabCaseLower.ConvertName(hold.Guard.ToString()) : null;
        return new PlannedRemoval(plan.Node.Text, (long)plan.DueIn.TotalMilliseconds, guard, plan.Sentence);
    }

    /// <summary>Null if there are no plans.</summary>
    public static PlannedRemoval[]? AllOf(ClusterState state) =>
        state.Nodes.Select(Of).OfType<PlannedRemoval>().ToArray() is { Length: > 0 } plans ? plans : null;
}
