using System.Collections.Immutable;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.AntiEntropy;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Regions;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Core.Shards.Voters;

namespace GossipCluster.Core.Shards.Operations;

/// <summary>What one shard reports about its replicas.</summary>
public sealed record ShardEntropy(ImmutableArray<ReplicaEntropy> Replicas, RepairProgress Repair, HintProgress Hints)
{
    /// <summary>How far each other region is behind.</summary>
    public ImmutableArray<RegionLag> Regions { get; init; } = [];

    /// <summary>Null if every write has kept its id.</summary>
    public DroppedIdsReport? DroppedIds { get; init; }

    /// <inheritdoc cref="ShardCounts.RowCacheBytes"/>
    public long RowCacheBytes { get; init; }
}

/// <summary>
/// Measures the divergence of replicas: what other primaries are not known to have, and what they have and this node lacks.
/// </summary>
internal sealed class Divergence(
    ShardContext shard, HostedReplicas replicas, Syncs syncs, RepairPacing pacing, Hints hints, Voting voting, Audits audits,
    DroppedIds droppedIds)
{
    private readonly RegionDivergence _regions = new(shard, replicas);
    private readonly EvictableShares _evictable = new(shard);

    private IEnumerable<HostedReplica> Primaries => replicas.All.Where(hosted => hosted.Protocol.IsPrimary);

    /// <summary>Reports every replica that holds data or should hold data.</summary>
    public ShardEntropy Measure()
    {
        _evictable.Sample(replicas.All);
        var measured = replicas.All.Where(hosted => hosted.Protocol.IsPrimary || !hosted.Replica.Clock.IsEmpty).Select(Measure);
        var repair = new RepairProgress(
            syncs.RunningCount, syncs.DueCount, pacing.WaitingCount, pacing.BytesPerSecond, pacing.ReceivedBytes, syncs.Completed,
            syncs.Broken);
        return new ShardEntropy([.. measured], repair, hints.Progress)
        {
            Regions = _regions.Measure(),
            DroppedIds = droppedIds.Report(shard.Now),
            RowCacheBytes = replicas.All.FirstOrDefault()?.Replica.Durable.Cold.Cache.Bytes ?? 0,
        };
    }

    /// <summary>Returns sums for metrics. Cheap if replicas are equal.</summary>
    public ShardCounts Count()
    {
        var all = replicas.All;
        var withHints = all.Where(hosted => hints.AgeOf(hosted) is not null).ToList();
        var hintProgress = hints.Progress;
        var (dots, age) = CountDifferences();
        return new ShardCounts
        {
            EntropyDots = dots,
            EntropyAgeSeconds = (long)age.TotalSeconds,
            Unsynced = Primaries.Count(hosted => !hosted.Protocol.Role.HasSynced),
            NonVoters = Primaries.Count(hosted => !voting.VotesOnAll(hosted)),
            HeldBytes = replicas.HeldBytes,
            Keys = all.Sum(hosted => (long)hosted.Replica.KeyCount),
            IndexBytes = all.Sum(hosted => hosted.Replica.Durable.IndexBytes),
            IdsDropped = droppedIds.Count,
            LogEntries = all.Sum(hosted => (long)hosted.Replica.Log.EntryCount),
            LogShed = all.Sum(hosted => hosted.Replica.Log.Shed.Deltas + hosted.Replica.Log.Shed.Entries),
            RecordsRefused = all.Sum(hosted => hosted.Protocol.Commit.RecordsRefused),
            Overflowed = all.Sum(hosted => hosted.Protocol.Commit.Overflowed),
            Sessions = syncs.RunningCount,
            PaceBytesPerSecond = pacing.BytesPerSecond,
            RepairedBytes = pacing.ReceivedBytes,
            SyncsCompleted = syncs.Completed,
            SyncsBroken = syncs.Broken,
            Slowdowns = pacing.Slowdowns,
            HintKeys = withHints.Sum(hosted => (long)hosted.Replica.KeyCount),
            HintBytes = hintProgress.Bytes,
            HintAgeSeconds = (long)(withHints.Max(hints.AgeOf)?.TotalSeconds ?? 0),
            HintsDropped = hintProgress.KeysDropped,
            HintsRefused = hintProgress.Refused,
            Regions = _regions.Measure(),
        };
    }

    /// <summary>The changes in which the primaries differ, and how long a reachable one has lacked something.</summary>
    private (long Dots, TimeSpan Age) CountDifferences()
    {
        var dots = 0L;
        var oldest = shard.Now;
        foreach (var hosted in Primaries)
        {
            var clock = hosted.Replica.Clock;
            foreach (var node in hosted.Protocol.Watermarks.OtherPrimaries)
            {
                var known = hosted.Protocol.Watermarks.KnownTo(node);
                if (known.Equals(clock)) continue;
                dots += clock.Except(known).Count + known.Except(clock).Count;
                var peer = syncs.Of(hosted, node);
                if (shard.Reachable.Contains(node) && peer.Lacked is not null && peer.LackingSince < oldest) oldest = peer.LackingSince;
            }
        }

        return (dots, shard.Now - oldest);
    }

    private ReplicaEntropy Measure(HostedReplica hosted)
    {
        var replica = hosted.Replica;
        var clock = replica.Clock;
        var isPrimary = hosted.Protocol.IsPrimary;
        return new ReplicaEntropy(hosted.Address.N, hosted.Address.Partition, isPrimary, hosted.Protocol.Role.HasSynced)
        {
            IsUpToDate = hosted.Protocol.Role.IsUpToDate,
            IsVoter = voting.VotesOnAll(hosted),
            Keys = replica.KeyCount,
            Bytes = replica.HeldBytes,
            KeyBytes = replica.KeyBytes,
            EvictableBytes = _evictable.BytesOf(hosted),
            WarmBytes = shard.Options.Replica.RowFile is null ? 0 : replica.Durable.Keys.FittingBytes.Of(shard.View.DiskTypes),
            ColdBytes = replica.Cooling.ColdBytes,
            QueuedBytes = replica.QueuedBytes,
            LogEntries = replica.Log.EntryCount,
            LogBytes = replica.Log.DeltaBytes,
            UnsettledBytes = replica.Cleanup.UnsettledBytes,
            HintDots = isPrimary ? 0 : clock.Count,
            HintAge = hints.AgeOf(hosted),
            TransferFrom = hosted.Protocol.Transfers.Source?.Text,
            TransferKeys = replica.Incoming?.NextKey ?? 0,
            SinceAudit = shard.WallClock - audits.LastEndOf(hosted),
            Peers = [.. hosted.Protocol.Watermarks.OtherPrimaries.Select(peer => Measure(hosted, peer, clock))],
        };
    }

    private PeerEntropy Measure(HostedReplica hosted, NodeName node, DotSet clock)
    {
        var known = hosted.Protocol.Watermarks.KnownTo(node);
        var peer = hosted.Protocol.IsPrimary ? syncs.Of(hosted, node) : null;
        peer?.NoteLacking(clock, known, shard.Now);
        return new PeerEntropy(node.Text, shard.Reachable.Contains(node))
        {
            DotsLacking = clock.Except(known).Count,
            DotsAhead = known.Except(clock).Count,
            OldestAge = peer?.Lacked is null ? null : shard.Now - peer.LackingSince,
            SinceSync = peer?.SyncedAt is { } synced ? shard.Now - synced : null,
            IsSyncing = peer is { IsRunning: true },
        };
    }
}
