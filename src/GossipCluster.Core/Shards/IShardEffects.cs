using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Audit;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards;

/// <summary>The effects of a <see cref="Shard"/>. The shard calls these methods in order while it processes one input.</summary>
/// <remarks>
/// An implementation queues the effect and returns. It must not call the shard back. Messages to one node keep their order. Any message
/// may be lost: the shard sends again or repairs whatever matters.
/// </remarks>
public interface IShardEffects
{
    /// <summary>Writes a batch to disk. Answered by <see cref="Shard.Durable"/> or <see cref="Shard.Lost"/>.</summary>
    void Persist(ReplicaAddress replica, Batch batch);

    /// <summary>Writes a small value under a name to disk. An empty value deletes the name.</summary>
    void PutFact(string name, ReadOnlyMemory<byte> value);

    /// <summary>Sends a message to the same replica on another node.</summary>
    void Send(NodeName to, ReplicaAddress replica, PeerMessage message);

    /// <inheritdoc cref="Send(NodeName, ReplicaAddress, PeerMessage)"/>
    void Send(NodeName to, ReplicaAddress replica, CoordinationMessage message);

    /// <inheritdoc cref="Send(NodeName, ReplicaAddress, PeerMessage)"/>
    /// <returns>The size of the message in bytes; 0 if messages have no size.</returns>
    int Send(NodeName to, ReplicaAddress replica, AuditProtocol.Message message);

    /// <summary>Answers a request of this node. Called once for each request number.</summary>
    /// <param name="request">The number that came with the request.</param>
    /// <param name="reply">Its type depends on the request: see the methods of <see cref="Shard"/>.</param>
    void Reply(ulong request, object? reply);

    /// <summary>Delivers a part of a listing.</summary>
    /// <param name="request">The request number. <see cref="Reply"/> ends the listing.</param>
    /// <param name="names">Names that were not delivered before; null for a partition in which no primary answered.</param>
    void ReplyPart(ulong request, IReadOnlyList<string>? names);

    /// <summary>Delivers changes to a reader of the change feed on this node.</summary>
    void Notify(in FeedNotice notice);
}
