using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Core.Shards.Regions;

/// <summary>
/// Limits a replica's syncs with other regions, so that a change crosses to each about once (docs/design.md#anti-entropy).
/// </summary>
/// <remarks>
/// The <i>gateway</i> is the first reachable primary of a region. It fetches, and the other primaries get the data from it. They only
/// send their clocks, so that their peers can trim their logs.
/// </remarks>
internal sealed class RegionSync(TimeSpan interval, ShardRules rules)
{
    // After so many intervals, other primaries fetch too. The gateway may be the only node that cannot reach the other region.
    private const int IntervalsOfGateway = 30;

    // While writes go on, a clock in every interval could take more bytes than the writes.
    private const int IntervalsOfClock = 5;

    // For each peer: since when a sync has been due but left to the gateway, and the clock that it was last sent instead.
    private readonly Dictionary<NodeName, TimeSpan> _leftToGatewayAt = [];
    private readonly Dictionary<NodeName, (DotSet Clock, TimeSpan At)> _sent = [];

    /// <summary>True if two syncs must not run together, because both would bring the same changes from other regions.</summary>
    public static bool AreRivals(in PeerSurvey one, in PeerSurvey other) => IsRemotePrimary(one) && IsRemotePrimary(other);

    /// <summary>True if a sync that is due may start.</summary>
    public bool MayFetch(ReplicaSurvey replica, in PeerSurvey peer, TimeSpan now)
    {
        if (peer.IsLocal) return true;
        if (!rules.FetchesFromRegions && !replica.IsNew) return false;

        // The own region refills a lost disk.
        if (!replica.HasSynced && replica.Peers.Any(IsUnaskedNeighbor)) return false;
        if (replica.IsGateway) return true;

        _leftToGatewayAt.TryAdd(peer.Node, now);
        var hasWaited = now - _leftToGatewayAt[peer.Node] >= IntervalsOfGateway * interval;
        return replica.HasSynced && (replica.IsNew || hasWaited);
    }

    /// <summary>True if a peer is to get the replica's clock now. A peer that does not fetch learns it in no other way.</summary>
    public bool TakeClockTurn(ReplicaSurvey replica, in PeerSurvey peer, bool isAtRest, TimeSpan now)
    {
        var confirms = isAtRest && peer.SeemsEqual && IsRemotePrimary(peer);
        if (!confirms && !_leftToGatewayAt.ContainsKey(peer.Node)) return false;

        if (_sent.TryGetValue(peer.Node, out var last))
        {
            var isTooSoon = !isAtRest && now - last.At < IntervalsOfClock * interval;
            if (isTooSoon || replica.Clock.Equals(last.Clock)) return false;
        }

        _sent[peer.Node] = (replica.Clock, now);
        return true;
    }

    /// <summary>The replica has been compared with a peer.</summary>
    public void NoteCompared(NodeName peer) => _leftToGatewayAt.Remove(peer);

    /// <summary>A peer is unreachable. What it was sent may be lost.</summary>
    public void Forget(NodeName peer)
    {
        _leftToGatewayAt.Remove(peer);
        _sent.Remove(peer);
    }

    private static bool IsRemotePrimary(in PeerSurvey peer) => peer is { IsLocal: false, IsPrimary: true };

    private static bool IsUnaskedNeighbor(PeerSurvey peer) =>
        peer is { IsLocal: true, IsPrimary: true, IsReachable: true, IsCaughtUp: false };
}
