using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards;

/// <summary>Limits the syncs with other regions, so that a change crosses to a region about once (docs/design.md#0047).</summary>
/// <remarks>
/// The <i>gateway</i> is the first reachable primary of a region. It fetches, and the other primaries get the data from it.
/// </remarks>
internal sealed class RegionSync(ShardContext shard)
{
    // After so many intervals, other primaries fetch too. The gateway may be the only node that cannot reach the other region.
    private const int IntervalsOfGateway = 30;

    // While writes go on, a report in every interval could take more bytes than the writes.
    private const int IntervalsOfReport = 5;

    /// <summary>True if a sync that is due may be queued. Otherwise the peer only learns this replica's clock, to trim its log.</summary>
    public bool MayFetch(HostedReplica hosted, NodeName node, bool isNew, bool isAtRest)
    {
        var role = hosted.Protocol.Role;
        if (role.IsLocal(node)) return true;
        if (!shard.Rules.FetchesFromRegions && !isNew) return false;

        // The own region refills a lost disk.
        if (!role.HasSynced && role.LocalPrimaries.Any(local => shard.Reachable.Contains(local) && !hosted.PeerOf(local).IsCaughtUp))
            return false;
        if (hosted.Candidates.FirstReachablePrimary == shard.Self) return true;

        var peer = hosted.PeerOf(node);
        peer.LeftToGatewayAt ??= shard.Now;
        var hasWaited = shard.Now - peer.LeftToGatewayAt >= IntervalsOfGateway * shard.Options.Repair.SyncInterval;
        if (role.HasSynced && (isNew || hasWaited)) return true;
        if (isAtRest || shard.Now - peer.ReportedAt >= IntervalsOfReport * shard.Options.Repair.SyncInterval) Report(hosted, node, peer);
        return false;
    }

    /// <summary>The replica equals a peer. A peer in another region may not fetch, so it learns that only from a report.</summary>
    public void Confirm(HostedReplica hosted, NodeName node)
    {
        if (IsRemotePrimary(hosted, node)) Report(hosted, node, hosted.PeerOf(node));
    }

    /// <summary>True while the replica fetches from another region. A second sync would bring the same changes again.</summary>
    public static bool MustWait(HostedReplica hosted, NodeName node) =>
        IsRemotePrimary(hosted, node) && hosted.Peers.Any(peer => peer.Value.IsRunning && IsRemotePrimary(hosted, peer.Key));

    private static bool IsRemotePrimary(HostedReplica hosted, NodeName node) =>
        !hosted.Protocol.Role.IsLocal(node) && hosted.Protocol.Role.Primaries.Contains(node);

    private void Report(HostedReplica hosted, NodeName node, PeerSync peer)
    {
        if (hosted.Replica.Clock.Equals(peer.Reported)) return;
        (peer.Reported, peer.ReportedAt) = (hosted.Replica.Clock, shard.Now);
        shard.Effects.Send(node, hosted.Address, new PeerMessage.Know(hosted.Protocol.Commit.Stamp));
    }
}
