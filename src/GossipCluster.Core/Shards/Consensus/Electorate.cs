using GossipCluster.Core.Causality;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Regions;

namespace GossipCluster.Core.Shards.Consensus;

/// <summary>The acceptors of one bucket type in one partition: its primaries in the home region, and former ones that vote.</summary>
internal sealed class Electorate
{
    private readonly ConsensusParts _parts;
    private readonly HostedReplica _hosted;
    private readonly string _type;

    public Electorate(ConsensusParts parts, HostedReplica hosted, string type)
    {
        _parts = parts;
        _hosted = hosted;
        _type = type;
        Update();
    }

    /// <inheritdoc cref="GroupView.QuorumId"/>
    public long Id { get; private set; }

    /// <summary>The primaries, in the order in which they are asked to decide.</summary>
    public NodeName[] Nodes { get; private set; } = [];

    public JointQuorum Quorum { get; private set; } = new([], []);

    public int Majority => (Nodes.Length / 2) + 1;

    /// <summary>Those of the nodes that this node can reach, including itself.</summary>
    public IEnumerable<NodeName> Reachable => Nodes.Where(_parts.Shard.Reaches);

    public bool HasMajority
    {
        get
        {
            var reachable = 0;
            foreach (var node in Nodes) reachable += _parts.Shard.Reaches(node) ? 1 : 0;
            return reachable >= Majority;
        }
    }

    /// <summary>Follows the ring and the configuration. Returns true if the acceptors have changed, and not only their order.</summary>
    public bool Update()
    {
        var id = _parts.Voting.QuorumIdOf(_hosted, _type);
        var nodes = Homes.PrimariesOf(_parts.Shard.View, _hosted.Address, _type);
        var hasChanged = id != Id || !nodes.ToHashSet().SetEquals(Nodes);
        Id = id;
        Nodes = nodes;
        Quorum = _parts.Voting.QuorumOf(_hosted, _type);
        return hasChanged;
    }
}
