using GossipCluster.Actors.Store;

namespace GossipCluster.Node.Http.Cluster;

/// <summary>One node's share of a pair of regions. The changes and bytes of all nodes in <c>From</c> add up.</summary>
internal sealed record RegionReport(
    string From, string Region, bool Reachable, long ChangesBehind, double SecondsBehind, long BytesPerSecond)
{
    /// <summary>One report for each other region; null if there is no other region.</summary>
    public static IReadOnlyList<RegionReport>? Of(NodeEntropy? entropy) => entropy is not { Regions.IsEmpty: false } ? null :
    [
        .. from lag in entropy.Regions
           let rate = entropy.Sent.FirstOrDefault(sent => sent.Region == lag.Region)?.BytesPerSecond ?? 0
           select new RegionReport(lag.From, lag.Region, lag.IsReachable, lag.Changes, Math.Round(lag.Age.TotalSeconds, 3), rate),
    ];
}
