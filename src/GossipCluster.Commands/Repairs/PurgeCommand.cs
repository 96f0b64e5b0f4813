using GossipCluster.Commands.Nodes;

namespace GossipCluster.Commands.Repairs;

/// <summary>The command <c>purge</c>: takes deleted data out of the files of all nodes.</summary>
internal static class PurgeCommand
{
    private static readonly TimeSpan RequestPatience = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan TimeoutStandard = TimeSpan.FromMinutes(90);

    private static readonly CommandArgument Timeout = new(
        "--timeout",
        "How long to wait for data that nodes keep for retries or for other nodes. The files are then rewritten anyway. [default: 90m]",
        ArgumentKind.Duration);

    public static CommandDefinition Definition { get; } = new(
        "purge",
        "Removes all deleted and expired data from the files of all nodes. Exit code 3: a node could not be reached or has "
            + "failed. Exit code 4: a node still needed some of that data at the end of the wait.",
        RunAsync, Timeout);

    private static async Task<int> RunAsync(CommandRun run, CancellationToken cancel)
    {
        var cluster = await run.Node.GetAsync<ClusterAnswer>("/cluster/members", cancel);
        var gone = cluster.Left.Where(node => !node.Reachable && !node.Self).ToArray();
        using var nodes = await NodeSet.OfAsync(run, cluster.All.Except(gone), RequestPatience, cancel);

        var results = await new PurgeRun(nodes, run.Output).RunAsync(run.DurationOf(Timeout) ?? TimeoutStandard, cancel);

        var code = results.Any(node => node.Error is not null) ? ExitCode.WithFailures
            : results.Any(node => node.WaitsFor is not null) ? ExitCode.NotYet
            : ExitCode.Done;
        string[] removed = [.. gone.Select(node => node.Name)];
        if (run.IsJson) run.JsonLine(new { complete = code == ExitCode.Done, nodes = results.Select(JsonOf), removed });
        else Show(run.Output, results, removed, isComplete: code == ExitCode.Done);
        return code;
    }

    private static object JsonOf(PurgedNode node) =>
        new { node = node.Name, rewritten = node.IsRewritten, error = node.Error, waits_for = node.WaitsFor };

    private static void Show(ICommandOutput output, PurgedNode[] results, string[] removed, bool isComplete)
    {
        var rewritten = string.Join(", ", results.Where(node => node.IsRewritten).Select(node => node.Name));
        foreach (var node in results)
        {
            if (node.Error is not null) output.Line($"Not purged on {node.Name}: {node.Error}");
            else if (node.WaitsFor is not null) output.Line($"{node.Name} still waits for {node.WaitsFor}.");
        }

        if (isComplete) output.Line($"Deleted data is in no file of {rewritten}. Backups are not changed.");
        else if (rewritten.Length > 0) output.Line($"The files of {rewritten} are rewritten, but can still hold recently deleted data.");
        if (!isComplete) output.Line("The purge is not complete. Run it again when the cause is gone.");
        if (removed.Length > 0) output.Line($"Removed nodes that were not reached: {string.Join(", ", removed)}. Erase their disks.");
    }
}
