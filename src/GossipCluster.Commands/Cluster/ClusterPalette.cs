using GossipCluster.Commands.Nodes;

namespace GossipCluster.Commands.Cluster;

/// <summary>The commands of <c>cluster</c>: they show the members and change who is in the ring.</summary>
public static class ClusterPalette
{
    private static readonly CommandArgument Akka = new("--akka", "Show the members of Akka.Cluster instead of the ring. Earlier runs of a node may appear too.", ArgumentKind.Flag);
    private static readonly CommandArgument Leaver = new("NAME", "The node that leaves. [default: the node that receives the command]") { Names = KnownNames.Nodes };
    private static readonly CommandArgument LeavingRegion = new("--region", "Remove all members of this region, instead of one node.");
    private static readonly CommandArgument Returner = new("NAME", "The node that returns.") { IsRequired = true, Names = KnownNames.Nodes };

    /// <summary>Creates the palette.</summary>
    public static CommandPalette Create() => new("cluster", "Shows the members of the cluster, and removes nodes from the ring or adds them back. The ring decides which nodes hold which data.",
    [
        new("show", "Shows one line for each member: address, roles, status in Akka.Cluster, reachability and version.", ShowAsync, Akka),
        new("status", "Shows every node and whether all data is on the nodes where it belongs. Exit code 3: data is still moving, "
            + "a member is unreachable, or the ring has fewer members than copies while removed nodes run.", StatusAsync),
        new(
            "leave", "Removes a member from the ring and moves its data to the other members. Use it before you stop a node for good, or for a dead node.",
            LeaveAsync, [Leaver, LeavingRegion, .. RingChange.WaitArguments]),
        new(
            "join", "Adds a node that has left back to the ring, with its former weight and zone. A new node needs no command: it joins when it starts.",
            (run, cancel) => RingChange.ApplyAsync(run, run.TextOf(Returner), HttpMethod.Post, "join", null, "is in the ring", cancel), [Returner, .. RingChange.WaitArguments]),
        .. AkkaCommands.All,
    ]);

    private static Task<int> LeaveAsync(CommandRun run, CancellationToken cancel) => (run.TextOf(Leaver), run.TextOf(LeavingRegion)) switch
    {
        (var name, null) => RingChange.ApplyAsync(run, name, HttpMethod.Post, "leave", null, "has left the ring", cancel),
        (null, { Length: > 0 } region) => RingChange.RemoveRegionAsync(run, region, cancel),
        _ => throw new CommandException("Give either the name of a node, or --region with the name of a region.", ExitCode.Usage),
    };

    private static async Task<int> ShowAsync(CommandRun run, CancellationToken cancel)
    {
        if (run.Has(Akka)) return await AkkaCommands.ShowAsync(run, cancel);
        var cluster = await run.Node.GetAsync("/cluster/members", cancel);
        if (run.IsJson) return run.Json(cluster);

        var members = cluster.As<ClusterAnswer>().Members;
        foreach (var member in members)
        {
            var isThere = member.Reachable && (member.Akka.Reachable || member.Akka.Status == "absent");
            run.Output.Line($"{member.Remote} | [node:{member.Name}] | {member.Akka.Status} | {(isThere ? string.Empty : "unreachable")} | {member.Version}");
        }

        run.Output.Line($"Count: {members.Length} nodes");
        return ExitCode.Done;
    }

    private static async Task<int> StatusAsync(CommandRun run, CancellationToken cancel)
    {
        var json = await run.Node.GetAsync("/cluster/members", cancel);
        var cluster = json.As<ClusterAnswer>();
        var progress = await HandoffProgress.AskAsync(run, cluster.All.Where(node => node.Reachable), cancel);
        var reachable = cluster.Members.Count(member => member.Reachable);
        var shortage = await ShortageAsync(run, cluster, cancel);
        var isWhole = reachable == cluster.Members.Length && progress.IsDone && shortage is null;
        if (run.IsJson)
        {
            var handoff = progress.Replies.ToDictionary(node => node.Node, node => node.Error is null ? (object)node.Answer : new { error = node.Error }, StringComparer.Ordinal);
            run.JsonLine(new { whole = isWhole, cluster = json, handoff, shortage });
        }
        else
        {
            string[] region = cluster.Members.Any(member => member.Region is not null) ? ["region"] : [];
            run.Output.Table(
                ["node", "ring", "weight", .. region, "zone", "reachable", "akka", "to hand off", "keys", "to receive"],
                [.. cluster.All.Select(node => RowOf(node, progress.Answers.GetValueOrDefault(node.Name), hasRegions: region.Length > 0))]);
            var isUnknown = progress.IsDone && reachable < cluster.Members.Length;
            var sentence = isUnknown ? "They have all their data. The state of the other members is unknown." : progress.Sentence;
            run.Output.Line($"{reachable} of {cluster.Members.Length} members are reachable. {sentence}");
            if (shortage is not null) run.Output.Line(shortage);
        }

        return isWhole ? ExitCode.Done : ExitCode.WithFailures;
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
        handoff is null ? "?" : $"{handoff.Outgoing.Replicas}", handoff is null ? "?" : $"{handoff.Outgoing.Keys}", handoff is null ? "?" : $"{handoff.Incoming.Replicas}",
    ];
}
