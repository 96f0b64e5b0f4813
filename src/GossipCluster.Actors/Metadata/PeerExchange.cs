using GossipCluster.Actors.Membership;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Cluster.Placement;

namespace GossipCluster.Actors.Metadata;

/// <summary>What this node knows of its peers while it exchanges metadata with them: which ones links reach, and on which side of a split each is.</summary>
internal sealed class PeerExchange(NodeName self, OwnCluster cluster)
{
    private readonly SortedSet<NodeName> _reachable = [];
    private readonly HashSet<NodeName> _everReached = [];
    private readonly SortedDictionary<NodeName, ClusterSide> _sides = [];
    private readonly HashSet<NodeName> _met = [];
    private NodeName? _preferred;
    private int _nextPeer = Random.Shared.Next(Ring.MembersMax);

    /// <summary>Peers that links reach.</summary>
    public IReadOnlySet<NodeName> Reachable => _reachable;

    /// <summary>The peers that a link has reached at any time.</summary>
    public IReadOnlySet<NodeName> EverReached => _everReached;

    /// <summary>This node's side in Akka.Cluster. Every message carries it.</summary>
    public ClusterSide OwnSide { get; set; }

    /// <summary>All peers that were reachable or sent something since this actor started.</summary>
    public IEnumerable<MembershipProtocol.PeerState> States => _reachable.Union(_sides.Keys).Select(StateOf);

    /// <summary>The state of one peer.</summary>
    public MembershipProtocol.PeerState StateOf(NodeName peer) => new(peer, _reachable.Contains(peer), _sides.GetValueOrDefault(peer));

    /// <summary>True if this changes the peer's state.</summary>
    public bool SetReachable(NodeName peer, bool isReachable)
    {
        if (isReachable) _everReached.Add(peer);
        return isReachable ? _reachable.Add(peer) : _reachable.Remove(peer);
    }

    /// <summary>True if this changes the peer's state.</summary>
    public bool SetSide(NodeName peer, ClusterSide side)
    {
        if (_sides.TryGetValue(peer, out var known) && known == side) return false;
        _sides[peer] = side;
        return true;
    }

    /// <summary>True the first time for each peer.</summary>
    public bool Meet(NodeName peer) => _met.Add(peer);

    /// <summary>This peer gets the next digest, because it may have been on the other side of a split.</summary>
    public void Prefer(NodeName peer) => _preferred = peer;

    /// <summary>The peers that get the next digests. They take turns, so that a digest reaches each peer however large the cluster is.</summary>
    public IEnumerable<NodeName> NextForDigest(int countMax)
    {
        var peers = _reachable.ToList();
        var count = Math.Min(countMax, peers.Count);
        if (_preferred is { } preferred && _reachable.Contains(preferred))
        {
            count--;
            yield return preferred;
        }

        _preferred = null;
        for (; count > 0; count--) yield return peers[_nextPeer++ % peers.Count];
    }

    /// <summary>The binary form of a message, with the facts about its sender that every message carries.</summary>
    /// <param name="table">What is on this node's disk.</param>
    /// <param name="message">The message.</param>
    public byte[] Write(MetadataTable table, MetadataMessage message)
    {
        var envelope = new MetadataEnvelope(self, cluster.Identity, table.Find(MetadataName.Cluster) is not null, OwnSide, message);
        return (envelope with { Origin = table.Lineage.Own }).ToBytes();
    }
}
