using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Commands.Nodes;

namespace GossipCluster.Commands.Cluster;

/// <summary>The commands of <c>ring</c>: they show how the data is spread, preview changes and set weights.</summary>
public static class RingPalette
{
    private static readonly CommandArgument PlanLeave = new("--leave", "Preview the removal of this member.") { Names = KnownNames.Nodes };
    private static readonly CommandArgument PlanLeaveRegion = new("--leave-region", "Preview the removal of all members of this region.");
    private static readonly CommandArgument PlanWeight = new("--weight", "Preview another weight for a member: NAME:W.");
    private static readonly CommandArgument PlanJoin = new("--join", "Preview new nodes: NAME[:W[:ZONE]], with commas between them.");
    private static readonly CommandArgument PlanDead =
        new("--dead", "Preview what remove-dead-after does with the unreachable members of this node's region.", ArgumentKind.Flag);

    private static readonly CommandArgument PlanRegion = new("--region", "The region of the nodes in --join. It may be a new one.");
    private static readonly CommandArgument HomeType = new("TYPE", "The bucket type. [default: all]") { Names = KnownNames.BucketTypes };
    private static readonly CommandArgument HomeRegion =
        new("REGION", "Its new home. In every region, a majority of each partition's primaries must be reachable.");
    private static readonly CommandArgument Name = new("NAME", "The member.") { IsRequired = true, Names = KnownNames.Nodes };
    private static readonly CommandArgument Weight = new("W", "Its weight, 1 to 10000. A member with weight 200 gets about twice as much data as one with 100.", ArgumentKind.Number) { IsRequired = true };

    /// <summary>Creates the palette.</summary>
    public static CommandPalette Create() => new("ring", "Shows how the data is spread over the nodes, previews changes, and sets weights.",
    [
        new("show", "Shows the members of the ring with their weight, zone and share of the data.", ShowAsync),
        new(
            "plan", "Shows how much data a change would move, and how full each node would be, without making the change.",
            PlanAsync, PlanLeave, PlanLeaveRegion, PlanWeight, PlanJoin, PlanRegion, PlanDead),
        new(
            "weight", "Changes the weight of a member. Only the partitions that it gains or loses are moved.",
            SetWeightAsync, [Name, Weight, .. RingChange.Arguments]),
        new("home", "Shows or moves the home of a bucket type: the region that votes on its decisions.", HomeAsync, HomeType, HomeRegion),
    ]);

    private static async Task<int> ShowAsync(CommandRun run, CancellationToken cancel)
    {
        var ring = await run.Node.GetAsync("/cluster/ring", cancel);
        if (run.IsJson) return run.Json(ring);

        var nVals = ring.GetProperty("n_vals").EnumerateArray().Select(n => n.GetRawText()).ToArray();
        string[] places = ring.GetProperty("members").EnumerateArray().Any(member => member.TryGetProperty("region", out _))
            ? ["region", "zone"]
            : ["zone"];
        run.Output.Table(
            ["node", "weight", .. places, .. nVals.Select(n => $"primary, n_val {n}"), "share"],
            [.. ring.GetProperty("members").EnumerateArray().Select(member => (IReadOnlyList<string>)
            [
                member.TextOf("name"), member.GetProperty("weight").GetRawText(), .. places.Select(place => member.TextOf(place)),
                .. nVals.Select(n => member.GetProperty("primary").GetProperty(n).GetRawText()), Percent(member.GetProperty("share")),
            ])]);
        run.Output.Line($"{ring.GetProperty("partitions").GetRawText()} partitions, ring version {ring.TextOf("ring_version")}");
        return ExitCode.Done;
    }

    private static async Task<int> PlanAsync(CommandRun run, CancellationToken cancel)
    {
        var changes = new[] { PlanLeave, PlanLeaveRegion, PlanWeight, PlanJoin, PlanDead }.Where(run.Has).ToArray();
        if (changes.Length != 1)
        {
            throw new CommandException(
                "Give exactly one change: --leave NAME, --leave-region REGION, --weight NAME:W, --join NAME[:W[:ZONE]] or --dead.",
                ExitCode.Usage);
        }

        if (run.Has(PlanRegion) && !run.Has(PlanJoin)) throw new CommandException("--region needs --join.", ExitCode.Usage);
        if (run.Has(PlanDead)) return await PlanDeadAsync(run, cancel);

        var query = changes.Append(PlanRegion).Where(run.Has)
            .Select(given => $"{given.Name[2..].Replace('-', '_')}={Uri.EscapeDataString(run.TextOf(given)!)}");
        var plan = await run.Node.GetAsync($"/cluster/ring/plan?{string.Join('&', query)}", cancel);
        if (run.IsJson) return run.Json(plan);

        ShowMoves(run, plan);
        return ExitCode.Done;
    }

    private static async Task<int> PlanDeadAsync(CommandRun run, CancellationToken cancel)
    {
        var cluster = await run.Node.GetAsync<ClusterAnswer>("/cluster/members", cancel);
        var removals = new List<object>();
        foreach (var member in cluster.Members)
        {
            if (member.Removal is not { } removal) continue;
            var plan = await run.Node.GetAsync($"/cluster/ring/plan?leave={Uri.EscapeDataString(member.Name)}", cancel);
            var sentence = removal.Sentence;
            removals.Add(new { node = member.Name, due_in_ms = removal.DueInMs, held_by = removal.HeldBy, sentence, plan });
            if (run.IsJson) continue;

            run.Output.Line(sentence);
            if (removal.HeldBy is null or "memory") ShowMoves(run, plan);
        }

        if (run.IsJson) run.JsonLine(new { removals });
        else if (removals.Count == 0) run.Output.Line(WhyNoRemoval(cluster));
        return ExitCode.Done;
    }

    private static string WhyNoRemoval(ClusterAnswer cluster) => Array.TrueForAll(cluster.Members, member => member.Reachable)
        ? "No removal is planned: all members are reachable."
        : $"{cluster.Node} plans no removal: it has remove-dead-after off, or the unreachable members are in another region.";

    private static void ShowMoves(CommandRun run, JsonElement plan)
    {
        var moves = plan.GetProperty("moves").EnumerateArray().ToArray();
        if (moves.Length > 0)
        {
            run.Output.Table(
                ["from", "to", "places"],
                [.. moves.Select(move => (IReadOnlyList<string>)[move.GetProperty("from").GetString() ?? "(new)", move.GetProperty("to").GetString() ?? "(none)", move.GetProperty("places").GetRawText()])]);
        }

        run.Output.Line($"{plan.GetProperty("moved").GetRawText()} of {plan.GetProperty("places").GetRawText()} replicas would move, {Percent(plan.GetProperty("moved_share"))} of the data.");
        MemoryPreview.Show(run.Output, plan);
        foreach (var risk in LossPreview.RisksOf(plan) ?? []) run.Output.Line($"Warning: {risk}");
    }

    private static Task<int> SetWeightAsync(CommandRun run, CancellationToken cancel) =>
        RingChange.ApplyAsync(run, run.TextOf(Name), "weight", run.NumberOf(Weight), $"has the weight {run.NumberOf(Weight)}", cancel);

    private static async Task<int> HomeAsync(CommandRun run, CancellationToken cancel)
    {
        var type = run.TextOf(HomeType);
        if (type is not null && run.TextOf(HomeRegion) is { } region) return await MoveHomeAsync(run, type, region, cancel);
        if (run.Has(HomeRegion)) throw new CommandException("REGION needs TYPE.", ExitCode.Usage);

        var all = (await run.Node.GetAsync("/cluster/homes", cancel)).GetProperty("homes");
        var homes = all.EnumerateArray().Where(home => type is null || home.TextOf("type") == type).ToArray();
        if (homes.Length == 0) throw new CommandException($"Unknown bucket type: {type}. To list the bucket types: gossip types list");
        if (run.IsJson) run.JsonLine(new { homes });
        else if (homes[0].TextOf("region").Length == 0) run.Output.Line("The cluster has no regions.");
        else run.Output.Table(["type", "home"], [.. homes.Select(home => new[] { home.TextOf("type"), home.TextOf("region") })]);
        return ExitCode.Done;
    }

    private static async Task<int> MoveHomeAsync(CommandRun run, string type, string region, CancellationToken cancel)
    {
        var body = new JsonObject { ["region"] = region }.ToJsonString();
        var moved = await run.Node.JsonAsync(HttpMethod.Put, $"/cluster/homes/{Uri.EscapeDataString(type)}", body, cancel);
        if (run.IsJson) return run.Json(moved);
        run.Output.Line($"The home of {type} is {region}.");
        return ExitCode.Done;
    }

    private static string Percent(JsonElement share) => string.Create(CultureInfo.InvariantCulture, $"{100 * share.GetDouble():0.0} %");
}
