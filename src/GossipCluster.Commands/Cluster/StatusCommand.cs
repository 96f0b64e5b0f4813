using GossipCluster.Commands.Nodes;

namespace GossipCluster.Commands.Cluster;

/// <summary>The command <c>cluster status</c>: says whether all members are reachable, and all data is where it belongs.</summary>
internal static class StatusCommand
{
    private static readonly CommandArgument All =
        new("--all", "List every node. Without it, more than 20 nodes are summarized by zone.", ArgumentKind.Flag);

    public static CommandDefinition Definition { get; } = new(
        "status",
        "Shows every node and whether all data is on the nodes where it belongs. "
        + "Exit code 3: data is still moving, a member is unreachable, or the ring has fewer members than a key needs copies although "
        + "removed nodes still run and could join again.",
        StatusAsync, All);

    private static async Task<int> StatusAsync(CommandRun run, CancellationToken cancel)
    {
        var json = await run.Node.GetAsync("/cluster/members", cancel);
        var cluster = json.As<ClusterAnswer>();
        var progress = await HandoffProgress.AskAsync(run, cluster.All.Where(node => node.Reachable), cancel);
        var reachable = cluster.Members.Count(member => member.Reachable);
        var shortage = await ShortageAsync(run, cluster, cancel);
        var warning = progress.IsDone ? null : (await RingMemory.AskAsync(run.Node, cancel)).Memory?.Warning;
        var isWhole = reachable == cluster.Members.Length && progress.IsDone && shortage is null;
        if (run.IsJson)
        {
            var handoff = progress.Replies.ToDictionary(
                node => node.Node, node => node.Error is null ? (object)node.Answer : new { error = node.Error }, StringComparer.Ordinal);
            run.JsonLine(new { whole = isWhole, cluster = json, handoff, shortage, warning });
        }
        else
        {
            if (cluster.All.Count() <= Zones.ListedNodesMax || run.Has(All)) ListNodes(run.Output, cluster, cluster.All, progress);
            else SumUp(run.Output, cluster, progress);
            var isUnknown = progress.IsDone && reachable < cluster.Members.Length;
            var sentence = isUnknown ? "They have all their data. The state of the other members is unknown." : progress.Sentence;
            run.Output.Line($"{reachable} of {cluster.Members.Length} members are reachable. {sentence}");
            if (shortage is not null) run.Output.Line(shortage);
            if (warning is not null) run.Output.Line(warning);
            foreach (var removal in cluster.Members.Select(member => member.Removal).OfType<RemovalAnswer>().Take(Zones.ListedNodesMax))
                run.Output.Line(removal.Sentence);
        }

        return isWhole ? ExitCode.Done : ExitCode.WithFailures;
    }

    private static void ListNodes(ICommandOutput output, ClusterAnswer cluster, IEnumerable<Member> nodes, HandoffProgress progress)
    {
        string[] region = cluster.Members.Any(member => member.Region is not null) ? ["region"] : [];
        output.Table(
            ["node", "ring", "weight", .. region, "zone", "reachable", "akka", "to hand off", "keys", "to receive"],
            [.. nodes.Select(node => RowOf(node, progress.Answers.GetValueOrDefault(node.Name), hasRegions: region.Length > 0))]);
    }

    /// <summary>Lists the zones, and then only the nodes that are away or move data. Those that are away come first.</summary>
    private static void SumUp(ICommandOutput output, ClusterAnswer cluster, HandoffProgress progress)
    {
        output.ZoneTable(
            cluster.Members,
            member => (member.Region, member.Zone),
            ("reachable", member => member.Reachable ? 1 : 0),
            ("to hand off", member => HandoffOf(member)?.Outgoing.Replicas ?? 0),
            ("keys", member => HandoffOf(member)?.Outgoing.Keys ?? 0),
            ("to receive", member => HandoffOf(member)?.Incoming.Replicas ?? 0));

        var asked = cluster.Members.Concat(cluster.Left.Where(node => node.Reachable));
        var odd = asked.Where(node => HandoffOf(node) is not { Outgoing.Replicas: 0, Incoming.Replicas: 0 }).ToList();
        if (odd.Count == 0) return;

        output.Line(string.Empty);
        ListNodes(output, cluster, odd.OrderBy(node => HandoffOf(node) is not null).Take(Zones.ListedNodesMax), progress);
        if (odd.Count > Zones.ListedNodesMax)
            output.Line($"{odd.Count - Zones.ListedNodesMax} more nodes are away or move data. To list them: gossip cluster status --all");

        HandoffAnswer? HandoffOf(Member node) => progress.Answers.GetValueOrDefault(node.Name);
    }

    /// <summary>A sentence if removed nodes are running while their region has fewer members than copies; otherwise null.</summary>
    private static async Task<string?> ShortageAsync(CommandRun run, ClusterAnswer cluster, CancellationToken cancel)
    {
        if (!Array.Exists(cluster.Left, node => node.Reachable)) return null;
        var types = (await run.Node.GetAsync("/types", cancel)).GetProperty("types").EnumerateArray();
        var active = types.Where(type => !type.TryGetProperty("retired", out var retired) || !retired.GetBoolean());
        var copies = active.Select(type => type.GetProperty("n_val").GetInt32()).DefaultIfEmpty().Max();
        var regions = cluster.Members.CountBy(member => member.Region ?? string.Empty, StringComparer.Ordinal);
        var small = regions.Where(region => region.Value < copies).Select(region => region.Key);

        // A region that was removed as a whole has no members, and lacks none.
        var removed = cluster.Left.Where(node => node.Reachable && small.Contains(node.Region ?? string.Empty, StringComparer.Ordinal));
        if (removed.FirstOrDefault() is not { } first) return null;
        return $"Keys should have {copies} copies, but there are too few members. Running outside the ring: "
            + $"{string.Join(", ", removed.Select(node => node.Name))}. To add one again: gossip cluster join {first.Name}";
    }

    private static IReadOnlyList<string> RowOf(Member node, HandoffAnswer? handoff, bool hasRegions) =>
    [
        node.Name, node.Standing, $"{node.Weight}", .. hasRegions ? [node.Region ?? string.Empty] : Array.Empty<string>(),
        node.Zone, node.Reachable ? "yes" : "no", node.Akka.Status,
        handoff is null ? "?" : $"{handoff.Outgoing.Replicas}", handoff is null ? "?" : $"{handoff.Outgoing.Keys}",
        handoff is null ? "?" : $"{handoff.Incoming.Replicas}",
    ];
}
