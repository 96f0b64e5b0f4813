using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Shards;

/// <summary>Collects the clocks of a read quorum. A replica that has all their dots has every acknowledged write, and can run commands on its own copy (docs/design.md#0043).</summary>
/// <param name="peers">The other reachable primaries, in the order in which to ask them.</param>
/// <param name="needed">How many up-to-date replicas must answer.</param>
/// <param name="hedgeAt">When to ask all peers.</param>
/// <param name="endsAt">When to continue without the missing answers.</param>
internal sealed class ReadBarrier(List<NodeName> peers, int needed, TimeSpan hedgeAt, TimeSpan endsAt)
{
    // The first peers were asked. A peer that has answered leaves the list.
    private int _asked;
    private int _needed = needed;

    public DotSet Clock { get; private set; } = DotSet.Empty;

    public TimeSpan NextDeadline => _asked < peers.Count && hedgeAt < endsAt ? hedgeAt : endsAt;

    public bool IsPassed(TimeSpan now) => _needed <= 0 || peers.Count == 0 || now >= endsAt;

    /// <summary>The next peer to ask; null if enough were asked for now.</summary>
    public NodeName? NextPeer(TimeSpan now) => _asked < peers.Count && (_asked < _needed || now >= hedgeAt) ? peers[_asked++] : null;

    /// <summary>A peer has answered, refused, or become unreachable.</summary>
    public void Receive(NodeName peer, DotSet clock, bool counts)
    {
        var index = peers.IndexOf(peer);
        if (index < 0) return;
        peers.RemoveAt(index);
        if (index < _asked) _asked--;
        if (counts) _needed--;
        Clock = Clock.Union(clock);
    }
}
