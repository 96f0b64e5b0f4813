using System.Collections.Immutable;
using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Shards;

/// <summary>What one shard reports about its replicas.</summary>
public sealed record ShardEntropy(ImmutableArray<ReplicaEntropy> Replicas, RepairProgress Repair, HintProgress Hints)
{
    /// <summary>How far each other region is behind.</summary>
    public ImmutableArray<RegionLag> Regions { get; init; } = [];

    /// <summary>Null if every write has kept its id.</summary>
    public DroppedIdsReport? DroppedIds { get; init; }
}

/// <summary>
/// Measures the divergence of replicas: what other primaries are not known to have, and what they have and this node lacks.
/// </summary>
internal sealed class Divergence(
    ShardContext shard, HostedReplicas replicas, SyncSchedule syncs, RepairPacing pacing, Hints hints, HintRoom room, VoterCensus voters)
{
    private readonly RegionDivergence _regions = new(shard, replicas);

    /// <summary>Reports every replica that holds data or should hold data.</summary>
    public ShardEntropy Measure() => new(
        [.. replicas.All.Where(hosted => hosted.Protocol.IsPrimary || !hosted.Replica.Clock.IsEmpty).Select(Measure)],
        new RepairProgress(syncs.RunningCount, syncs.DueCount, pacing.WaitingCount, pacing.Pace.BytesPerSecond, pacing.ReceivedBytes, syncs.Completed, syncs.Broken),
        new HintProgress(
            hints.IsPaused, replicas.All.Where(one => one.HoldsForOthers && !one.WasPrimary).Sum(one => one.Replica.HeldBytes),
            hints.Dropped, room.Refused))
    {
        Regions = _regions.Measure(),
        DroppedIds = shard.DroppedIds.Report(shard.Now),
    };

    /// <summary>Returns sums for metrics. Cheap if replicas are equal.</summary>
    public ShardCounts Count()
    {
        var (dots, oldest, unsynced, held, keys, entries, shed, refused, overflowed) = (0L, shard.Now, 0L, 0L, 0L, 0L, 0L, 0L, 0L);
        var (hintKeys, hintsSince) = (0L, shard.Now);
        foreach (var hosted in replicas.All)
        {
            var (protocol, replica) = (hosted.Protocol, hosted.Replica);
            (held, keys, entries) = (held + replica.HeldBytes, keys + replica.KeyCount, entries + replica.Log.EntryCount);
            shed += replica.Log.Shed.Deltas + replica.Log.Shed.Entries;
            (refused, overflowed) = (refused + protocol.Commit.RecordsRefused, overflowed + protocol.Commit.Overflowed);
            if (hosted.HintsSince is { } since) (hintKeys, hintsSince) = (hintKeys + replica.KeyCount, since < hintsSince ? since : hintsSince);
            if (!protocol.IsPrimary) continue;
            if (!protocol.Role.HasSynced) unsynced++;
            foreach (var node in protocol.Watermarks.OtherPrimaries)
            {
                var known = protocol.Watermarks.KnownTo(node);
                if (known.Equals(replica.Clock)) continue;
                dots += replica.Clock.Except(known).Count + known.Except(replica.Clock).Count;
                if (shard.Reachable.Contains(node) && hosted.Peers.TryGetValue(node, out var peer) && peer.Lacked is not null && peer.LackingSince < oldest) oldest = peer.LackingSince;
            }
        }

        return new ShardCounts
        {
            EntropyDots = dots,
            EntropyAgeSeconds = (long)(shard.Now - oldest).TotalSeconds,
            Unsynced = unsynced,
            HeldBytes = held,
            Keys = keys,
            LogEntries = entries,
            LogShed = shed,
            RecordsRefused = refused,
            Overflowed = overflowed,
            Sessions = syncs.RunningCount,
            PaceBytesPerSecond = pacing.Pace.BytesPerSecond,
            RepairedBytes = pacing.ReceivedBytes,
            SyncsCompleted = syncs.Completed,
            SyncsBroken = syncs.Broken,
            Slowdowns = pacing.Pace.Slowdowns,
            HintKeys = hintKeys,
            HintBytes = room.Bytes,
            HintAgeSeconds = (long)(shard.Now - hintsSince).TotalSeconds,
            HintsDropped = hints.Dropped,
            HintsRefused = room.Refused,
            Regions = _regions.Measure(),
        };
    }

    private ReplicaEntropy Measure(HostedReplica hosted)
    {
        var replica = hosted.Replica;
        var clock = replica.Clock;
        var isPrimary = hosted.Protocol.IsPrimary;
        return new ReplicaEntropy(hosted.Address.N, hosted.Address.Partition, isPrimary, hosted.Protocol.Role.HasSynced)
        {
            IsVoter = voters.IsVoter(hosted),
            Keys = replica.KeyCount,
            Bytes = replica.HeldBytes,
            LogEntries = replica.Log.EntryCount,
            LogBytes = replica.Log.DeltaBytes,
            HintDots = isPrimary ? 0 : clock.Count,
            HintAge = hosted.HintsSince is { } since ? shard.Now - since : null,
            TransferFrom = hosted.Protocol.Transfers.Source?.Text,
            TransferKeys = replica.Incoming?.NextKey ?? 0,
            SinceAudit = shard.WallClock - hosted.Audit?.Status.At,
            Peers = [.. hosted.Protocol.Watermarks.OtherPrimaries.Select(peer => Measure(hosted, peer, clock))],
        };
    }

    private PeerEntropy Measure(HostedReplica hosted, NodeName node, DotSet clock)
    {
        var known = hosted.Protocol.Watermarks.KnownTo(node);
        hosted.Peers.TryGetValue(node, out var peer);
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
