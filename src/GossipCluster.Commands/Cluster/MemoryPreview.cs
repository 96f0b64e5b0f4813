using System.Net;
using System.Text.Json;
using GossipCluster.Client;
using GossipCluster.Commands.Nodes;

namespace GossipCluster.Commands.Cluster;

/// <summary>Shows how full the members are after a change of the ring, and warns before a change that fills one.</summary>
internal static class MemoryPreview
{
    private const string NoEstimate = "There is no estimate of memory: the node has just started, or runs an older version.";

    private static readonly TimeSpan TimeToCancel = TimeSpan.FromSeconds(10);

    public static CommandArgument IfFits { get; } = new(
        "--if-fits",
        "Make the change only if the data is estimated to fit into the memory and the disks of the nodes. Otherwise exit with 6.",
        ArgumentKind.Flag);

    /// <summary>Prints the estimate of a plan. A large cluster gets only its fullest members.</summary>
    public static void Show(ICommandOutput output, JsonElement plan)
    {
        if (EstimateOf(plan) is not { } memory)
        {
            output.Line(NoEstimate);
            return;
        }

        var fullest = memory.Nodes.OrderByDescending(node => (node.Disk is { Filled: true }, node.AfterPercent))
            .Take(Zones.ListedNodesMax)
            .ToHashSet();
        var hasDisks = memory.Nodes.Any(node => node.Disk is not null);
        string[] diskHeaders = hasDisks ? ["room on disk", "receives on disk"] : [];
        var rows = memory.Nodes.Where(fullest.Contains).Select(node => hasDisks ? [.. RowOf(node), .. CellsOf(node.Disk)] : RowOf(node));
        output.Line(string.Empty);
        output.Table(["node", "memory", "used now", "receives", "used afterwards", .. diskHeaders], [.. rows]);
        if (memory.Nodes.Length > fullest.Count) output.Line($"The other {memory.Nodes.Length - fullest.Count} members are less full.");

        var fits = hasDisks ? "The data fits into memory and onto the disks." : "The data fits into memory.";
        output.Line(memory.Warning is { } warning ? $"{warning} {RemedyFor(memory)}" : fits);
    }

    /// <summary>Warns if a change would fill a member. On a terminal, a person can then prevent the change.</summary>
    /// <param name="run">The command.</param>
    /// <param name="planned">The result of <see cref="PlanAsync"/>.</param>
    /// <param name="asks">True to wait for a yes, unless the command has <c>--yes</c>. Otherwise, the person gets time to cancel.</param>
    /// <param name="cancel">Stops the command before the change.</param>
    /// <returns>The warning; null if there is none.</returns>
    /// <exception cref="CommandException">The command has <see cref="IfFits"/>, and the data may not fit. Or the answer is no.</exception>
    public static async Task<string?> WarnAsync(CommandRun run, JsonElement? planned, bool asks, CancellationToken cancel)
    {
        if (planned is not { } plan) return null;

        // A command that is repeated to wait again changes nothing.
        var isRefusable = run.Has(IfFits) && plan.GetProperty("moved").GetInt32() > 0;
        var memory = EstimateOf(plan);
        if (isRefusable && memory is not { Warning: null })
            throw new CommandException($"The ring is unchanged. {memory?.Warning ?? NoEstimate}", ExitCode.ConditionFailed);
        if (memory?.Warning is not { } warning) return null;

        run.Output.Progress($"Warning: {warning}");
        if (!run.Output.IsWatched || plan.GetProperty("moved").GetInt32() == 0) return warning;

        if (asks)
        {
            await LossPreview.RequireYesAsync(run, $"{RemedyFor(memory)} Type yes to change the ring anyway: ", cancel);
            return warning;
        }

        run.Output.Progress(
            $"{RemedyFor(memory)} The ring changes in {TimeToCancel.TotalSeconds:0} s. To leave it as it is, press Ctrl-C.");
        await Task.Delay(TimeToCancel, cancel);
        return warning;
    }

    /// <summary>Null if there is nothing to plan. The change itself then has no effect, or is refused with a better message.</summary>
    public static async Task<JsonElement?> PlanAsync(CommandRun run, string query, CancellationToken cancel)
    {
        try
        {
            return await run.Node.GetAsync($"/cluster/ring/plan?{query}", cancel);
        }
        catch (GossipClusterException refused) when (IsNoPlan(refused.Status))
        {
            return null;
        }

        bool IsNoPlan(HttpStatusCode? status) =>
            status is HttpStatusCode.BadRequest or HttpStatusCode.NotFound or HttpStatusCode.Conflict
            || (status is not null && !run.Has(IfFits));
    }

    private static MemoryPlan? EstimateOf(JsonElement plan) => plan.TryGetProperty("memory", out var json) ? json.As<MemoryPlan?>() : null;

    private static string RemedyFor(MemoryPlan plan)
    {
        var lacksOnlyDisk = plan.Nodes.Any(node => node.Disk is { Filled: true }) && !plan.Nodes.Any(node => node.Filled);
        return $"Add a node or {(lacksOnlyDisk ? "disk space" : "memory")} first, or delete keys.";
    }

    private static string[] CellsOf(MemberDisk? disk) => disk is null
        ? ["-", "-"]
        : [Units.Bytes(disk.RoomBytes), Units.Bytes(disk.IncomingBytes) + (disk.Filled ? " (too much)" : string.Empty)];

    private static IReadOnlyList<string> RowOf(MemberMemory node) =>
    [
        node.Name,
        Units.Bytes(node.LimitBytes) + (node.UsedBytes is null ? " (assumed)" : string.Empty),
        node.UsedBytes is { } used ? $"{(long)Math.Ceiling(100.0 * used / node.LimitBytes)} %" : "?",
        Units.Bytes(node.IncomingBytes),
        $"{node.AfterPercent} %{(node.Filled ? " (too full)" : string.Empty)}",
    ];
}
