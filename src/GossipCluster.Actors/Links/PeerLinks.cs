using Akka.Event;
using GossipCluster.Actors.Membership;
using GossipCluster.Core.Causality;

namespace GossipCluster.Actors.Links;

/// <summary>The link to each peer. It reports which peers are reachable, and lets their clocks judge that of this node.</summary>
internal sealed class PeerLinks(
    NodeName self, long incarnation, LinkOptions options, LinkState state, LinkDelivery delivery, ILoggingAdapter log)
{
    // Peers that are joining, or that have left the ring and hand off their data.
    private const int NewPeersMax = 256;

    // Unfinished messages of the largest size, over all peers.
    private const int LargeMessagesMax = 4;

    private readonly Dictionary<NodeName, PeerLink> _links = [];
    private readonly ReassemblyRoom _room = new(LargeMessagesMax * (long)options.MessageBytesMax);

    public Dictionary<NodeName, PeerLink>.ValueCollection All => _links.Values;

    public IEnumerable<NodeName> Reachable => All.Where(link => link.IsReachable).Select(link => link.Peer);

    /// <summary>Creates the link if there is none.</summary>
    public PeerLink To(NodeName peer)
    {
        if (_links.TryGetValue(peer, out var known)) return known;
        var link = new PeerLink(self, peer, incarnation, options, _room);
        _links[peer] = link;
        return link;
    }

    public IEnumerable<PeerLink> At(string address) => All.Where(link => link.Address == address);

    public bool HasRoomFor(NodeName peer) =>
        _links.ContainsKey(peer) || _links.Count < NewPeersMax + (state.View?.Ring.Members.Length ?? 0);

    /// <summary>Takes the addresses of the peers from a view.</summary>
    public void Locate(ClusterView view)
    {
        state.View = view;
        if (view.Lineage.Own is not null) state.Lineage = view.Lineage;
        foreach (var (name, facts) in view.Peers)
        {
            if (name != self) To(name).Locate(facts.Incarnation, facts.Remote.ToString());
        }

        JudgeClock();
    }

    /// <summary>After a restart of the actor, every peer is unreachable until its next frame.</summary>
    public void Restart()
    {
        foreach (var peer in state.Reachable) delivery.Report(new LinkProtocol.ReachabilityChanged(peer, false));
        state.Reachable.Clear();
        if (state.View is { } view) Locate(view);
    }

    /// <summary>A node that left the ring and is unreachable gets no more heartbeats. If it comes back, it connects to this node.</summary>
    public void RemoveDeparted()
    {
        if (state.View is not { HasRing: true } view) return;
        foreach (var gone in All.Where(link => !link.IsReachable && !view.Ring.Contains(link.Peer)).ToArray()) _links.Remove(gone.Peer);
    }

    public void Judge(PeerLink link)
    {
        if (link.Judge(NodeClock.Now)) Announce(link);
    }

    /// <summary>The last connection to an address has ended.</summary>
    public void Break(string address)
    {
        foreach (var link in At(address))
        {
            if (link.Break()) Announce(link);
        }
    }

    public void JudgeClock()
    {
        var members = state.View?.Ring.Members.Select(member => member.Name).ToHashSet() ?? [];
        if (!state.Clock.Judge(self, members)) return;
        if (state.Clock.MachineAhead is not { } ahead) log.Info("The clock of this machine is right again, and the node uses it");
        else log.Warning("The clock of this machine is off by {Ahead}. The node uses the time of the cluster instead", ahead);
    }

    private void Announce(PeerLink link)
    {
        log.Info("{Node} is {Reachability}", link.Peer, link.IsReachable ? "reachable" : "unreachable");
        if (link.IsReachable) state.Reachable.Add(link.Peer);
        else state.Reachable.Remove(link.Peer);
        if (!link.IsReachable) state.Clock.Forget(link.Peer);
        delivery.Report(new LinkProtocol.ReachabilityChanged(link.Peer, link.IsReachable));
    }
}
