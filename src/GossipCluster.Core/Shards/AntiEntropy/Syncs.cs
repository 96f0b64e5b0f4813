using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards.AntiEntropy;

/// <summary>The shard's side of pairwise sync: reports to the <see cref="SyncSchedule"/>, and runs the syncs that it orders.</summary>
internal sealed class Syncs(ShardContext shard, HostedReplicas replicas, RepairPacing pacing, SyncSources sources) : ShardPart
{
    // How long a peer that failed during a full transfer may take to come back and resume it.
    private static readonly TimeSpan TransferKeptFor = TimeSpan.FromMinutes(10);

    private readonly Dictionary<(HostedReplica Hosted, NodeName Peer), PeerSync> _peers = [];

    /// <summary>The number of running syncs.</summary>
    public int RunningCount { get; private set; }

    /// <summary>The number of syncs that wait for their turn.</summary>
    public int DueCount { get; private set; }

    /// <summary>Syncs that ended with nothing left to send, since the start.</summary>
    public long Completed { get; private set; }

    /// <summary>Syncs that ended because the peer stopped answering, since the start.</summary>
    public long Broken { get; private set; }

    /// <summary>Returns the record of a replica's sync with a peer.</summary>
    public PeerSync Of(HostedReplica hosted, NodeName node)
    {
        if (_peers.TryGetValue((hosted, node), out var known)) return known;
        var peer = new PeerSync();
        _peers.Add((hosted, node), peer);
        return peer;
    }

    /// <summary>An operator requests that every replica syncs with every peer now, within the limits.</summary>
    public void RequestAll()
    {
        foreach (var hosted in replicas.All.Where(hosted => hosted.Protocol.IsPrimary))
        {
            foreach (var node in PeersOf(hosted)) Of(hosted, node).IsRequested = true;
        }

        ReportChange();
    }

    public override void AddRoutes(Routes routes)
    {
        routes.On<RepairOrder.Survey>((_, _) => ReportSurvey());
        routes.On<RepairOrder.StartSync>((_, order) => Start(replicas[order.Replica], order.Peer));
        routes.On<RepairOrder.ConfirmEqual>((_, order) => ConfirmEqual(replicas[order.Replica], order));
        routes.On<RepairOrder.SendClock>((_, order) => SendClock(replicas[order.Replica], order.Peer));
        routes.On<RepairOrder.ShowDue>((_, order) => DueCount = order.Count);
        routes.On<ReplicaEffect.Synced>((at, synced) => Complete(replicas[at.Replica], synced.Peer));
        routes.On<ReplicaEffect.SyncPostponed>((at, postponed) => Postpone(replicas[at.Replica], postponed.Peer));
        routes.On<ReplicaEffect.SyncAwaited>((at, awaited) => Hurry(replicas[at.Replica], awaited.Peer));
    }

    /// <summary>A new primary requests its data at once and does not wait for an offer.</summary>
    public override void ViewChanged(ShardView before)
    {
        if (shard.View.HasRing && (!before.HasRing || before.Ring.Version != shard.View.Ring.Version)) ReportChange();
    }

    /// <summary>A node that is back is compared at once, whatever is known about it.</summary>
    internal override void ReachabilityChanged(NodeName node, bool isReachable)
    {
        var isPeer = false;
        foreach (var hosted in replicas.All)
        {
            isPeer |= hosted.Protocol.Role is { IsPrimary: true } role && (role.IsNew || role.Primaries.Contains(node));
            if (!_peers.TryGetValue((hosted, node), out var peer)) continue;
            peer.LostAt = isReachable ? null : shard.Now;
            peer.IsCaughtUp = false;
            if (isReachable) peer.IsUntried = true;
            else BreakOff(hosted, node);
        }

        if (isPeer) ReportChange();
    }

    internal override void Review()
    {
        foreach (var ((hosted, node), peer) in _peers)
        {
            if (shard.Now - peer.LostAt >= TransferKeptFor) hosted.Protocol.Transfers.EndTo(node);
        }

        foreach (var (hosted, node) in pacing.FindSilent()) BreakOff(hosted, node);
        foreach (var hosted in replicas.All.Where(hosted => hosted.Protocol.Role is { IsPrimary: true, HasSynced: true }))
        {
            var watermarks = hosted.Protocol.Watermarks;
            foreach (var node in watermarks.OtherPrimaries)
                Of(hosted, node).NoteLacking(hosted.Replica.Clock, watermarks.KnownTo(node), shard.Now);
        }
    }

    /// <summary>A primary that is still new also asks nodes that are no primaries, because they may hold its data.</summary>
    private IEnumerable<NodeName> PeersOf(HostedReplica hosted) =>
        hosted.Protocol.Role.IsNew ? sources.Of(hosted) : hosted.Protocol.Watermarks.OtherPrimaries;

    private void ReportChange() => shard.Effects.Report(new SyncsChanged(shard.Index));

    private void ReportSurvey()
    {
        var primaries = replicas.All.Where(hosted => shard.View.HasRing && hosted.Protocol.IsPrimary);
        shard.Effects.Report(new SyncSurvey(shard.Index, [.. primaries.Select(SurveyOf)]));
    }

    private ReplicaSurvey SurveyOf(HostedReplica hosted)
    {
        var role = hosted.Protocol.Role;
        var peers = PeersOf(hosted).Where(shard.Rules.SyncsWith).Select(node => SurveyOf(hosted, node));
        return new ReplicaSurvey(hosted.Address, role.Watermarks.RingVersion, hosted.Replica.Clock, [.. peers])
        {
            HasSynced = role.HasSynced,
            IsNew = role.IsNew,
            WasAlone = role.WasAlone,
            IsGateway = !role.Primaries.TakeWhile(node => node != shard.Self).Intersect(role.LocalPrimaries).Any(shard.Reaches),
        };
    }

    private PeerSurvey SurveyOf(HostedReplica hosted, NodeName node)
    {
        var role = hosted.Protocol.Role;
        var peer = Of(hosted, node);
        return new PeerSurvey(node)
        {
            IsReachable = shard.Reachable.Contains(node),
            IsPrimary = role.Primaries.Contains(node),
            IsLocal = role.IsLocal(node),
            SeemsEqual = role.Watermarks.KnownTo(node).Equals(hosted.Replica.Clock),
            IsUntried = peer.IsUntried,
            IsCaughtUp = peer.IsCaughtUp,
            IsRequested = peer.IsRequested,
            IsRunning = peer.IsRunning,
        };
    }

    private void Start(HostedReplica hosted, NodeName node)
    {
        var peer = Of(hosted, node);
        if (peer.IsRunning) return;
        if (!hosted.Protocol.IsPrimary || !shard.Reachable.Contains(node))
        {
            shard.Effects.Report(new SyncEnded(shard.Index, hosted.Address, node));
            return;
        }

        peer.IsRunning = true;
        peer.IsUntried = false;
        peer.IsRequested = false;
        peer.IsPostponed = false;
        RunningCount++;
        pacing.NoteStart(hosted, node);
        hosted.Protocol.Sync.Start(node);
    }

    /// <summary>Counts like a sync that had nothing to send.</summary>
    private void ConfirmEqual(HostedReplica hosted, RepairOrder.ConfirmEqual equal)
    {
        if (equal.RingVersion != hosted.Protocol.Watermarks.RingVersion || !shard.Reachable.Contains(equal.Peer)) return;
        var peer = Of(hosted, equal.Peer);
        peer.IsUntried = false;
        NoteCaughtUp(peer);

        // After later changes, the peer has probably reported a newer clock.
        if (!hosted.Replica.Clock.Equals(equal.Clock)) return;
        var stamp = new Stamp(equal.Clock, equal.RingVersion, IsPrimary: true, HasSynced: true, IsUpToDate: true, IsRingConfirmed: true);
        hosted.Protocol.Receive(equal.Peer, new PeerMessage.Know(stamp));
    }

    private void SendClock(HostedReplica hosted, NodeName node) =>
        shard.Effects.Send(node, hosted.Address, new PeerMessage.Know(hosted.Protocol.Commit.Stamp));

    /// <summary>Pulls the changes of a peer whose write waits for them.</summary>
    private void Hurry(HostedReplica hosted, NodeName node)
    {
        // Pulls do not take turns. Several transfers would share the memory that is left, and none might reach its end.
        if (shard.Memory.IsShort) return;

        // A replica receives one transfer at a time, so the write also waits for the transfer from another peer.
        var protocol = hosted.Protocol;
        if (protocol.Transfers.Source is { } source && source != node && protocol.Role.IsLocal(source)) hosted.Pull(source);
        hosted.Pull(node);
    }

    /// <summary>A peer needs a full transfer, but another one sends one or was asked for one.</summary>
    private void Postpone(HostedReplica hosted, NodeName node)
    {
        Of(hosted, node).IsPostponed = true;
        End(hosted, node, isComplete: false);
    }

    /// <summary>A new primary resumes its postponed syncs at once. Its transfer may have come from a node that had only a part.</summary>
    private void Complete(HostedReplica hosted, NodeName node)
    {
        End(hosted, node, isComplete: true);
        if (hosted.Protocol.Role is not { IsPrimary: true, IsNew: true } || hosted.Protocol.Transfers.Source is not null) return;

        var postponed = PeersOf(hosted).Select(peer => Of(hosted, peer)).Where(peer => peer.IsPostponed).ToList();
        foreach (var peer in postponed)
        {
            peer.IsPostponed = false;
            peer.IsUntried = true;
        }

        if (postponed.Count > 0) ReportChange();
    }

    private void BreakOff(HostedReplica hosted, NodeName node)
    {
        pacing.NoteBreak(hosted, node);
        hosted.Protocol.Transfers.EndFrom(node);
        End(hosted, node, isComplete: false);
    }

    /// <summary>A sync has ended, with nothing left to send or without an answer.</summary>
    private void End(HostedReplica hosted, NodeName node, bool isComplete)
    {
        var peer = Of(hosted, node);
        if (isComplete) NoteCaughtUp(peer);
        if (!peer.IsRunning) return;

        peer.IsRunning = false;
        RunningCount--;
        if (isComplete) Completed++;
        else Broken++;
        shard.Effects.Report(new SyncEnded(shard.Index, hosted.Address, node));
    }

    private void NoteCaughtUp(PeerSync peer)
    {
        peer.SyncedAt = shard.Now;
        peer.IsCaughtUp = true;
    }
}
