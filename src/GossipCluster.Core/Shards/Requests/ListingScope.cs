using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Core.Shards.Requests;

/// <summary>What the listings of one request share in one shard, so that the members are not asked for each partition.</summary>
internal sealed class ListingScope
{
    // Data can move to an empty member in a ring that this node has not seen yet.
    private static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(5);

    private readonly Dictionary<NodeName, Inventory> _inventories = [];
    private long? _ringVersion;
    private TimeSpan _startedAt;

    /// <summary>False if the members must be asked for their inventories.</summary>
    public bool IsCurrent(long ringVersion, TimeSpan now) => ringVersion == _ringVersion && now - _startedAt < Lifetime;

    public void StartOver(long ringVersion, TimeSpan now)
    {
        _ringVersion = ringVersion;
        _startedAt = now;
        _inventories.Clear();
    }

    public void Add(Inventory inventory) => _inventories[inventory.Node] = inventory;

    /// <summary>False only for a member whose inventory shows that it holds nothing of a partition.</summary>
    public bool MayHold(NodeName node, ReplicaAddress address) => _inventories.GetValueOrDefault(node)?.FindEmpty(address) is null;
}
