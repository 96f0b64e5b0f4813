using GossipCluster.Core.Shards.AntiEntropy;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Regions;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Core.Shards.Voters;

namespace GossipCluster.Core.Shards.Consensus;

/// <summary>The parts of a shard that proposers, acceptors and deciding requests use.</summary>
internal sealed record ConsensusParts(
    ShardContext Shard, DecidingRules Rules, RunningRequests Running, AcceptorCensus Census, Voting Voting, Syncs Syncs,
    RegionWaits RegionWaits)
{
    /// <summary>False once the client of a command has got an answer, for example after its timeout.</summary>
    public bool IsAwaited(ClientCommand command) => Running[command.Request] is not null;

    /// <summary>What votes carry, so that only those of the same acceptors count together.</summary>
    public long ElectorateIdOf(HostedReplica hosted, string type) =>
        Voting.UsesLists ? hosted.Replica.Voters.GroupOf(type).List.Id : Shard.View.Ring.Version;

    /// <summary>Null for an acceptor, <see cref="RefusalReason.NotSynced"/> for a replica that may soon be one.</summary>
    public RefusalReason? WhyNoVote(HostedReplica hosted, string type)
    {
        if (!Voting.UsesLists) return Census.Continue(hosted);
        if (!Shard.DiskTakesWrites) return RefusalReason.StorageUnavailable;
        return Voting.StandingOf(hosted, type) switch
        {
            VoterStanding.Votes => null,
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
