using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Node.Telemetry;
using static System.FormattableString;

namespace GossipCluster.Node.Http.Overview;

/// <summary>One sentence about the state of the cluster.</summary>
/// <param name="Id">The kind of sentence, for programs.</param>
/// <param name="Text">The sentence.</param>
/// <param name="Command">The command that helps.</param>
internal sealed record Statement(string Id, string Text, string? Command = "gossip doctor");

/// <summary>Answers "is everything all right?". The state depends on whether requests are served, because a large cluster always has something odd.</summary>
/// <param name="State"><c>served</c>, <c>upgrading</c> (also served), <c>degraded</c> or <c>failing</c>.</param>
/// <param name="Statements">First what clients notice, then the causes, the most serious first.</param>
internal sealed record Verdict(string State, IReadOnlyList<Statement> Statements)
{
    private const int NamesMax = 4;

    // A share of fewer failures says little.
    private const int FailuresMin = 10;

    /// <summary>
    /// <c>failing</c> if clients get errors or miss keys; <c>at-risk</c> if they do not, but copies are missing or a node is in trouble;
    /// otherwise <c>healthy</c>.
    /// </summary>
    public required string Health { get; init; }

    /// <summary>Says where writes get fewer copies than usual; null if they get all.</summary>
    public string? Risk { get; init; }

    /// <summary>Judges the cluster.</summary>
    /// <param name="nodes">The result of <see cref="NodeOverview.Compare"/>.</param>
    /// <param name="ring">The ring.</param>
    /// <param name="nVals">The n_vals in use, ascending.</param>
    public static Verdict Of(IReadOnlyList<NodeOverview> nodes, Ring ring, IReadOnlyList<int> nVals)
    {
        var members = nodes.Where(node => !node.HasLeft).ToList();
        var (state, service) = Service(nodes, ring, nVals is [var least, ..] ? least : 0);
        Statement[] causes = [.. Failures(members), .. Cuts(members), .. Repairs(nodes), .. Shortages(members), .. Versions(members)];
        var isFailing = state == "failing" || service.Id is "some-writes" or "keys-away"
            || (service.Id == "errors" && FailedRequests(nodes) >= FailuresMin);

        // A node that only fails to report over HTTP still stores its copies, and so does a node that is leaving.
        var isAtRisk = state != "served" || causes.Any(cause => cause.Id is not ("upgrade" or "silent" or "moving"))
            || members.Exists(node => node.Report is { Receiving.Count: > 0 });
        return new Verdict(state == "served" && causes.Any(cause => cause.Id == "upgrade") ? "upgrading" : state, [service, .. causes])
        {
            Health = isFailing ? "failing" : isAtRisk ? "at-risk" : "healthy",
            Risk = FewerCopies(members, nVals is [.., var most] ? most : 0),
        };
    }

    private static double FailedRequests(IEnumerable<NodeOverview> nodes) =>
        Math.Round(TrafficHistory.IntervalSeconds * nodes.Sum(node => node.Report?.Traffic is [.., var last] ? last.ErrorsPerSecond : 0));

    /// <summary>Fallbacks take the place of primaries, so it matters only how many nodes of the region can store a write.</summary>
    private static string? FewerCopies(List<NodeOverview> members, int n)
    {
        var storing = members.FindAll(node => node is { Running: true, Report: null or { NotReady: null, DiskRefusesWrites: false } });
        var sides = (from node in members
                     where node.Report is { NotReady: null }
                     let copies = ReachedBy(node.Report!, storing).Count(other => other.Region == node.Region)
                     let usual = Math.Min(n, members.Count(other => other.Region == node.Region))
                     where copies > 0 && copies < usual
                     group node by (Copies: copies, Usual: usual) into side
                     orderby side.Key
                     select Invariant($"Writes to {Names([.. side])} get {side.Key.Copies} of {side.Key.Usual} copies.")).ToList();
        return sides.Count == 0 ? null : string.Join(' ', sides);
    }

    private static (string State, Statement Statement) Service(IReadOnlyList<NodeOverview> nodes, Ring ring, int n)
    {
        var serving = nodes.Where(node => node is { HasLeft: false, Running: true } && node.Report?.NotReady is null).ToList();
        if (serving.Count == 0) return ("failing", new("none-ready", "No node is ready to serve requests."));
        var readOnly = serving.FindAll(node => node.Report is { } report && (report.MemoryIsFull || (report.DiskRefusesWrites && ReachedBy(report, serving).All(other => other.Report is { DiskRefusesWrites: true }))));
        if (readOnly.Count == serving.Count) return ("failing", new("no-writes", "Reads are served, but no node can write."));

        var last = nodes.SelectMany(node => node.Report?.Traffic.TakeLast(1) ?? []).ToList();
        var failed = FailedRequests(nodes);
        var requests = Math.Max(failed, Math.Round(TrafficHistory.IntervalSeconds * last.Sum(sample => sample.ReadsPerSecond + sample.WritesPerSecond)));
        var errors = new Statement("errors", Invariant($"{failed:N0} of {requests:N0} recent requests failed."));
        if (failed >= FailuresMin && 2 * failed >= requests) return ("failing", errors);
        if (readOnly.Count > 0) return ("degraded", new("some-writes", $"{Subject(readOnly, "refuses", "refuse")} writes."));
        if (serving.FindAll(node => node.Report is { } report && MissesPartition(ReachedBy(report, serving), ring, n)) is [_, ..] blind)
            return ("degraded", new("keys-away", $"Some keys may seem to be missing: {Names(blind)} cannot reach any node that stores them."));
        if (failed > 0 && 100 * failed >= requests) return ("degraded", errors);
        if (serving.FindAll(node => node.Report is { Stalled: true }) is [_, ..] stalled) return ("degraded", new("stalled", $"Requests to {Names(stalled)} are delayed."));
        var scope = serving.Exists(node => node.Report is null) ? " on the nodes that report" : null;
        return ("served", new("served", $"{(failed > 0 ? "More than 99% of" : "All")} reads and writes are served{scope}.", Command: null));
    }

    /// <summary>Includes the node of the report.</summary>
    private static IEnumerable<NodeOverview> ReachedBy(NodeReport report, IEnumerable<NodeOverview> nodes) =>
        nodes.IntersectBy(report.Reaches.Append(report.Node), node => node.Name, StringComparer.Ordinal);

    private static bool MissesPartition(IEnumerable<NodeOverview> reached, Ring ring, int n)
    {
        var away = ring.Members.Select(member => member.Name).ExceptBy(reached.Select(node => node.Name), name => name.Text, StringComparer.Ordinal).ToHashSet();
        return away.Count >= Math.Max(1, n) && Enumerable.Range(0, ring.PartitionCount)
            .Any(partition => ring.PreferenceList(partition).Regions.All(region => region.Take(n).All(away.Contains)));
    }

    private static IEnumerable<Statement> Failures(List<NodeOverview> members)
    {
        if (members.FindAll(node => !node.Running) is [_, ..] down) yield return new("down", $"{Subject(down, "does", "do")} not answer.");
        if (members.FindAll(node => node.Report is { DiskRefusesWrites: true }) is [_, ..] disks) yield return new("disk", $"{Names(disks)} cannot write to disk.");
        if (members.FindAll(node => node.Report is { MemoryIsFull: true }) is [_, ..] full) yield return new("memory", $"{Subject(full, "has", "have")} too little free memory.");
        if (members.FindAll(node => node.Report?.NotReady is not null) is [_, ..] starting) yield return new("not-ready", $"{Subject(starting, "is", "are")} not ready.");
        if (members.FindAll(node => node is { Running: true, Report: null }) is [_, ..] silent) yield return new("silent", $"{Subject(silent, "is", "are")} connected, but did not report over HTTP.");
    }

    /// <summary>Names the nodes that reach the fewest others, which is the smaller side of a split.</summary>
    private static IEnumerable<Statement> Cuts(List<NodeOverview> members)
    {
        var ready = members.FindAll(node => node.Running && node.Report?.NotReady is null);
        var cuts = (from node in ready
                    where node.Report is not null
                    let away = ready.FindAll(other => other.Name != node.Name && !node.Report!.Reaches.Contains(other.Name, StringComparer.Ordinal))
                    orderby away.Count descending
                    select (Node: node, Away: away)).ToList();
        if (cuts is not [(_, [_, ..] most), ..]) yield break;
        yield return new("cut", $"{Subject([.. cuts.Where(cut => cut.Away.SequenceEqual(most)).Select(cut => cut.Node)], "is", "are")} cut off from {Names(most)}.");
    }

    private static IEnumerable<Statement> Repairs(IReadOnlyList<NodeOverview> nodes)
    {
        if (nodes.Where(node => node is { HasLeft: true, Report.HandingOff: > 0 }).ToList() is [var first, ..] leaving)
            yield return new("moving", $"{Subject(leaving, "is", "are")} handing data off.", $"gossip cluster leave {first.Name} --wait");
        if (nodes.Where(node => node.Report is { NotReady: null, Receiving.Count: > 0 }).ToList() is [_, ..] receiving)
            yield return new("moving", $"{Subject(receiving, "is", "are")} waiting for data from other nodes.", "gossip entropy");
        if (nodes.Where(node => !node.HasLeft).MaxBy(node => node.Behind) is not { Behind: > 0 } last) yield break;

        // After a restart or a change of the ring, nodes do not know what an unreachable node has.
        var isAway = nodes.Any(node => node.Report is { NotReady: null } report && !ReachedBy(report, [last]).Any());
        var estimate = !isAway && last.EqualInSeconds is { } seconds ? Invariant($" and will be equal in about {(seconds < 120 ? seconds : seconds / 60)} {(seconds < 120 ? "s" : "min")}") : null;
        yield return new("behind", Invariant($"{last.Name} is {(isAway ? "up to " : null)}{last.Behind:N0} {(last.Behind == 1 ? "change" : "changes")} behind{estimate}."), "gossip entropy");
    }

    private static IEnumerable<Statement> Shortages(List<NodeOverview> members)
    {
        if (members.FindAll(node => node.Report is { MemoryIsFull: false, Memory.IsShort: true }) is [_, ..] memory)
            yield return new("memory-short", $"{Subject(memory, "is", "are")} running out of memory.");
        if (members.FindAll(node => node.Report is { DiskRefusesWrites: false, Disk.IsShort: true }) is [_, ..] disk)
            yield return new("disk-short", $"{Subject(disk, "is", "are")} running out of disk space.");
    }

    private static IEnumerable<Statement> Versions(List<NodeOverview> members)
    {
        var versions = members.Where(node => node is { Running: true, Version: not null }).GroupBy(node => node.Version, StringComparer.Ordinal).ToList();
        if (versions.Count > 1)
            yield return new("upgrade", $"An upgrade is in progress: {string.Join("; ", versions.Select(version => $"{Subject([.. version], "runs", "run")} {version.Key}"))}.", "gossip cluster show");
    }

    private static string Subject(List<NodeOverview> nodes, string singular, string plural) => $"{Names(nodes)} {(nodes.Count == 1 ? singular : plural)}";

    private static string Names(List<NodeOverview> nodes)
    {
        var names = nodes.ConvertAll(node => node.Name);
        if (names.Count > NamesMax) names = [.. names[..(NamesMax - 1)], Invariant($"{names.Count - NamesMax + 1} more")];
        return names is [var only] ? only : $"{string.Join(", ", names[..^1])} and {names[^1]}";
    }
}
