using GossipCluster.Core.Shards.AntiEntropy;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Regions;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Core.Shards.Voters;

namespace GossipCluster.Core.Shards.Consensus;

/// <summary>The parts of a shard that proposers, acceptors and deciding requests use.</summary>
internal sealed record ConsensusParts(
    ShardContext Shard, DecidingRules Rules, RunningRequests Running, BallotCensus Census, Voting Voting, Syncs Syncs,
    RegionWaits RegionWaits, PrimaryRoom Room, IBucketDrafter Buckets)
{
    /// <summary>False once the client of a command has got an answer, for example after its timeout.</summary>
    public bool IsAwaited(ClientCommand command) => Running[command.Request] is not null;

    /// <summary>True if a replica that answers in rounds has no vote, because it is a new primary.</summary>
    public bool IsLearner(HostedReplica hosted, string type) => hosted.Replica.Voters.GroupOf(type).Configuration.DiskOf(Shard.Self) == 0;

    /// <summary>Null for a replica that answers in rounds, <see cref="RefusalReason.NotSynced"/> for one that may soon do so.</summary>
    public RefusalReason? WhyNoAnswer(HostedReplica hosted, string type) => WhyNot(hosted, type, leads: false);

    /// <summary>Like <see cref="WhyNoAnswer"/>, for a replica that leads rounds.</summary>
    public RefusalReason? WhyNoLead(HostedReplica hosted, string type) => WhyNot(hosted, type, leads: true);

    /// <inheritdoc cref="LocalVoter.HastenSyncs"/>
    public void HastenSyncs(HostedReplica hosted, string type)
    {
        if (Shard.DiskTakesWrites) Voting.HastenSyncs(hosted, type);
    }

    private RefusalReason? WhyNot(HostedReplica hosted, string type, bool leads)
    {
        if (!hosted.MayDecide) return RefusalReason.NotSynced;
        if (!Shard.DiskTakesWrites) return RefusalReason.StorageUnavailable;
        return Voting.StandingOf(hosted, type) switch
        {
            VoterStanding.Votes => null,
            VoterStanding.Follows or VoterStanding.Learns when !leads => null,
            VoterStanding.Out => RefusalReason.NotAPrimary,
            _ => RefusalReason.NotSynced,
        };
    }
}

/// <summary>What a refusal means for a decision.</summary>
internal static class Refusals
{
    /// <summary>0: ask the same node again. 1: ask the next one, and later all again. 2: waiting does not help.</summary>
    public static int SeverityOf(RefusalReason reason) => reason switch { RefusalReason.Busy => 0, RefusalReason.NotSynced => 1, _ => 2 };

    public static bool IsBrief(RefusalReason reason) => SeverityOf(reason) < 2;
}
