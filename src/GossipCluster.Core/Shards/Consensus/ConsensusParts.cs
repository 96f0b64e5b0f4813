using GossipCluster.Core.Shards.AntiEntropy;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Regions;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Core.Shards.Consensus;

/// <summary>The parts of a shard that proposers, acceptors and deciding requests use.</summary>
internal sealed record ConsensusParts(
    ShardContext Shard, DecidingRules Rules, RunningRequests Running, AcceptorCensus Census, Syncs Syncs, RegionWaits RegionWaits)
{
    /// <summary>False once the client of a command has got an answer, for example after its timeout.</summary>
    public bool IsAwaited(ClientCommand command) => Running[command.Request] is not null;
}

/// <summary>What a refusal means for a decision.</summary>
internal static class Refusals
{
    /// <summary>0: ask the same node again. 1: ask the next one, and later all again. 2: waiting does not help.</summary>
    public static int SeverityOf(RefusalReason reason) => reason switch { RefusalReason.Busy => 0, RefusalReason.NotSynced => 1, _ => 2 };

    public static bool IsBrief(RefusalReason reason) => SeverityOf(reason) < 2;
}
