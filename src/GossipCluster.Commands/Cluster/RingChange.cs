using System.Diagnostics;
using System.Globalization;
using GossipCluster.Client;
using GossipCluster.Commands.Nodes;

namespace GossipCluster.Commands.Cluster;

/// <summary>Changes the ring and, if requested, waits until the data has moved.</summary>
internal static class RingChange
{
    private static readonly CommandArgument Wait = new("--wait", "Wait until the data has moved. Progress goes to standard error.", ArgumentKind.Flag);
    private static readonly CommandArgument Timeout = new("--timeout", "Time limit for the wait; implies --wait. [default: 10m]", ArgumentKind.Duration);
    private static readonly TimeSpan PatienceStandard = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>The arguments of every command that changes the ring.</summary>
    public static CommandArgument[] WaitArguments => [Wait, Timeout];

    /// <summary>Sends a change of one node to <c>/cluster/members/NAME/...</c>.</summary>
    /// <param name="run">The command.</param>
    /// <param name="name">The node that changes; null for the one that receives the command.</param>
    /// <param name="method">POST or PUT.</param>
    /// <param name="change">The last part of the path.</param>
    /// <param name="json">The body; null if there is none.</param>
    /// <param name="sentence">What is true of the node afterwards.</param>
    /// <param name="cancel">Stops the wait.</param>
    public static async Task<int> ApplyAsync(CommandRun run, string? name, HttpMethod method, string change, string? json, string sentence, CancellationToken cancel)
    {
        name ??= (await run.Node.GetAsync<ClusterAnswer>("/cluster/members", cancel)).Node;
        var accepted = await run.Node.JsonAsync(method, $"/cluster/members/{Uri.EscapeDataString(name)}/{change}", json, cancel);
        if ((run.DurationOf(Timeout) ?? (run.Has(Wait) ? PatienceStandard : null)) is not { } patience)
        {
            run.Output.Line(run.IsJson ? accepted.GetRawText() : $"{name} {sentence}. Its data is moving. To see the progress: gossip cluster status");
            return ExitCode.Done;
        }

        run.Output.Progress($"{name} {sentence}. Waiting until the data has moved.");
        var watch = Stopwatch.StartNew();
        var last = string.Empty;
        while (true)
        {
            var (isDone, progress) = await CheckAsync(run, name, accepted.TextOf("standing"), cancel);
            if (progress != last) run.Output.Progress(last = progress);
            if (isDone) break;
            if (watch.Elapsed >= patience) throw new CommandException($"The ring is changed, but after {watch.Elapsed.TotalSeconds:0} s some data still has to move. {progress}", ExitCode.NotYet);
            await Task.Delay(CheckInterval, cancel);
        }

        if (run.IsJson) run.JsonLine(new { node = name, done = true, seconds = Math.Round(watch.Elapsed.TotalSeconds, 1) });
        else run.Output.Line(string.Create(CultureInfo.InvariantCulture, $"Done after {watch.Elapsed.TotalSeconds:0.0} s."));
        return ExitCode.Done;
    }

    /// <summary>
    /// A node that leaves is empty only when its successors have all of its data, so asking that node is enough. If it is down, and for every other change, all
    /// members are asked.
    /// </summary>
    private static async Task<(bool IsDone, string Progress)> CheckAsync(CommandRun run, string name, string standing, CancellationToken cancel)
    {
        try
        {
            var cluster = await run.Node.GetAsync<ClusterAnswer>("/cluster/members", cancel);
            var leaver = cluster.Left.Where(node => node.Name == name && node.Reachable).ToArray();
            var progress = await HandoffProgress.AskAsync(run, leaver.Length > 0 ? leaver : cluster.Members.Where(node => node.Reachable), cancel);

            // The node itself may not know the change yet.
            var isKnown = !progress.Answers.TryGetValue(name, out var own) || own.Standing == standing;
            return (progress.IsDone && isKnown, progress.Sentence);
        }
        catch (GossipClusterException failed)
        {
            return (false, failed.Sentence);
        }
    }
}
