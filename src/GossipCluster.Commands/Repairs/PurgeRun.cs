using System.Diagnostics;
using GossipCluster.Commands.Nodes;

namespace GossipCluster.Commands.Repairs;

/// <summary>Leads all nodes through the steps of one purge.</summary>
internal sealed class PurgeRun(NodeSet nodes, ICommandOutput output)
{
    private const int FailuresInRowMax = 3;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan FilesTimeMax = TimeSpan.FromHours(1);

    private readonly Guid _id = Guid.NewGuid();
    private readonly HashSet<string> _announced = new(StringComparer.Ordinal);

    public async Task<PurgedNode[]> RunAsync(TimeSpan timeout, CancellationToken cancel)
    {
        PurgedNode[] all = [.. nodes.All.Select(node => new PurgedNode(node) { Error = WhyNot(node.Member) })];

        // Without one of the nodes, the others keep what they have for it, so waiting would not help.
        var watch = Stopwatch.StartNew();
        if (await RunStepAsync("keys", all, timeout, cancel)) await RunStepAsync("copies", all, timeout - watch.Elapsed, cancel);

        // One node at a time, because its disk is busy meanwhile.
        foreach (var node in all.Where(node => node.Error is null))
        {
            output.Progress($"Rewriting the files of {node.Name}.");
            node.IsRewritten = await RunStepAsync("files", [node], FilesTimeMax, cancel);
        }

        return all;
    }

    private static string? WhyNot(Member member)
    {
        if (!member.Reachable && !member.Self) return "It is unreachable.";
        return member.Capabilities.Contains("purging", StringComparer.Ordinal) ? null : "It needs version 0.6 or later.";
    }

    /// <summary>Returns false if a node has failed, or the time is over.</summary>
    private async Task<bool> RunStepAsync(string step, PurgedNode[] open, TimeSpan timeout, CancellationToken cancel)
    {
        var watch = Stopwatch.StartNew();
        while (open.All(node => node.Error is null))
        {
            var answers = await Task.WhenAll(open.Select(node => AskAsync(node, step, cancel)));
            var waiting = open.Zip(answers).Where(pair => pair.Second is not { Done: true }).ToList();
            if (waiting.Count == 0) return true;

            var isOver = watch.Elapsed >= timeout;
            foreach (var (node, answer) in waiting)
            {
                if (isOver) node.WaitsFor = answer?.WaitsFor;
                else if (answer is not null && step != "files") Announce(node, answer.WaitsFor);
            }

            if (isOver) return false;
            open = [.. waiting.Select(pair => pair.First)];
            await Task.Delay(CheckInterval, cancel);
        }

        return false;
    }

    /// <summary>Returns null if the node has failed, and notes why.</summary>
    private async Task<PurgeAnswer?> AskAsync(PurgedNode node, string step, CancellationToken cancel)
    {
        for (var attempt = 1; ; attempt++)
        {
            var reply = await node.Route.AskAsync(client => client.PostAsync($"/cluster/purge?id={_id}&step={step}", cancel));
            node.Error = reply.Error;
            if (reply.Error is null) return reply.Answer.As<PurgeAnswer>();
            if (attempt == FailuresInRowMax) return null;

            await Task.Delay(CheckInterval, cancel);
        }
    }

    private void Announce(PurgedNode node, string cause)
    {
        if (_announced.Add(cause)) output.Progress($"{node.Name} waits for {cause}.");
    }

    private sealed record PurgeAnswer(bool Done, string WaitsFor);
}

/// <summary>How far one node has come in a purge.</summary>
internal sealed class PurgedNode(NodeInSet route)
{
    public NodeInSet Route => route;

    public string Name => route.Member.Name;

    public bool IsRewritten { get; set; }

    /// <summary>Why the node takes no part; null if it does.</summary>
    public string? Error { get; set; }

    /// <summary>What the node still waited for when the time was over; null if nothing.</summary>
    public string? WaitsFor { get; set; }
}
