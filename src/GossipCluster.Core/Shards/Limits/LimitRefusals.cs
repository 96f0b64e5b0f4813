using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Regions;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Core.Shards.Limits;

/// <summary>Tells a client why a write to a limit has failed, if the cause is a rule of limits.</summary>
internal static class LimitRefusals
{
    /// <summary>Null for all other outcomes.</summary>
    public static WriteReply? For(KeyRequest write, WriteOutcome outcome, ShardContext shard)
    {
        if (outcome is WriteOutcome.NoCoordinator { LastRefusal: RefusalReason.NotSynced } && write.Operation.Takes > 0)
        {
            var cause = $"a primary is still catching up, or {RefusalSentences.NoEarlierVoters(write.Command.Quorum.N)}";
            return new WriteReply.Unavailable($"Nothing was taken: {cause}. Try again, or run gossip doctor.", WriteReplies.RetryAfter);
        }

        if (outcome is not WriteOutcome.Unsatisfied unmet || !IsRuleOfLimit(unmet, write.Command)) return null;

        var sentence = RegionQuorums.WithCut(SentenceOf(unmet, write.Operation), unmet.Kind, write.Hosted, shard);
        if (unmet.IsUnapplied) return new WriteReply.Unavailable($"{sentence}.", WriteReplies.RetryAfter);
        return new WriteReply.Unsatisfied(sentence);
    }

    /// <summary>True if the store itself has asked for these copies, because a limit needs them.</summary>
    private static bool IsRuleOfLimit(WriteOutcome.Unsatisfied unmet, WriteCommand write) => unmet.Kind switch
    {
        UnmetQuorum.NodeConfirms => unmet.Wanted > write.Quorum.NodeConfirms,
        UnmetQuorum.Pw => unmet.Wanted > write.Quorum.Pw,
        UnmetQuorum.Region => !write.Quorum.InAllRegions,
        _ => false,
    };

    private static string SentenceOf(WriteOutcome.Unsatisfied unmet, Operation operation)
    {
        var isSale = operation.Takes > 0;
        var effect = (isSale, unmet.IsUnapplied) switch
        {
            (true, true) => "Nothing was taken",
            (true, false) => "The stock may have been taken",
            (false, true) => "Nothing was changed",
            (false, false) => "The limit may have been changed",
        };
        var need = isSale
            ? "a sale needs the disks of two nodes, so that no stock is sold twice"
            : "a delete or a renewal of a limit needs a majority of its primaries";
        var where = unmet.Kind == UnmetQuorum.Region ? " in another region" : null;
        var found = unmet.IsUnapplied ? "can be reached" : "confirmed it";
        return $"{effect}: {need}, but only {unmet.Got} of {unmet.Wanted} nodes{where} {found}";
    }
}
