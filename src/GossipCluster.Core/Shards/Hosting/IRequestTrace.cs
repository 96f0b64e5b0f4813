using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Core.Shards.Hosting;

/// <summary>Traces one write at its coordinator, for telemetry. Most writes are not traced.</summary>
public interface IWriteTrace
{
    /// <summary>The write calls a node.</summary>
    /// <param name="name">The call: <c>replicate</c> or <c>forward</c>.</param>
    /// <param name="node">The node.</param>
    /// <param name="number">The number that the message will have.</param>
    void Call(string name, NodeName node, ulong number);

    /// <summary>The write is durable on this node.</summary>
    /// <param name="delta">What the write changed; null if it changed nothing.</param>
    /// <param name="isContested">True if readers may not count this copy as a primary's, because the ring is changing.</param>
    void Committed(Delta? delta, bool isContested);

    /// <summary>This node's disk has refused the write, but enough peers have it. <see cref="Acknowledged"/> follows for each.</summary>
    void StoredElsewhere(Delta delta);

    /// <summary>The write is durable on another node.</summary>
    /// <param name="node">The node.</param>
    /// <param name="counts">False if the node may lack earlier writes to the key. Then this is not an acknowledgement.</param>
    /// <param name="isContested">See <see cref="Committed"/>.</param>
    void Acknowledged(NodeName node, bool counts, bool isContested);

    /// <summary>Another node refused a call.</summary>
    void Refused(NodeName node, RefusalReason reason);

    /// <summary>The node that coordinated the write in place of this one reports the outcome.</summary>
    void Relayed(NodeName node, WriteOutcome outcome);

    /// <summary>The write has ended.</summary>
    /// <param name="outcome">A <see cref="WriteOutcome"/>, or a <see cref="WriteReply.Refused"/>.</param>
    void End(object outcome);
}

/// <summary>Traces one read at its coordinator, for telemetry. Most reads are not traced.</summary>
public interface IReadTrace
{
    /// <summary>This node or another one has answered.</summary>
    void Answered(NodeName node, UInt128 digest, DotSet clock);

    /// <summary>This node or another one gives no answer.</summary>
    void Refused(NodeName node, RefusalReason reason);

    /// <summary>The read has ended.</summary>
    void End(ReadOutcome outcome);
}
