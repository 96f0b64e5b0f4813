using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards.Regions;

/// <summary>The primaries of the own region that must catch up before their copies of one write count: rule 8 (causal order).</summary>
/// <remarks>
/// After a long cut, a node gets states of keys or a whole partition, which it cannot send as the past of a write. The other primaries
/// may not have them yet. So the write brings these nodes up to date and asks them again, instead of failing. Meanwhile they count as
/// slow. Without regions, a primary that is being filled is not waited for, because a fallback answers much sooner.
/// <para>
/// If the write keeps waiting, these nodes ignore their budget for repairs. The budget exists to keep requests fast, and here it would
/// make them slow.
/// </para>
/// </remarks>
internal sealed class LaggingPeers(ShardContext shard, HostedReplica hosted, Key key, CatchUpOffers offers)
{
    private static readonly TimeSpan PauseMax = TimeSpan.FromMilliseconds(320);

    // Most writes get their quorum from other nodes before the pause is this long. They must not switch the budget off.
    private static readonly TimeSpan HurryFromPause = TimeSpan.FromMilliseconds(80);

    private readonly HashSet<NodeName> _peers = [];
    private TimeSpan _pause = TimeSpan.FromMilliseconds(10);

    /// <summary>When to ask them again; <see cref="TimeSpan.MaxValue"/> if there are none.</summary>
    public TimeSpan DueAt { get; private set; } = TimeSpan.MaxValue;

    /// <summary>A peer lacks the past of the write. False if the write does not wait for it.</summary>
    public bool TryAdd(NodeName peer, Stamp stamp)
    {
        var protocol = hosted.Protocol;
        if (!protocol.IsPrimary || !protocol.Role.LocalPrimaries.Contains(peer)) return false;
        if (!stamp.HasSynced && hosted.Regions.Length <= 1) return false;
        if (!hosted.Replica.IsLarge(key)) protocol.RepairPeer(peer, key, stamp.Clock);
        offers.Offer(hosted, peer);
        if (_pause >= HurryFromPause) offers.Hurry(hosted, peer);

        if (_peers.Count == 0) DueAt = shard.Now + _pause;
        _peers.Add(peer);
        return true;
    }

    /// <summary>Removes and returns the peers to ask again now.</summary>
    public NodeName[] TakeDue()
    {
        if (shard.Now < DueAt) return [];
        NodeName[] due = [.. _peers];
        _peers.Clear();
        DueAt = TimeSpan.MaxValue;
        if (_pause < PauseMax) _pause *= 2;
        return due;
    }
}

/// <summary>Asks <see cref="LaggingPeers"/> to sync, at most once an interval, because many writes may wait for the same sync.</summary>
internal sealed class CatchUpOffers(ShardContext shard)
{
    // A pull must be renewed before it ends.
    private static readonly TimeSpan HurryInterval = HostedReplica.PullTimeout / 2;

    private readonly Dictionary<(HostedReplica Hosted, NodeName Peer), TimeSpan> _nextAt = [];
    private readonly Dictionary<(HostedReplica Hosted, NodeName Peer), TimeSpan> _nextHurryAt = [];

    public void Offer(HostedReplica hosted, NodeName peer)
    {
        if (shard.Now < _nextAt.GetValueOrDefault((hosted, peer))) return;
        _nextAt[(hosted, peer)] = shard.Now + shard.Options.Repair.SyncInterval;
        hosted.Protocol.Sync.Offer(peer);
    }

    /// <summary>Tells a peer that a write waits for its sync.</summary>
    public void Hurry(HostedReplica hosted, NodeName peer)
    {
        if (shard.Now < _nextHurryAt.GetValueOrDefault((hosted, peer)) || !shard.View.Can(peer, Capability.AwaitedSyncs)) return;
        _nextHurryAt[(hosted, peer)] = shard.Now + HurryInterval;
        shard.Effects.Send(peer, hosted.Address, new PeerMessage.Hurry(hosted.Protocol.Commit.Stamp));
    }
}
