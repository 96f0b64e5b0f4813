using GossipCluster.Commands.Doctor;
using GossipCluster.Core.Cluster.Placement;
using static System.FormattableString;

namespace GossipCluster.Node.Http.Overview;

/// <summary>Sums up the problems that the checks of <c>gossip doctor</c> find in the reports of the nodes.</summary>
/// <remarks>It adds only what is no problem, because it ends by itself: single failures, a handoff, and changes on their way.</remarks>
/// <param name="State"><c>served</c>, <c>upgrading</c> (also served), <c>degraded</c> or <c>failing</c>.</param>
/// <param name="Statements">First the cause, then what clients notice, and then other findings.</param>
internal sealed record Verdict(string State, IReadOnlyList<Statement> Statements)
{
    /// <summary>
    /// <c>failing</c> if plain requests fail or miss keys; <c>at-risk</c> if they do not, but decisions are refused, copies are missing or
    /// a node is in trouble; otherwise <c>healthy</c>.
    /// </summary>
    public required string Health { get; init; }

    /// <summary>Says where writes get fewer copies than usual; null if they get all.</summary>
    public string? Risk { get; init; }

    /// <param name="nodes">The result of <see cref="NodeOverview.Compare"/>.</param>
    /// <param name="ring">The ring.</param>
    /// <param name="types">The bucket types in use.</param>
    public static Verdict Of(IReadOnlyList<NodeOverview> nodes, Ring ring, IReadOnlyList<TypeAnswer> types)
    {
        var snapshot = ReportedCluster.SnapshotOf(nodes, ring, types);
        var problems = Problem.AllOf(snapshot);
        var findings = problems.SelectMany(problem => problem.Findings).Where(finding => finding.Headline is not null).ToArray();
        var impact = findings.Select(finding => finding.Impact).Append(Impact.None).Min();
        var noticed = HeadlinesOf(findings.Where(finding => finding.Impact != Impact.None).OrderBy(finding => finding.Impact))
            .Where(statement => statement.Id != "no-decisions" || MayUse(nodes, report => report.UsesDecisions)).ToArray();
        Statement[] service = impact switch
        {
            Impact.None => [Service(snapshot)],
            Impact.Refusals => [ServiceBesideRefusals(snapshot, RefusesSales(nodes, types, findings), namesRefusals: noticed.Length > 0)],
            _ => [],
        };
        Statement[] statements =
        [
            .. HeadlinesOf(problems.Where(Leads).Select(problem => problem.Cause)),
            .. noticed,
            .. service,
            .. HeadlinesOf(findings.Where(finding => finding.Impact == Impact.None)),
            .. Progress(nodes),
        ];
        var state = impact == Impact.Outage ? "failing"
            : impact != Impact.None || service[0].Id != "served" ? "degraded"
            : statements.Any(statement => statement.Id == "upgrade") ? "upgrading" : "served";

        // A node that only fails to report over HTTP still stores its copies, and so does a node that is leaving.
        var isAtRisk = state == "degraded" || statements.Any(statement => statement.Id == "behind")
            || findings.Any(finding => finding.Id is not ("version-differs" or "node-silent"));
        return new Verdict(state, [.. statements.Distinct()])
        {
            Health = impact <= Impact.Failures ? "failing" : isAtRisk ? "at-risk" : "healthy",
            Risk = FewerCopies(snapshot),
        };
    }

    /// <summary>True if clients notice the effects of a problem, or if nodes are out of reach.</summary>
    private static bool Leads(Problem problem) =>
        problem.Cause.Impact == Impact.None && (problem.Impact != Impact.None || problem.Cause.Headline?.Id is "cut" or "down");

    private static IEnumerable<Statement> HeadlinesOf(IEnumerable<Finding> findings) =>
        findings.Select(finding => finding.Headline).OfType<Statement>();

    /// <summary>An older node does not report what its clients use.</summary>
    private static bool MayUse(IReadOnlyList<NodeOverview> nodes, Func<NodeReport, bool?> uses) =>
        nodes.Any(node => node.Report is { } report && uses(report) != false);

    private static bool RefusesSales(IReadOnlyList<NodeOverview> nodes, IReadOnlyList<TypeAnswer> types, Finding[] findings) =>
        findings.Any(finding => finding.Id is "no-majority" or "too-few-voters")
        && types.Any(type => type.Datatype == "limit")
        && MayUse(nodes, report => report.UsesLimits);

    private static Statement ServiceBesideRefusals(ClusterSnapshot snapshot, bool refusesSales, bool namesRefusals)
    {
        var spansRegions = snapshot.Members.DistinctBy(node => node.Region, StringComparer.Ordinal).Skip(1).Any();
        var limits = refusesSales ? "Limits can refuse sales and deletes. " : null;
        var requests = refusesSales || namesRefusals ? "Other requests" : "Reads and writes";
        var exception = spansRegions ? ", unless they need another region" : null;
        return new("served", $"{limits}{requests} are served{exception}.", Command: null);
    }

    private static Statement Service(ClusterSnapshot snapshot)
    {
        var failures = ServiceChecks.FailuresOf(snapshot);
        if (failures is { IsRare: false }) return failures.Statement;

        var share = failures is null ? "All" : "More than 99% of";
        var scope = snapshot.Serving.Any(node => node.Self is null) ? " on the nodes that report" : null;
        return new("served", $"{share} reads and writes are served{scope}.", Command: null);
    }

    private static IEnumerable<Statement> Progress(IReadOnlyList<NodeOverview> nodes)
    {
        var leaving = nodes.Where(node => node is { HasLeft: true, Report.HandingOff: > 0 }).Select(node => node.Name).ToList();
        if (leaving is [var first, ..])
            yield return new("moving", $"{Party.Of(leaving).With("is", "are")} handing data off.", $"gossip cluster leave {first} --wait");
        if (nodes.Where(node => !node.HasLeft).MaxBy(node => node.Behind) is not { Behind: > 0 } last) yield break;

        // After a restart or a change of the ring, nodes do not know what an unreachable node has.
        var unaware = nodes.Where(node => node.Name != last.Name && node.Report is { NotReady: null } && !Reaches(node, last)).ToList();
        var isAway = unaware.Count > 0;
        var neighbours = nodes.Where(node => node.Region == last.Region).ToList();
        var isRegionAway = isAway && unaware.All(node => node.Region != last.Region && !neighbours.Exists(other => Reaches(node, other)));
        var changes = Invariant($"{(isAway ? "up to " : null)}{last.Behind:N0} {(last.Behind == 1 ? "change" : "changes")}");
        var estimate = (isAway ? null : last.EqualInSeconds) switch
        {
            null => null,
            < 120 and var seconds => Invariant($" and will be equal in about {seconds} s"),
            var seconds => Invariant($" and will be equal in about {seconds / 60} min"),
        };
        var subject = isRegionAway ? $"Region {last.Region}" : last.Name;
        yield return new("behind", $"{subject} is {changes} behind{estimate}.", "gossip entropy");
    }

    private static bool Reaches(NodeOverview node, NodeOverview other) => node.Report!.Reaches.Contains(other.Name, StringComparer.Ordinal);

    /// <summary>Fallbacks take the place of primaries, so it matters only how many nodes of the region can store a write.</summary>
    private static string? FewerCopies(ClusterSnapshot snapshot)
    {
        var n = snapshot.Types.Select(type => type.NVal).DefaultIfEmpty().Max();
        var storing = snapshot.Serving.Where(node => !node.DiskFails).ToList();
        var sides = (from node in snapshot.Serving
                     where node.Self is not null
                     let reached = node.Reached()
                     let copies = storing.Count(other => other.Region == node.Region && reached.Contains(other.Name))
                     let usual = Math.Min(n, snapshot.Members.Count(other => other.Region == node.Region))
                     where copies > 0 && copies < usual
                     group node by (Copies: copies, Usual: usual) into side
                     orderby side.Key
                     select Invariant($"Writes to {Party.Of(side)} get {side.Key.Copies} of {side.Key.Usual} copies.")).ToList();
        return sides.Count == 0 ? null : string.Join(' ', sides);
    }
}
