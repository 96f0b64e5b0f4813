namespace GossipCluster.Commands.Nodes;

/// <summary>How far <c>Region</c> is behind <c>From</c>: an entry of <c>regions</c> in <c>/cluster/entropy</c>, or a sum of them.</summary>
internal sealed record RegionPair(string From, string Region, bool Reachable, long ChangesBehind, double SecondsBehind, long BytesPerSecond)
{
    /// <summary>Adds up the entries of all nodes. Each partition is in the entry of only one node of a region.</summary>
    public static RegionPair[] Sum(IEnumerable<RegionPair> entries) =>
    [
        .. entries.GroupBy(entry => (entry.From, entry.Region))
            .Select(pair => new RegionPair(
                pair.Key.From, pair.Key.Region, pair.Any(entry => entry.Reachable), pair.Sum(entry => entry.ChangesBehind),
                pair.Max(entry => entry.SecondsBehind), pair.Sum(entry => entry.BytesPerSecond)))
            .OrderBy(pair => pair.From, StringComparer.Ordinal).ThenBy(pair => pair.Region, StringComparer.Ordinal),
    ];
}
