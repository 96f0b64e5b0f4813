using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Audit;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Invariants;

namespace GossipCluster.Core.Shards.Operations;

/// <summary>Receives the findings of audits and invariant checks, for logs and metrics.</summary>
public interface IAuditJournal
{
    /// <summary>The items in these leaves of the hash tree have changed without a write.</summary>
    void Corruption(ReplicaAddress replica, IReadOnlyList<int> leaves);

    /// <summary>Replicas had different items for a key although their clocks were equal.</summary>
    void Found(ReplicaAddress replica, AuditFinding finding);

    /// <summary>An audit that a peer started repaired a key here, or failed to.</summary>
    void RepairedForPeer(ReplicaAddress replica, NodeName peer, Key key, RepairResult result);

    /// <summary>An invariant check found violations of the kernel's rules.</summary>
    /// <param name="replica">The replica.</param>
    /// <param name="count">The number of violations.</param>
    /// <param name="violations">The first violations.</param>
    void Broken(ReplicaAddress replica, long count, IReadOnlyList<Violation> violations);

    /// <summary>An audit that this node started has ended.</summary>
    void Ended(ReplicaAddress replica, AuditReport report, long bytes);
}
