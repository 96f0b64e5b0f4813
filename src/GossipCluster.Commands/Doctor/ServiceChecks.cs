using System.Collections.Immutable;
using static System.FormattableString;
using static GossipCluster.Commands.Doctor.Phrases;

namespace GossipCluster.Commands.Doctor;

/// <summary>Checks whether plain reads and writes are served. Other checks find the causes.</summary>
internal static class ServiceChecks
{
    // A share of fewer failures says little.
    private const int FailuresMin = 10;

    // Clients repeat a refused request, so two commands can make ten failures. They add nothing to a known refusal.
    private const int RefusalsMin = 100;

    public static ImmutableArray<Check> All { get; } =
    [
        new("none-ready", "At least one member is ready.", NoneReady),
        new("writes-refused", "Every node stores its clients' writes, or forwards them to a node that does.", WritesRefused),
        new("keys-away", "Every node reaches a copy of each key.", KeysAway),
        new("requests-fail", "In the last 10 seconds, fewer than 10 requests have failed, or less than 1 % of all requests.", RequestsFail),
    ];

    /// <summary>The failed requests of the last sample; null if there are none.</summary>
    public static FailedRequests? FailuresOf(ClusterSnapshot snapshot)
    {
        var failed = Math.Round(snapshot.Nodes.Sum(node => node.Service.Failures));
        var all = Math.Round(snapshot.Nodes.Sum(node => node.Service.Requests));
        return failed > 0 ? new FailedRequests(failed, Math.Max(failed, all)) : null;
    }

    private static IEnumerable<Finding> NoneReady(ClusterSnapshot snapshot)
    {
        if (snapshot.Serving.Any()) yield break;
        var members = Names(snapshot.Members.Select(node => node.Name));
        const string What = "No node is ready to serve requests.";
        yield return new Finding("none-ready", Gravity.Service, members, What, "Clients get status 503.", "Start the members of the ring.")
        {
            Impact = Impact.Outage,
            Headline = new("none-ready", What),
            Blames = [.. Causes.Of(members, "not-ready"), .. Causes.Absence(members)],
            AsEffect = string.Empty,
        };
    }

    private static IEnumerable<Finding> WritesRefused(ClusterSnapshot snapshot)
    {
        var serving = snapshot.Serving.ToArray();
        var withDisk = serving.Where(node => !node.DiskFails).Select(node => node.Name).ToArray();
        var refusing = Array.FindAll(serving, node => node.Service.MemoryIsFull || (node.DiskFails && !node.Reached().Overlaps(withDisk)));
        if (refusing.Length == 0) yield break;

        var names = Names(refusing.Select(node => node.Name));
        var isAll = refusing.Length == serving.Length;
        var headline = isAll
            ? new Statement("no-writes", "Reads are served, but no node can write.")
            : new Statement("some-writes", $"{Party.Of(names).With("refuses", "refuse")} writes.");
        yield return new Finding(
            "writes-refused", Gravity.Service, names, headline.Text,
            "A node refuses writes if its memory is full, or if it reaches no disk that accepts them.", "Make room on these nodes.")
        {
            Impact = isAll ? Impact.Outage : Impact.Failures,
            Headline = headline,
            Blames = Causes.Of(names, "memory-short", "disk-fails"),
            AsEffect = string.Empty,
        };
    }

    private static IEnumerable<Finding> KeysAway(ClusterSnapshot snapshot)
    {
        if (snapshot.Types.IsEmpty) yield break;
        var copies = snapshot.Types.Min(type => type.NVal);
        var regionOf = snapshot.Nodes.ToDictionary(node => node.Name, node => node.Region ?? string.Empty, StringComparer.Ordinal);
        var holders = snapshot.Primaries
            .Select(primaries => primaries.GroupBy(regionOf.GetValueOrDefault, StringComparer.Ordinal))
            .Select(regions => regions.SelectMany(region => region.Take(copies)).ToArray())
            .ToArray();
        var serving = snapshot.Serving.Select(node => node.Name).ToArray();
        var lost = (from node in snapshot.Serving
                    where node.Self is not null
                    let reached = node.Reached().Intersect(serving, StringComparer.Ordinal).ToHashSet(StringComparer.Ordinal)
                    from nodes in holders
                    where nodes.Length > 0 && !reached.Overlaps(nodes)
                    select (Asked: node.Name, Holders: nodes)).ToArray();
        if (lost.Length == 0) yield break;

        var blind = Names(lost.Select(one => one.Asked));
        var away = Names(lost.SelectMany(one => one.Holders));
        var what = $"Some keys may seem to be missing: {Party.InRegions(snapshot, blind)} cannot reach any node that stores them.";
        var means = $"These keys are on {List(away)}. Writes that add or assign are accepted, and merged later. "
            + "Sales, removes without a context, and Redis commands that need the old value are refused.";
        yield return new Finding("keys-away", Gravity.Service, blind, what, means, "Start these nodes, or repair the network.")
        {
            Impact = Impact.Failures,
            Headline = new("keys-away", what),
            Blames = [.. Causes.Absence(away), .. Causes.Of(away, "not-ready")],
            AsEffect = means,
        };
    }

    private static IEnumerable<Finding> RequestsFail(ClusterSnapshot snapshot)
    {
        if (FailuresOf(snapshot) is not { Count: >= FailuresMin, IsRare: false } failures) yield break;
        var others = DecisionChecks.All.Concat(RegionChecks.All).SelectMany(check => check.Find(snapshot));
        if (failures.Count < RefusalsMin && others.Any(finding => finding.Impact == Impact.Refusals)) yield break;

        var failing = Names(snapshot.Nodes.Where(node => node.Service.Failures > 0).Select(node => node.Name));
        var members = snapshot.Members.Select(node => node.Name);
        var means = $"Clients of {List(failing)} got errors although their requests were valid.";
        yield return new Finding(
            "requests-fail", Gravity.Service, failing, failures.Statement.Text, means,
            "The error messages that the clients got say why. This finding ends 20 seconds after the last failure.")
        {
            Impact = 2 * failures.Count >= failures.Requests ? Impact.Outage : Impact.Failures,
            Headline = failures.Statement,
            Blames = [.. Causes.Absence(snapshot.Away), .. Causes.Of(members, "disk-fails", "node-slow", "not-ready")],
            AsEffect = means,
        };
    }
}

/// <summary>How many of the recent requests have failed because of the cluster.</summary>
internal sealed record FailedRequests(double Count, double Requests)
{
    /// <summary>True for less than 1 %.</summary>
    public bool IsRare => 100 * Count < Requests;

    public Statement Statement => new("errors", Invariant($"{Count:N0} of {Requests:N0} recent requests failed."));
}
