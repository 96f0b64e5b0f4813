using System.Collections.Immutable;
using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Cluster.Dissemination;

/// <summary>All members of the cluster, each with its latest known incarnation. Immutable, so that the nodes of a simulation can share one.</summary>
public sealed class MemberList
{
    /// <summary>The empty list.</summary>
    public static readonly MemberList Empty = new([]);

    private readonly ImmutableArray<PeerId> _peers;
    private readonly Dictionary<NodeName, int> _places;

    private MemberList(ImmutableArray<PeerId> peers)
    {
        _peers = peers;
        _places = new Dictionary<NodeName, int>(peers.Length);
        for (var place = 0; place < peers.Length; place++) _places.Add(peers[place].Node, place);
    }

    /// <summary>The number of members.</summary>
    public int Count => _peers.Length;

    /// <summary>The members, sorted by name.</summary>
    public ImmutableArray<PeerId> Peers => _peers;

    /// <summary>Creates a list. If a node occurs with several incarnations, the latest counts.</summary>
    public static MemberList Of(IEnumerable<PeerId> peers)
    {
        ArgumentNullException.ThrowIfNull(peers);
        return new MemberList([.. peers.GroupBy(peer => peer.Node).Select(incarnations => incarnations.Max()).Order()]);
    }

    /// <summary>Returns true if exactly this incarnation of a node is a member.</summary>
    public bool Contains(PeerId peer) => _places.TryGetValue(peer.Node, out var place) && _peers[place].Epoch == peer.Epoch;

    /// <summary>Returns true if the list has a later incarnation of the node.</summary>
    public bool KnowsLater(PeerId peer) => _places.TryGetValue(peer.Node, out var place) && _peers[place].Epoch > peer.Epoch;

    /// <summary>Picks a random member other than the node itself; null if there is none. O(1) unless it picks the node itself and must pick again.</summary>
    internal PeerId? PickOther(NodeName self, Random random)
    {
        if (Count == 0 || (Count == 1 && _peers[0].Node == self)) return null;
        while (true)
        {
            var peer = _peers[random.Next(Count)];
            if (peer.Node != self) return peer;
        }
    }
}
