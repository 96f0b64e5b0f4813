using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Rounds;

namespace GossipCluster.Core.Shards.Replication;

/// <summary>Takes the effects of a <see cref="ReplicaProtocol"/>, and answers its questions about the node. Never calls it back.</summary>
internal interface IReplicaHost : IRoundHost
{
    /// <summary>This node refuses writes with ids from before then (<see cref="WriteId.MadeAt"/>). Never decreases.</summary>
    long RefusedUpTo { get; }

    /// <summary>How far <see cref="RefusedUpTo"/> is behind a node's clock.</summary>
    TimeSpan RetryWindow { get; }

    /// <summary>The time after which a message either was delivered or never will be.</summary>
    TimeSpan MessageLifetimeMax { get; }

    /// <summary>How long this node has been running on its present data.</summary>
    TimeSpan Uptime { get; }

    /// <summary>When the oldest id was made that a node has given to a write which still runs here. Such ids do not expire.</summary>
    /// <remarks>A proposal that may still be written counts as such a write: <see cref="Ballots.SettlesUpTo"/>.</remarks>
    long OldestRunningId { get; }

    /// <summary>True to report <see cref="ReplicaEffect.Sealed"/>.</summary>
    bool SendsEarly { get; }

    /// <summary>Returns the nodes that were removed from the ring, and from which data may still arrive.</summary>
    IEnumerable<NodeName> FindDeparted();

    /// <summary>The <see cref="Uptime"/>; null if the peer cannot read it in an answer.</summary>
    TimeSpan? UptimeFor(NodeName peer);

    /// <summary>True if nobody waits for a node any more before expired data is deleted.</summary>
    bool IsLongAway(NodeName node);

    /// <summary>True if the replica is a fallback and its node has no room for more hints.</summary>
    bool RefusesHints();

    /// <summary>Sends a message to the replica of the same partition on another node.</summary>
    void Send(NodeName to, PeerMessage message);

    /// <summary>False if a request for repairs must wait. The shard then starts it again when the rate permits it.</summary>
    bool MayRequest(NodeName peer, bool isTransfer);

    /// <summary>Makes the batch durable. Answered by <see cref="ReplicaProtocol.Durable"/> or <see cref="ReplicaProtocol.Lost"/>.</summary>
    void Persist(Batch batch);

    /// <summary>Queues an effect for another part of the shard.</summary>
    void Report(ReplicaEffect effect);

    /// <summary>Calls a part when the inputs of this turn are done.</summary>
    void AtEndOfTurn(ITurnEnd part);
}

/// <summary>A part that gathers work during a turn of the loop, and does it once at the end.</summary>
internal interface ITurnEnd
{
    void EndTurn();
}
