using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Regions;

namespace GossipCluster.Core.Shards.Requests;

/// <summary>Says why a request has too few copies. It names a parameter only if the request or its bucket has set that.</summary>
internal static class RefusalSentences
{
    public const string NotBegun = "request timed out before it began. Nothing was changed";

    public static string Of(WriteOutcome.Unsatisfied unmet, KeyRequest write, ShardContext shard) =>
        RegionQuorums.WithCut(OfQuorum(unmet, write.Command.Quorum), unmet.Kind, write.Hosted, shard);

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

    private static bool IsDefault(int count, int n) => count == (n / 2) + 1;
}
