using System.Collections.Immutable;
using System.Globalization;
using static GossipCluster.Commands.Doctor.Phrases;

namespace GossipCluster.Commands.Doctor;

/// <summary>Checks what must be the same on all nodes.</summary>
internal static class AgreementChecks
{
    public static ImmutableArray<Check> All { get; } =
    [
        new("ring-differs", "All nodes use the same ring.", Ring),
        new("cluster-differs", "All nodes belong to the same cluster.", Cluster),
        new("secret-differs", "All nodes have the same cluster secret.", Secret),
        new("types-differ", "All nodes have the same bucket types.", Types),
        new("version-differs", "All nodes run the same version and support the same features.", Version),
        new("clock-skew", "The clocks of all nodes differ by less than a second.", ClockCheck.Run),
    ];

    private static IEnumerable<Finding> Ring(ClusterSnapshot snapshot) => Differing(
        snapshot, "ring-differs", Gravity.Data, self => self.Ready ? self.RingVersion : null, "Nodes use different versions of the ring",
        "The nodes do not agree on which of them holds which data. Plain writes still work, but sales can fail. "
            + "Some replicas move once more when the nodes agree again.",
        Causes.Disks(snapshot.Nodes) is [var disk]
            ? [$"{disk} Until then, a node cannot store a new ring."]
            :
            [
                "After a change of the ring this lasts milliseconds. Check again: gossip doctor",
                "If it persists, check whether these nodes can reach each other: gossip cluster show",
            ])
        .Select(finding => finding with { Blames = BlamesOfMetadata(finding.Nodes) });

    /// <summary>A node misses changes of the ring and of bucket types while it is cut off, or cannot store them.</summary>
    private static ImmutableArray<Blame> BlamesOfMetadata(IEnumerable<string> nodes) => Causes.Of(nodes, "disk-fails", "link-down");

    private static IEnumerable<Finding> Cluster(ClusterSnapshot snapshot) => Differing(
        snapshot, "cluster-differs", Gravity.Data, self => self.Cluster.Id is null ? null : $"{self.Cluster.Name} ({self.Cluster.Id}, {self.Partitions} partitions)", "Nodes belong to different clusters",
        "Each cluster has its own data. What clients see depends on the node that answers.",
        "Nodes that start without common --seeds each form their own cluster. When such clusters connect, they merge without loss. "
            + "They stay apart if a restore or an import has filled one of them: the log then says what to do.",
        "Give all nodes the same --seeds in the same order, and restart the nodes that are on their own.");

    private static IEnumerable<Finding> Secret(ClusterSnapshot snapshot) => Differing(
        snapshot, "secret-differs", Gravity.Service, self => self.Cluster.Secret, "Nodes have different cluster secrets, shown here as fingerprints",
        "A node refuses a context that was made with another secret (status 400). Clients that switch between nodes then fail when they remove elements or read their own writes.",
        "Set the same GOSSIPCLUSTER__CLUSTER_SECRET on all nodes. Then restart those that had a different one or none, one after another.");

    private static IEnumerable<Finding> Version(ClusterSnapshot snapshot)
    {
        var replies = snapshot.Answering.Where(node => node.Member.Version is not null).ToArray();
        var all = replies.SelectMany(node => node.Member.Capabilities).Distinct(StringComparer.Ordinal).ToArray();
        var lacking = all.Where(able => replies.Any(node => !node.Member.Capabilities.Contains(able, StringComparer.Ordinal))).ToArray();
        var versions = Difference(replies.Select(node => (node.Name, node.Member.Version!)));
        if (versions is null && lacking.Length == 0) yield break;
        yield return new Finding(
            "version-differs", Gravity.Care, Names(replies.Select(node => node.Name)), $"Nodes run different versions: {versions ?? "the version number is the same, but the features differ"}.",
            $"This is normal during a rolling upgrade: the nodes work together. {(lacking.Length == 0 ? "All of them support the same features." : $"Features that are off until all nodes support them: {List(lacking)}.")}",
            "Finish the upgrade: stop, upgrade and start one node after another. "
            + "Before each next node, wait until gossip cluster status exits with 0.")
        {
            Headline = Upgrade(snapshot),
        };
    }

    private static Statement? Upgrade(ClusterSnapshot snapshot)
    {
        var versions = snapshot.Members.Where(node => node is { Self: not null, Member.Version: not null })
            .GroupBy(node => node.Member.Version, StringComparer.Ordinal)
            .Select(nodes => $"{Party.Of(nodes).With("runs", "run")} {nodes.Key}").ToArray();
        return versions.Length < 2
            ? null
            : new Statement("upgrade", $"An upgrade is in progress: {string.Join("; ", versions)}.", "gossip cluster show");
    }

    private static IEnumerable<Finding> Types(ClusterSnapshot snapshot)
    {
        var replies = snapshot.Answering.Where(node => !node.Types.IsEmpty).ToArray();
        var known = replies.Aggregate(ImmutableSortedSet<string>.Empty, (all, node) => all.Union(node.Types));
        foreach (var type in known)
        {
            var lacking = replies.Where(node => !node.Types.Contains(type)).Select(node => node.Name).ToArray();
            if (lacking.Length == 0) continue;
            yield return new Finding(
                "types-differ", Gravity.Service, Names(lacking), $"{List(lacking)} {(lacking.Length == 1 ? "does" : "do")} not have the bucket type {type}, or it is defined differently there.",
                "These nodes refuse requests that other nodes accept.",
                Causes.Disks(replies.Where(node => !node.Types.Contains(type))).FirstOrDefault()
                    ?? "A new type reaches all reachable nodes within milliseconds, and the others when they are back. "
                        + "Check again: gossip doctor")
            {
                Blames = BlamesOfMetadata(lacking),
            };
        }
    }

    private static IEnumerable<Finding> Differing(ClusterSnapshot snapshot, string id, Gravity gravity, Func<SelfAnswer, string?> of, string what, string means, params ImmutableArray<string> remedy)
    {
        var replies = snapshot.Answering.Where(node => of(node.Self!) is not null).Select(node => (node.Name, of(node.Self!)!)).ToArray();
        if (Difference(replies) is { } difference) yield return new Finding(id, gravity, Names(Odd(replies)), string.Create(CultureInfo.InvariantCulture, $"{what}: {difference}."), means, remedy);
    }
}
