using GossipCluster.Core.Cluster.Membership;

namespace GossipCluster.Actors.Removal;

/// <summary>What this node intends to do about unreachable members, for every thread of the process to read.</summary>
public sealed class RemovalPlans
{
    private volatile IReadOnlyList<RemovalPlan> _current = [];

    /// <summary>One plan for each unreachable member of this node's region. None if <c>remove-dead-after</c> is off.</summary>
    public IReadOnlyList<RemovalPlan> Current
    {
        get => _current;
        internal set => _current = value;
    }
}
