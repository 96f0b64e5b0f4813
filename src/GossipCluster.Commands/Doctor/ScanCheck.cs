using GossipCluster.Commands.Data;
using GossipCluster.Commands.Top;
using static System.FormattableString;
using static GossipCluster.Commands.Doctor.Phrases;

namespace GossipCluster.Commands.Doctor;

/// <summary>Names the queries that need an index, before their budget refuses them.</summary>
internal static class ScanCheck
{
    private const string Id = "costly-scan";
    private const int FindingsMax = 3;

    public static Check Instance { get; } = new(Id, "No query without an index has read very many documents in the last hour.", Find);

    private static IEnumerable<Finding> Find(ClusterSnapshot snapshot)
    {
        var reports = snapshot.Nodes.Select(node => node.Top).OfType<TopReport>().ToList();
        return TopMerge.Of(reports, FindingsMax).Scans.Select(scan => FindingOf(scan, reports));
    }

    private static Finding FindingOf(CostlyScan scan, List<TopReport> reports)
    {
        var work = scan.Refused
            ? Invariant($"was refused, because it would read more than {scan.Budget} documents")
            : Invariant($"has read {scan.Documents} of the {scan.Budget} documents that it may read");
        var name = (scan.Type, scan.Bucket, scan.Query);
        var reporting = reports.Where(report => report.Scans.Any(one => (one.Type, one.Bucket, one.Query) == name));
        return new Finding(
            Id,
            scan.Refused ? Gravity.Service : Gravity.Care,
            Names(reporting.SelectMany(report => report.Nodes)),
            $"A query of {scan.Type}/{scan.Bucket} ({scan.Query}) {work}.",
            Invariant($"No index fits it. Such queries now read {scan.PerMinute} documents a minute, and more as the bucket grows. ")
                + "This finding ends when the index is declared, or an hour after the last such query.",
            scan.Index is { } index
                ? $"Declare an index: {IndexNames.CommandToDeclare(scan.Type, index)}"
                : "Add a condition that an index can look up, or raise the property scan_budget of the bucket type.",
            "To see all such queries: gossip top scans");
    }
}
