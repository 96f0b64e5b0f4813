using System.Text.Json;
using GossipCluster.Commands.Nodes;

namespace GossipCluster.Commands.Cluster;

/// <summary>Says what can be lost if members leave that cannot hand off their data, and lets a person decide.</summary>
internal static class LossPreview
{
    private const string Unchecked = "This node runs an older version, and has not checked whether the other copies are reachable.";

    public static CommandArgument Yes { get; } = new(
        "--yes",
        "Do not ask if a node is unreachable, or if the data may not fit. Without a terminal, the command never asks.",
        ArgumentKind.Flag);

    /// <summary>Why the automatic removal would not carry out a plan; null from an older node.</summary>
    public static string[]? RisksOf(JsonElement plan) => plan.TryGetProperty("risks", out var risks) ? risks.As<string[]>() : null;

    /// <exception cref="CommandException">A person was asked, and has not agreed.</exception>
    public static async Task ConfirmAsync(CommandRun run, JsonElement? plan, Func<Member, bool> leaves, CancellationToken cancel)
    {
        var cluster = await run.Node.GetAsync<ClusterAnswer>("/cluster/members", cancel);
        var away = cluster.Members.Where(member => leaves(member) && !member.Reachable).Select(member => member.Name).ToList();
        if (away.Count == 0) return;

        var names = string.Join(", ", away);
        var loss = away.Count == 1 ? "it has are lost, unless it returns with its disk" : "they have are lost, unless they return";
        run.Output.Progress($"Warning: {cluster.Node} cannot reach {names}. Writes that only {loss}.");
        var risks = plan is { } known ? RisksOf(known) ?? [Unchecked] : [];
        foreach (var risk in risks) run.Output.Progress($"Warning: {risk}");
        await RequireYesAsync(run, $"Type yes to remove {names}: ", cancel);
    }

    /// <exception cref="CommandException">A person was asked, and has not agreed.</exception>
    public static async Task RequireYesAsync(CommandRun run, string question, CancellationToken cancel)
    {
        if (run.Has(Yes)) return;

        var answer = await run.Output.AskAsync(question, cancel);
        if (answer is not null && !answer.Trim().Equals("yes", StringComparison.OrdinalIgnoreCase))
            throw new CommandException("The ring is unchanged.");
    }
}
