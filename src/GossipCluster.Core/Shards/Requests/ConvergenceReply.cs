using System.Collections.Immutable;

namespace GossipCluster.Core.Shards.Requests;

/// <summary>Which primaries have everything that a context token covers.</summary>
/// <param name="Replicas">All primaries, in the order of the preference list.</param>
public sealed record ConvergenceReply(ImmutableArray<ReplicaConvergence> Replicas)
{
    /// <summary>True if all primaries have everything.</summary>
    public bool IsConverged => Replicas.All(replica => replica.Has);
}

/// <summary>The state of one primary.</summary>
/// <param name="Node">The primary's node.</param>
/// <param name="IsReachable">Whether this node's link can reach it.</param>
/// <param name="Has">Whether it confirmed that all of it is durable there.</param>
public sealed record ReplicaConvergence(string Node, bool IsReachable, bool Has);
