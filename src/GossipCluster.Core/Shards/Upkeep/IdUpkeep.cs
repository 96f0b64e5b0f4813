using GossipCluster.Core.Shards.Consensus;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Core.Shards.Upkeep;

/// <summary>The upkeep of each primary: trims its log, settles the ids of writes, and compacts retired replica ids.</summary>
internal sealed class IdUpkeep(ShardContext shard, HostedReplicas replicas, BallotCensus ballots) : ShardPart
{
    // A compaction visits all keys and ids of a replica, once for each retired id. After this many visits, other replicas wait for the
    // next check.
    private const long CompactionVisitsPerCheck = 50_000;

    // Until a write with an id is settled, a remove of what it added leaves a note. Such notes are small, and asking costs a message to
    // each member.
    private static readonly TimeSpan SettleInterval = TimeSpan.FromSeconds(30);

    // Expired keys take memory until a round has ended. Only the first primary deletes them, so only it asks this often.
    private static readonly TimeSpan SettleIntervalOfExpired = TimeSpan.FromSeconds(2);

    // Each round asks all members. In rings above these sizes, the intervals grow so that the messages of a node do not.
    private const int SettleMembersMax = 50;
    private const int SettleMembersMaxOfExpired = 10;

    private readonly Dictionary<HostedReplica, TimeSpan> _compactionTriedAt = [];
    private readonly Dictionary<HostedReplica, TimeSpan> _settlingTriedAt = [];

    internal override void Review()
    {
        var visits = 0L;
        foreach (var hosted in replicas.All.Where(hosted => hosted.Protocol.IsPrimary))
        {
            hosted.Protocol.TrimLog();
            if (visits < CompactionVisitsPerCheck) visits += TryCompactIds(hosted);
            TrySettle(hosted);
        }
    }

    private void TrySettle(HostedReplica hosted)
    {
        var settling = hosted.Protocol.Settling;
        var isUrgent = hosted.Replica.Cleanup.HasEnded && hosted.Protocol.Role.Primaries[0] == shard.Self && !settling.IsWaiting;
        var interval = isUrgent ? Stretch(SettleIntervalOfExpired, SettleMembersMaxOfExpired) : Stretch(SettleInterval, SettleMembersMax);

        // All replicas begin their rounds at the same moments, so that one inventory of a member serves them all.
        if (shard.Now.Ticks / interval.Ticks == _settlingTriedAt.GetValueOrDefault(hosted).Ticks / interval.Ticks)
        {
            settling.Review();
            return;
        }

        _settlingTriedAt[hosted] = shard.Now;
        settling.StartRound();
    }

    private TimeSpan Stretch(TimeSpan interval, int membersMax) => interval * Math.Max(1, shard.View.Ring.Members.Length / membersMax);

    /// <summary>Returns the number of visits that the compaction takes; 0 if none begins.</summary>
    private long TryCompactIds(HostedReplica hosted)
    {
        var replica = hosted.Replica;
        if (shard.Now - _compactionTriedAt.GetValueOrDefault(hosted) < shard.Options.Repair.SyncInterval || !shard.HasIdentity) return 0;
        if (replica.Compactions.RetiredIds.Count == 0) return 0;
        if (!ballots.MayCompact(hosted))
        {
            hosted.Protocol.Ids.Postpone();
            return 0;
        }

        _compactionTriedAt[hosted] = shard.Now;
        var visits = (long)replica.Compactions.RetiredIds.Count * (replica.KeyCount + replica.Clock.ReplicaCount);
        return hosted.Protocol.Ids.TryCompact(shard.Now, shard.Options.MessageLifetimeMax) ? visits : 0;
    }
}
