namespace GossipCluster.Commands.Doctor;

/// <summary>Compares the clocks of the nodes' machines with each other, not with the operator's.</summary>
internal static class ClockCheck
{
    private const string Remedy = "Make sure that the clocks of these machines are synchronized: timedatectl";

    private static readonly TimeSpan SkewMax = TimeSpan.FromSeconds(1);

    public static IEnumerable<Finding> Run(ClusterSnapshot snapshot)
    {
        var nodes = snapshot.Answering.OrderBy(node => node.Clock.Offset).ToArray();
        var distrusted = Array.FindAll(nodes, node => node.Self!.UsesClusterTime);
        var trusted = nodes.Except(distrusted).ToArray();
        if (trusted.Length == 0)
        {
            if (distrusted.Length > 0) yield return WithoutMajority(distrusted);
            yield break;
        }

        // Most clocks are assumed to be right, so only nodes far from the median are named.
        var middle = trusted[(trusted.Length - 1) / 2];
        var skewed = AreApart(trusted) ? Array.FindAll(trusted, node => AheadOf(node, middle).Duration() >= SkewMax / 2) : [];
        NodeSnapshot[] wrong = [.. distrusted, .. skewed];
        if (wrong.Length == 0) yield break;

        var means = skewed.Length == 0
            ? "These nodes use the time of the cluster instead. If most clocks become wrong, keys and locks expire at wrong times."
            : "Keys and locks can expire early or late by this much. Of two concurrent writes to a register, the older one can win.";
        var differences = string.Join(", ", wrong.Select(node => Describe(node, middle)));
        yield return new Finding(
            "clock-skew", Gravity.Service, [.. wrong.Select(node => node.Name).Order(StringComparer.Ordinal)],
            $"The clocks of the nodes differ. Compared with {middle.Name}: {differences}.", means, Remedy);
    }

    /// <summary>The round-trip times of the requests are subtracted as a possible error.</summary>
    private static bool AreApart(NodeSnapshot[] inOrder) =>
        AheadOf(inOrder[^1], inOrder[0]) - inOrder[^1].Clock.Error - inOrder[0].Clock.Error > SkewMax;

    private static TimeSpan AheadOf(NodeSnapshot node, NodeSnapshot other) => node.Clock.Offset - other.Clock.Offset;

    private static string Describe(NodeSnapshot node, NodeSnapshot other)
    {
        var ahead = AheadOf(node, other);
        return $"{node.Name} is {Units.Duration(ahead.Duration())} {(ahead > TimeSpan.Zero ? "ahead" : "behind")}";
    }

    private static Finding WithoutMajority(NodeSnapshot[] nodes) => new(
        "clock-skew", Gravity.Service, [.. nodes.Select(node => node.Name).Order(StringComparer.Ordinal)],
        "The clocks of all nodes that answer have jumped, and no majority of the members confirms the new time.",
        "The nodes keep the earlier time running. If the new time is right, keys and locks expire at wrong times.",
        Remedy, "Start the members that are down, or remove them from the ring: gossip cluster status");
}
