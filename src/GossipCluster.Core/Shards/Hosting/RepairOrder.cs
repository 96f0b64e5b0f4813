using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Shards.Hosting;

/// <summary>What the actors of anti-entropy ask of a shard. The shard ignores an order that its present state has outdated.</summary>
internal abstract record RepairOrder
{
    private RepairOrder()
    {
    }

    /// <summary>Answered by <see cref="SyncSurvey"/>.</summary>
    public sealed record Survey : RepairOrder;

    /// <summary>Fetch from a peer what a replica lacks. Answered by <see cref="SyncEnded"/>.</summary>
    public sealed record StartSync(ReplicaAddress Replica, NodeName Peer) : RepairOrder;

    /// <summary>A summary has shown that a peer has the same clock as a replica had in its survey.</summary>
    public sealed record ConfirmEqual(ReplicaAddress Replica, NodeName Peer, long RingVersion, DotSet Clock) : RepairOrder;

    /// <summary>Send a peer the clock of a replica, so that the peer can trim its log.</summary>
    public sealed record SendClock(ReplicaAddress Replica, NodeName Peer) : RepairOrder;

    /// <summary>So many syncs of the shard wait for their turn. For operators.</summary>
    public sealed record ShowDue(int Count) : RepairOrder;

    /// <summary>The shard's share of the node's repair budget.</summary>
    /// <param name="BytesPerSecond">The share.</param>
    /// <param name="IsSlowdown">True if the budget was lowered because clients had to wait.</param>
    public sealed record SetRate(long BytesPerSecond, bool IsSlowdown) : RepairOrder;

    /// <summary>Offer the hints of a replica to one of its primaries, which then fetches them.</summary>
    public sealed record OfferHints(ReplicaAddress Replica, NodeName Target) : RepairOrder;
}
