using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Regions;

namespace GossipCluster.Core.Shards.Consensus;

/// <summary>The acceptors of one bucket type in one partition: its primaries in the home region.</summary>
internal sealed class Electorate(ShardContext shard, ReplicaAddress replica, string type)
{
    /// <summary>The version of the ring from which they were chosen.</summary>
    public long Ring { get; private set; } = shard.View.Ring.Version;

    /// <summary>In the order in which they are asked to decide.</summary>
    public NodeName[] Nodes { get; private set; } = Homes.PrimariesOf(shard.View, replica, type);

    public int Majority => (Nodes.Length / 2) + 1;

    /// <summary>Those of the nodes that this node can reach, including itself.</summary>
    public IEnumerable<NodeName> Reachable => Nodes.Where(shard.Reaches);

    public bool HasMajority => Reachable.Count() >= Majority;

    /// <summary>Chooses the nodes again if the ring has changed. Returns whether it has.</summary>
    public bool FollowRing()
    {
        if (Ring == shard.View.Ring.Version) return false;
        Ring = shard.View.Ring.Version;
        Nodes = Homes.PrimariesOf(shard.View, replica, type);
        return true;
    }
}
