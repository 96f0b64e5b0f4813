using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Shards;

/// <summary>
/// Decides which replica syncs with which peer, and when. The same check starts the upkeep of each primary: trimming its log, settling and
/// compaction of ids.
/// </summary>
/// <remarks>
/// Order: peers that were never compared, peers that are back after an outage, peers whose clocks differ, then peers whose last comparison
/// is the oldest. A check is cheap if all replicas are equal.
/// </remarks>
internal sealed class SyncSchedule(ShardContext shard, HostedReplicas replicas, RepairPacing pacing, RegionSync regions, VoterCensus voters)
{
    // How long a peer that failed during a full transfer may take to come back and resume it.
    private static readonly TimeSpan TransferKeptFor = TimeSpan.FromMinutes(10);

    // Until a write with an id is settled, a remove of what it added leaves a note. Such notes are small, and asking costs a message to each member.
    private static readonly TimeSpan SettleInterval = TimeSpan.FromSeconds(30);

    // Expired keys take memory until a round has ended. Only the first primary deletes them, so only it asks this often.
    private static readonly TimeSpan SettleIntervalOfExpired = TimeSpan.FromSeconds(2);

    // A compaction visits all keys and ids of a replica, once for each retired id. After this many visits, other replicas wait for the next check.
    private const long CompactionVisitsPerCheck = 50_000;

    private readonly RepairOptions _options = shard.Options.Repair;
    private readonly PriorityQueue<(HostedReplica Hosted, NodeName Peer), (SyncRank Rank, TimeSpan Since)> _due = new();

    private enum SyncRank
    {
        Never,
        Healed,
        Differs,
        Quiet,
    }

    /// <summary>The number of running syncs.</summary>
    public int RunningCount { get; private set; }

    /// <summary>The number of syncs that wait for their turn.</summary>
    public int DueCount => _due.Count;

    /// <summary>Syncs that ended with nothing left to send, since the start.</summary>
    public long Completed { get; private set; }

    /// <summary>Syncs that ended because the peer stopped answering, since the start.</summary>
    public long Broken { get; private set; }

    /// <summary>Finds the syncs that are due; <see cref="StartDue"/> starts them.</summary>
    public void FindDue()
    {
        var isInWindow = _options.IsInWindow(shard.WallClock);
        var visits = 0L;
        _due.Clear();
        foreach (var hosted in replicas.All)
        {
            SyncedFacts.Note(shard, hosted);
            EndSilent(hosted);
            if (!hosted.Protocol.IsPrimary) continue;
            hosted.Protocol.TrimLog();
            if (visits < CompactionVisitsPerCheck) visits += TryCompactIds(hosted);
            TrySettle(hosted);
            FindDue(hosted, isInWindow);
        }
    }

    /// <summary>Starts as many syncs as may run at once.</summary>
    public void StartDue()
    {
        List<((HostedReplica, NodeName), (SyncRank, TimeSpan))> later = [];
        while (RunningCount < _options.SyncSessionsMax && _due.TryDequeue(out var due, out var rank))
        {
            var peer = due.Hosted.PeerOf(due.Peer);
            if (peer.IsRunning || !shard.Reachable.Contains(due.Peer)) continue;
            if (RegionSync.MustWait(due.Hosted, due.Peer))
            {
                later.Add((due, rank));
                continue;
            }

            (peer.IsRunning, peer.IsHealed, peer.RequestedAt, peer.ReceivedAt) = (true, false, shard.Now, shard.Now);
            peer.LeftToGatewayAt = null;
            RunningCount++;
            due.Hosted.Protocol.Sync.Start(due.Peer);
        }

        _due.EnqueueRange(later);
    }

    /// <summary>Makes the next check compare every replica with every peer.</summary>
    public void MakeAllDue()
    {
        foreach (var peer in replicas.All.SelectMany(hosted => hosted.Peers.Values)) peer.IsHealed = true;
    }

    /// <summary>Makes the next check compare with a node that is back, whatever is known about it.</summary>
    public void SeeReachability(NodeName node, bool isReachable)
    {
        foreach (var hosted in replicas.All)
        {
            if (!hosted.Peers.TryGetValue(node, out var peer)) continue;
            (peer.LostAt, peer.IsCaughtUp, peer.LeftToGatewayAt, peer.Reported) = (isReachable ? null : shard.Now, false, null, null);
            if (isReachable) peer.IsHealed = true;
            else
            {
                pacing.Refund(peer);
                hosted.Protocol.Transfers.EndFrom(node);
                End(hosted, node, isComplete: false);
            }
        }
    }

    /// <summary>A sync has ended, with nothing left to send or without an answer.</summary>
    public void End(HostedReplica hosted, NodeName node, bool isComplete)
    {
        var peer = hosted.PeerOf(node);
        if (isComplete) (peer.SyncedAt, peer.IsCaughtUp) = (shard.Now, true);
        if (!peer.IsRunning) return;
        peer.IsRunning = false;
        RunningCount--;
        if (isComplete) Completed++;
        else Broken++;
    }

    private void FindDue(HostedReplica hosted, bool isInWindow)
    {
        var clock = hosted.Replica.Clock;
        var isAtRest = hosted.ClockSeen is { } before && before.Equals(clock);
        hosted.ClockSeen = clock;
        foreach (var node in PeersOf(hosted))
        {
            if (!shard.Rules.SyncsWith(node)) continue;
            var peer = hosted.PeerOf(node);
            var known = hosted.Protocol.Watermarks.KnownTo(node);
            if (hosted.Protocol.Role.HasSynced) peer.NoteLacking(clock, known, shard.Now);
            if (!shard.Reachable.Contains(node) || peer.IsRunning) continue;
            if (isAtRest && known.Equals(clock)) regions.Confirm(hosted, node);
            if (RankOf(hosted, peer, !known.Equals(clock), isAtRest, isInWindow) is not { } rank) continue;
            if (!regions.MayFetch(hosted, node, IsNew(hosted), isAtRest)) continue;
            _due.Enqueue((hosted, node), (rank, peer.SyncedAt ?? peer.RequestedAt ?? TimeSpan.MinValue));
        }
    }

    /// <summary>A primary that is still new asks every member, because nodes that are no longer primaries may hold its data.</summary>
    private IEnumerable<NodeName> PeersOf(HostedReplica hosted) => IsNew(hosted)
        ? shard.View.Ring.Members.Select(member => member.Name).Where(name => name != shard.Self)
        : hosted.Protocol.Watermarks.OtherPrimaries;

    /// <summary>None of the three implies another, and syncs with the other primaries alone may never bring the missing one.</summary>
    private static bool IsNew(HostedReplica hosted) =>
        hosted.Protocol.Role is not { HasSynced: true, IsUpToDate: true, IsRingConfirmed: true };

    private SyncRank? RankOf(HostedReplica hosted, PeerSync peer, bool differs, bool isAtRest, bool isInWindow)
    {
        if (peer.RequestedAt is not { } requested) return SyncRank.Never;
        if (peer.IsHealed) return IsNew(hosted) ? SyncRank.Never : SyncRank.Healed;
        var since = shard.Now - requested;
        if (IsNew(hosted)) return since >= _options.SyncInterval ? SyncRank.Never : null;

        // While a clock changes, acknowledgements are in transit, and most differences disappear by themselves.
        if (differs) return since >= (isAtRest ? _options.SyncInterval : 10 * _options.SyncInterval) ? SyncRank.Differs : null;
        return isInWindow && since >= _options.SyncQuietInterval ? SyncRank.Quiet : null;
    }

    private void EndSilent(HostedReplica hosted)
    {
        foreach (var (node, peer) in hosted.Peers)
        {
            if (peer.LostAt is { } lost && shard.Now - lost >= TransferKeptFor) hosted.Protocol.Transfers.EndTo(node);
            if (peer.Waits || shard.Now - peer.ReceivedAt < _options.SyncPatience) continue;
            pacing.Refund(peer);
            hosted.Protocol.Transfers.EndFrom(node);
            if (peer.IsRunning) End(hosted, node, isComplete: false);
        }
    }

    private void TrySettle(HostedReplica hosted)
    {
        var isUrgent = hosted.Replica.Cleanup.HasEnded && hosted.Protocol.Role.Primaries[0] == shard.Self
            && !hosted.Protocol.Settling.IsWaiting;
        if (shard.Now - hosted.SettlingTriedAt < (isUrgent ? SettleIntervalOfExpired : SettleInterval))
        {
            hosted.Protocol.Settling.DeleteNotes();
        }
        else
        {
            hosted.SettlingTriedAt = shard.Now;
            hosted.Protocol.Settling.StartRound();
        }
    }

    /// <summary>Returns the number of visits that the compaction takes; 0 if none begins.</summary>
    private long TryCompactIds(HostedReplica hosted)
    {
        if (shard.Now - hosted.CompactionTriedAt < _options.SyncInterval || !shard.HasIdentity) return 0;
        if (hosted.Replica.Compactions.RetiredIds.Count == 0) return 0;
        if (!voters.MayCompact(hosted))
        {
            hosted.Protocol.Ids.Postpone();
            return 0;
        }

        hosted.CompactionTriedAt = shard.Now;
        var visits = (long)hosted.Replica.Compactions.RetiredIds.Count * (hosted.Replica.KeyCount + hosted.Replica.Clock.ReplicaCount);
        return hosted.Protocol.Ids.TryCompact(shard.Now, shard.Options.MessageLifetimeMax) ? visits : 0;
    }
}
