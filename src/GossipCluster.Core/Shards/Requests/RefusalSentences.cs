using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Regions;

namespace GossipCluster.Core.Shards.Requests;

/// <summary>Says why a request has too few copies. It names a parameter only if the request or its bucket has set that.</summary>
internal static class RefusalSentences
{
    public const string NotBegun = "request timed out before it began. Nothing was changed";

    /// <summary>True if the store itself has asked for these copies, because a limit needs them.</summary>
    public static bool IsRuleOfLimit(WriteOutcome.Unsatisfied unmet, WriteCommand write) => unmet.Kind switch
    {
        _ when write.Type != DataType.Limit => false,
        UnmetQuorum.NodeConfirms => unmet.Wanted > write.Quorum.NodeConfirms,
        UnmetQuorum.Pw => unmet.Wanted > write.Quorum.Pw,
        UnmetQuorum.Region => !write.Quorum.InAllRegions,
        _ => false,
    };

    public static string Of(WriteOutcome.Unsatisfied unmet, KeyRequest write, ShardContext shard)
    {
        var sentence = IsRuleOfLimit(unmet, write.Command) ? OfLimit(unmet, write.Operation) : OfQuorum(unmet, write.Command.Quorum);
        return RegionQuorums.WithCut(sentence, unmet.Kind, write.Hosted, shard);
    }

    public static string Of(ReadOutcome.Unsatisfied unmet, ReadQuorum quorum) =>
        unmet.Kind == UnmetQuorum.R && IsDefault(quorum.R, quorum.N)
            ? $"Only {unmet.Got} of the {unmet.Wanted} nodes that must answer this read have done so. The others are overloaded or away"
            : unmet.Sentence;

    /// <summary>Why primaries cannot vote or sell, although they run.</summary>
    public static string NoEarlierVoters(int n) =>
        "too few of the earlier primaries can be reached to hand over this key. "
        + (n == 3 ? null : "If this n_val is new, the earlier primaries are the nodes that would store the key with n_val 3. ")
        + "Start these nodes. If their disks are lost, start or remove every member that is down";

    private static string OfQuorum(WriteOutcome.Unsatisfied unmet, WriteQuorum quorum)
    {
        if (!IsDefault(quorum.W, quorum.N) || !IsDefault(quorum.Dw, quorum.N)) return unmet.Sentence;
        var count = $"Only {unmet.Got} of the {unmet.Wanted} nodes that must store the write have confirmed it";
        return unmet.Kind switch
        {
            UnmetQuorum.Disk => $"{count}: a disk accepts no writes",
            UnmetQuorum.W or UnmetQuorum.Dw => $"{count}. The others are overloaded, full or catching up",
            _ => unmet.Sentence,
        };
    }

    private static string OfLimit(WriteOutcome.Unsatisfied unmet, Operation operation)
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

    private static bool IsDefault(int count, int n) => count == (n / 2) + 1;
}
