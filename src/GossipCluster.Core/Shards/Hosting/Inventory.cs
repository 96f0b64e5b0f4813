using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Shards.Coordination;

namespace GossipCluster.Core.Shards.Hosting;

/// <summary>Says of which partitions of this shard another node held something, at some time after it was asked.</summary>
/// <param name="node">That node.</param>
/// <param name="ring">The ring that this node saw when it asked.</param>
internal sealed class Inventory(NodeName node, Ring ring)
{
    // By the index of the node's shard.
    private readonly Dictionary<int, InventoryReply> _replies = [];

    public NodeName Node => node;

    public Ring Ring => ring;

    /// <summary>How many shards the node has; null before its first reply.</summary>
    public int? ShardCount { get; private set; }

    /// <summary>Takes the reply of the shard that owns a partition. Ignores it if the node has restarted with other shards.</summary>
    public void Add(int partition, InventoryReply reply)
    {
        ShardCount ??= reply.ShardCount;
        if (reply.ShardCount == ShardCount) _replies.TryAdd(partition % reply.ShardCount, reply);
    }

    /// <summary>True if the shard that owns a partition has replied.</summary>
    public bool Covers(int partition) => ShardCount is { } count && _replies.ContainsKey(partition % count);

    /// <summary>Null if the node must be asked itself.</summary>
    public EmptyReplica? FindEmpty(ReplicaAddress address)
    {
        if (ShardCount is not { } count || !_replies.TryGetValue(address.Partition % count, out var reply)) return null;
        if (reply.Held.Contains(address.Partition) || ring.IsPrimary(node, address.Partition, address.N)) return null;
        return new EmptyReplica(reply.Ring, reply.RefusedUpTo, reply.Uptime);
    }
}
