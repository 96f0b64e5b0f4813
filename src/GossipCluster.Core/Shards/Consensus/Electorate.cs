using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Regions;
using GossipCluster.Core.Shards.Voters;

namespace GossipCluster.Core.Shards.Consensus;

/// <summary>The acceptors of one bucket type in one partition: its primaries in the home region.</summary>
internal sealed class Electorate(ConsensusParts parts, HostedReplica hosted, string type)
{
    /// <inheritdoc cref="ConsensusParts.ElectorateIdOf"/>
    public long Id { get; private set; } = parts.ElectorateIdOf(hosted, type);

    /// <summary>In the order in which they are asked to decide.</summary>
    public NodeName[] Nodes { get; private set; } = Homes.PrimariesOf(parts.Shard.View, hosted.Address, type);

    /// <summary>Null unless the voters differ from <see cref="Nodes"/>.</summary>
    public JointQuorum? Joint { get; private set; } = JointOf(parts, hosted, type);

    public int Majority => (Nodes.Length / 2) + 1;

    /// <summary>Those of the nodes that this node can reach, including itself.</summary>
    public IEnumerable<NodeName> Reachable => Nodes.Where(parts.Shard.Reaches);

    public bool HasMajority => Reachable.Count() >= Majority;

    /// <summary>True for an acceptor, and for a former one that still votes.</summary>
    public bool Includes(NodeName node) => (Joint?.Nodes ?? Nodes).Contains(node);

    /// <summary>True if the answers of these nodes win a round.</summary>
    public bool IsMetBy(Func<NodeName, bool> answers) => Joint?.IsMetBy(answers) ?? Nodes.Count(answers) >= Majority;

    /// <summary>Follows the ring and the list of voters. Returns true if the acceptors have changed, and not only their order.</summary>
    public bool Update()
    {
        var id = parts.ElectorateIdOf(hosted, type);
        var nodes = Homes.PrimariesOf(parts.Shard.View, hosted.Address, type);
        var hasChanged = id != Id || !nodes.ToHashSet().SetEquals(Nodes);
        Id = id;
        Nodes = nodes;
        Joint = JointOf(parts, hosted, type);
        return hasChanged;
    }

    private static JointQuorum? JointOf(ConsensusParts parts, HostedReplica hosted, string type) =>
        parts.Voting.UsesLists && parts.Voting.QuorumOf(hosted, type) is { IsJoint: true } quorum ? quorum : null;
}
