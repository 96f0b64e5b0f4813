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
        StatusCommand.Definition,
        new(
            "leave", "Removes a member from the ring and moves its data to the other members. Use it before you stop a node for good, or for a dead node.",
            LeaveAsync, [Leaver, LeavingRegion, .. RingChange.Arguments, LossPreview.Yes]),
        new(
            "join", "Adds a node that has left back to the ring, with its former weight and zone. A new node needs no command: it joins when it starts.",
            (run, cancel) => RingChange.ApplyAsync(run, run.TextOf(Returner), "join", weight: null, "is in the ring", cancel),
            [Returner, .. RingChange.Arguments]),
        .. AkkaCommands.All,
    ]);

    private static Task<int> LeaveAsync(CommandRun run, CancellationToken cancel) => (run.TextOf(Leaver), run.TextOf(LeavingRegion)) switch
    {
        (var name, null) => RingChange.ApplyAsync(run, name, "leave", weight: null, "has left the ring", cancel),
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
}
