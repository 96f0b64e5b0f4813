using GossipCluster.Commands.Nodes;

namespace GossipCluster.Commands.Repairs;

/// <summary>The command <c>audit</c>: nodes compare their replicas with those of other nodes, item by item.</summary>
internal static class AuditCommand
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(10);
    private static readonly CommandArgument All = new("--all", "Audit all nodes, one after another. [default: only the node that receives the command]", ArgumentKind.Flag);
    private static readonly CommandArgument Status = new("--status", "Show the results of the last audits and start no new one.", ArgumentKind.Flag);
    private static readonly CommandArgument Wait = new("--wait", "Wait until the audits have finished, up to 10 minutes for each node.", ArgumentKind.Flag);

    public static CommandDefinition Definition { get; } = new(
        "audit",
        "Compares replicas item by item and repairs differences. Exit code 3: replicas differed or could not be compared. "
            + "Exit code 4: an audit was still running at the end of the wait.",
        RunAsync, All, Status, Wait);

    /// <summary>Audits one node after another, because each audit also involves all other primaries.</summary>
    public static async Task<NodeReply[]> AuditAsync(CommandRun run, bool isAll, bool isWait, CancellationToken cancel)
    {
        using var nodes = await NodeSet.FindAsync(run, isAll, Patience, cancel);
        var replies = new List<NodeReply>();
        foreach (var node in nodes.All)
        {
            if (isWait) run.Output.Progress($"Comparing the replicas of {node.Member.Name} with those of the other nodes.");
            replies.Add(await node.AskAsync(client => client.PostAsync(isWait ? $"/cluster/audit?wait={(int)Patience.TotalSeconds - 5}s" : "/cluster/audit", cancel)));
        }

        return [.. replies];
    }

    /// <summary>Names the nodes that have answered before the end of their audit; null if there are none.</summary>
    public static string? WhyUnfinished(NodeReply[] replies)
    {
        var late = replies.Where(node => node.Error is null)
            .Where(node => node.Answer.As<AuditAnswer>().Partitions.Any(partition => partition.State is "running" or "never"))
            .Select(node => node.Node).ToList();
        return late.Count == 0 ? null
            : $"The audit has not finished on {string.Join(", ", late)}. To see its result later: gossip audit --all --status";
    }

    private static async Task<int> RunAsync(CommandRun run, CancellationToken cancel)
    {
        if (run.Has(Status) && run.Has(Wait))
            throw new CommandException("--status does not wait. Leave out one of the two.", ExitCode.Usage);
        using var nodes = await NodeSet.FindAsync(run, run.Has(All), Patience, cancel);
        var replies = run.Has(Status) ? await nodes.GetAsync("/cluster/audit", cancel) : await AuditAsync(run, run.Has(All), run.Has(Wait), cancel);
        var code = run.Report<AuditAnswer>(replies, ["partitions", "keys", "differences", "repaired"], answer =>
        [
            string.Join(", ", answer.Partitions.GroupBy(partition => partition.State, StringComparer.Ordinal).Select(state => $"{state.Count()} {state.Key}")),
            $"{answer.Partitions.Sum(partition => partition.Keys)}", $"{answer.Partitions.Sum(partition => partition.Differences)}", $"{answer.Partitions.Sum(partition => partition.Repaired)}",
        ]);
        if (code != ExitCode.Done) return code;

        var partitions = replies.SelectMany(node => node.Answer.As<AuditAnswer>().Partitions);
        if (partitions.Any(partition => partition.State is not ("equal" or "running" or "never"))) return ExitCode.WithFailures;
        return run.Has(Wait) && WhyUnfinished(replies) is { } sentence
            ? throw new CommandException(sentence, ExitCode.NotYet)
            : ExitCode.Done;
    }
}

/// <summary>The answer of <c>/cluster/audit</c>.</summary>
internal sealed record AuditAnswer(AuditedPartition[] Partitions);

/// <summary>The last audit of a partition.</summary>
/// <param name="Running">Whether an audit is running.</param>
/// <param name="Result"><c>equal</c>, <c>repaired</c>, <c>differs</c>, or why it could not be compared; null if there was no audit.</param>
/// <param name="Keys">The number of keys compared.</param>
/// <param name="Differences">The number of differences found.</param>
/// <param name="Repaired">How many of them were repaired.</param>
internal sealed record AuditedPartition(bool Running, string? Result, long Keys, long Differences, long Repaired)
{
    public string State => Running ? "running" : Result ?? "never";
}
