using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Core.Shards.Requests;

/// <summary>What the listings of one request share in one shard, so that each member is asked once which partitions it holds.</summary>
internal sealed class ListingScope
{
    /// <summary>The ring in which the members were asked; null before that.</summary>
    public long? RingVersion { get; private set; }

    /// <summary>Null for a member that was asked and has not answered.</summary>
    public Dictionary<NodeName, Inventory?> Inventories { get; } = [];

    /// <summary>After a change of the ring, data moves to nodes that had none.</summary>
    public void StartOver(long ringVersion)
    {
        RingVersion = ringVersion;
        Inventories.Clear();
    }

    /// <summary>False for a member that holds nothing of a partition, and for a silent one that is no primary.</summary>
    public bool MayHold(NodeName node, ReplicaAddress address, bool isPrimary) =>
        isPrimary || !Inventories.TryGetValue(node, out var inventory) || (inventory is not null && inventory.FindEmpty(address) is null);
}
