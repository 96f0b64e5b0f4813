using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Shards;

/// <summary>The nodes that vote for one bucket type in one partition: its primaries in the home region, in one ring.</summary>
internal sealed class Electorate
{
    private readonly ShardContext _shard;

    public Electorate(ShardContext shard, ReplicaAddress replica, string type)
    {
        var ring = shard.View.Ring;
        var home = ring.Regions.IndexOf(shard.View.HomeOf(type), 0, StringComparer.Ordinal);
        (_shard, Ring) = (shard, ring.Version);
        Nodes = home < 0 ? [] : [.. ring.PreferenceList(replica.Partition).Regions[home].Take(replica.N)];
    }

    public long Ring { get; }

    /// <summary>In the order in which they are asked to decide.</summary>
    public NodeName[] Nodes { get; }

    public int Majority => (Nodes.Length / 2) + 1;

    /// <summary>Those of the nodes that this node can reach, including itself.</summary>
    public IEnumerable<NodeName> Reachable => Nodes.Where(node => node == _shard.Self || _shard.Reachable.Contains(node));

    public bool HasMajority => Reachable.Count() >= Majority;
}
