using GossipCluster.Commands.Top;
using static System.FormattableString;

namespace GossipCluster.Commands.Doctor;

/// <summary>Warns of limits that growth is about to reach. The nodes measure them; memory and disks have their own checks.</summary>
internal static class GrowthCheck
{
    private const string Id = "near-limit";
    private const int AlikeMax = 10;

    public static Check Instance { get; } = new(Id, "Keys, buckets, clients and metadata use less than 80 % of their limits.", Find);

    private static IEnumerable<Finding> Find(ClusterSnapshot snapshot)
    {
        var top = TopMerge.Of([.. snapshot.Nodes.Select(node => node.Top).OfType<TopReport>()], int.MaxValue);
        return
            from kind in top.NearLimits.GroupBy(near => near.Limit, StringComparer.Ordinal)
            from near in kind.Take(AlikeMax)
            select FindingOf(near, hasMore: kind.Skip(AlikeMax).Any());
    }

    private static Finding FindingOf(NearLimit near, bool hasMore)
    {
        var text = LimitText.Of(near);
        var percent = 100 * near.Used / Math.Max(1, near.Max);
        var what = text.Unit is null
            ? Invariant($"{text.Subject} takes {Units.Bytes(near.Used)}, {percent} % of the limit of {Units.Bytes(near.Max)}.")
            : Invariant($"{text.Subject} has {near.Used:N0} {text.Unit}, {percent} % of the limit of {near.Max:N0}.");
        string[] more = hasMore ? ["More are near this limit. To list them: gossip top --limit 1000 --output json"] : [];
        return new Finding(Id, Gravity.Service, Phrases.Names(near.Nodes), what, $"At the limit, {text.Effect}.", [text.Cure, .. more]);
    }
}
