using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Audit;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Shards.Hosting;

/// <summary>What leaves a shard, apart from replies.</summary>
/// <remarks>
/// An implementation queues the effect and returns. It must not call the shard back. Messages to one node keep their order. Any message
/// may be lost: the shard sends again or repairs whatever matters.
/// </remarks>
internal interface IShardEffects
{
    /// <summary>Writes a batch to disk. Answered by <see cref="ShardPart.Durable"/> or <see cref="ShardPart.Lost"/>.</summary>
    void Persist(ReplicaAddress replica, Batch batch);

    /// <summary>Reads rows. Each load is answered by <see cref="RowLoads.End"/>, unless the disk hangs.</summary>
    void Load(RowLoad load);

    /// <summary>Asks for a snapshot of a replica soon. No answer: the shard asks again if it still needs one.</summary>
    void AskForSnapshot(ReplicaAddress replica);

    /// <summary>Deletes the rows of a replica up to a complete snapshot, except the needed ones. No answer.</summary>
    void SweepRows(ReplicaAddress replica, long set, IReadOnlyList<long> needed);

    /// <summary>Writes a small value under a name to disk. An empty value deletes the name.</summary>
    void PutFact(string name, ReadOnlyMemory<byte> value);

    /// <summary>Sends a message to the same replica on another node.</summary>
    void Send(NodeName to, ReplicaAddress replica, PeerMessage message);

    /// <inheritdoc cref="Send(NodeName, ReplicaAddress, PeerMessage)"/>
    void Send(NodeName to, ReplicaAddress replica, CallMessage message);

    /// <inheritdoc cref="Send(NodeName, ReplicaAddress, PeerMessage)"/>
    /// <returns>The size of the message in bytes; 0 if messages have no size.</returns>
    int Send(NodeName to, ReplicaAddress replica, AuditProtocol.Message message);

    /// <summary>Delivers changes to a reader of the change feed on this node.</summary>
    void Notify(in FeedNotice notice);

    /// <summary>Sends a report to this node's actors of anti-entropy.</summary>
    void Report(RepairReport report);

    /// <summary>A request that another node has forwarded has ended here. For telemetry only.</summary>
    void Coordinated(NodeName origin, Key key, Operation operation, RequestTimer timer)
    {
    }
}

/// <summary>Takes the reply to one request of this node. It must not call the shard back.</summary>
public interface IReply<in T>
{
    /// <summary>Passes the reply to whoever waits for it.</summary>
    void Send(T reply);
}

/// <summary>Takes the parts of a listing: names that were not added before, or null for a partition in which no primary answered.</summary>
internal interface IListReply
{
    void Add(IReadOnlyList<string>? names);

    void End();
}
