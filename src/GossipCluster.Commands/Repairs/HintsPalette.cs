using GossipCluster.Commands.Nodes;

namespace GossipCluster.Commands.Repairs;

/// <summary>The commands of <c>hints</c>. A hint is a write that a node keeps for another node that is away.</summary>
public static class HintsPalette
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan WaitMax = TimeSpan.FromMinutes(10);
    private static readonly CommandArgument All = new("--all", "Include all nodes of the cluster. [default: only the node that receives the command]", ArgumentKind.Flag);
    private static readonly CommandArgument Timeout = new("--timeout", "Time limit, up to 10m. [default: 10m]", ArgumentKind.Duration);

    /// <summary>Creates the palette.</summary>
    public static CommandPalette Create() => new("hints", "Shows and controls hints: writes that a node keeps for other nodes that are away.",
    [
        new("show", "Shows the hints (writes kept for nodes that are away): how many, for which nodes, and how old they are.", ShowAsync, All),
        new("pause", "Stops the delivery of hints until it is resumed or the node restarts. The node still keeps and accepts hints within its limits.", Order("pause", "The delivery of hints is paused"), All),
        new("resume", "Resumes the delivery of hints.", Order("resume", "The delivery of hints is resumed"), All),
        new(
            "drop",
            "Drops the hints whose writes a majority of the key's primaries already has. "
            + "The remaining primaries later get these writes from that majority. The only copy of a write is never dropped.",
            Order("drop", "Hints that are safe to drop were dropped"), All),
        new("wait", "Waits until all hints that exist now are delivered. Exit code 4: some were not delivered within the time limit.", WaitAsync, All, Timeout),
    ]);

    private static async Task<int> ShowAsync(CommandRun run, CancellationToken cancel)
    {
        using var nodes = await NodeSet.FindAsync(run, run.Has(All), Patience, cancel);
        return run.Report<HintsAnswer>(await nodes.GetAsync("/cluster/hints", cancel), ["bytes", "changes", "oldest", "kept for", "handoff", "keys dropped", "refused"], answer =>
        [
            Units.Bytes(answer.Hints.Bytes), $"{answer.Replicas.Sum(replica => replica.HintDots)}", Units.Age(answer.Replicas.Select(replica => replica.HintAgeSeconds)),
            string.Join(", ", answer.Replicas.SelectMany(replica => replica.Peers).Where(peer => peer.DotsLacking > 0).Select(peer => peer.Node).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)),
            answer.Hints.Paused ? "paused" : "on", $"{answer.Hints.KeysDropped}", $"{answer.Hints.Refused}",
        ]);
    }

    private static CommandHandler Order(string order, string done) => async (run, cancel) =>
    {
        using var nodes = await NodeSet.FindAsync(run, run.Has(All), Patience, cancel);
        return run.Report(await nodes.PostAsync($"/cluster/hints/{order}", cancel), done);
    };

    /// <summary>Each node gets one request that stays open, because every new request would also cover the hints that were added meanwhile.</summary>
    private static async Task<int> WaitAsync(CommandRun run, CancellationToken cancel)
    {
        var wait = run.DurationOf(Timeout) is { } wanted && wanted < WaitMax ? wanted : WaitMax;
        using var nodes = await NodeSet.FindAsync(run, run.Has(All), wait + Patience, cancel);
        var replies = await nodes.GetAsync($"/cluster/hints?wait={(long)wait.TotalMilliseconds}ms", cancel);
        var late = replies.Where(node => node.Error is not null || !node.Answer.As<HintsAnswer>().Done).ToArray();
        run.Report(run.IsJson ? replies : [.. replies.Except(late)], "All hints were delivered");
        return late.Length == 0 ? ExitCode.Done : throw new CommandException(
            $"Some hints were not delivered: {string.Join("; ", late.Select(WhyLate))}. To see which nodes are away: gossip cluster show", ExitCode.NotYet);
    }

    private static string WhyLate(NodeReply node) =>
        node.Error is not null ? $"{node.Node}: {node.Error.TrimEnd('.')}"
        : node.Answer.As<HintsAnswer>().Hints.Paused ? $"delivery is paused on {node.Node} (to resume it: gossip hints resume)"
        : $"{node.Node} still has hints for {node.Answer.As<HintsAnswer>().Left} replicas";
}

/// <summary>The answer of <c>/cluster/hints</c>.</summary>
/// <param name="Hints">Totals of the node.</param>
/// <param name="Done">Whether all hints that existed at the request are delivered.</param>
/// <param name="Left">The number of replicas with hints left.</param>
/// <param name="Replicas">The replicas that have hints.</param>
internal sealed record HintsAnswer(HintStatus Hints, bool Done, long Left, Replica[] Replicas);
