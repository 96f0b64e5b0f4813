namespace GossipCluster.Commands.Nodes;

/// <summary>Sums up a large cluster by region and zone.</summary>
internal static class Zones
{
    /// <summary>With more nodes than this, output lists only those that have a problem.</summary>
    public const int ListedNodesMax = 20;

    /// <summary>Writes a row for each zone. It begins with the region, if the cluster has regions, the zone and its members.</summary>
    /// <param name="output">Receives the table.</param>
    /// <param name="members">The members of the ring.</param>
    /// <param name="placeOf">The region and the zone of a member.</param>
    /// <param name="columns">The header of each further column, and what a member adds to it.</param>
    public static void ZoneTable<T>(
        this ICommandOutput output, IReadOnlyList<T> members, Func<T, (string? Region, string Zone)> placeOf,
        params (string Header, Func<T, long> Figure)[] columns)
    {
        var skipped = members.Any(member => placeOf(member).Region is not null) ? 0 : 1;
        string[] headers = ["region", "zone", "members", .. columns.Select(column => column.Header)];
        var zones = members.GroupBy(placeOf)
            .OrderBy(zone => zone.Key.Region, StringComparer.Ordinal)
            .ThenBy(zone => zone.Key.Zone, StringComparer.Ordinal);
        output.Table(headers[skipped..], [.. zones.Select(zone => RowOf(zone)[skipped..])]);

        string[] RowOf(IGrouping<(string? Region, string Zone), T> zone) =>
        [
            zone.Key.Region ?? string.Empty, zone.Key.Zone.Length > 0 ? zone.Key.Zone : "(none)", $"{zone.Count()}",
            .. columns.Select(column => $"{zone.Sum(column.Figure)}"),
        ];
    }
}
