using System.Collections.Immutable;
using System.Text.Json;
using GossipCluster.Client;

namespace GossipCluster.Commands.Nodes;

/// <summary>Some nodes of a cluster, with a client for each one.</summary>
internal sealed class NodeSet(ImmutableArray<NodeInSet> all) : IDisposable
{
    /// <summary>The nodes, in the given order.</summary>
    public ImmutableArray<NodeInSet> All => all;

    /// <summary>Finds a route to each of these nodes.</summary>
    public static async Task<NodeSet> OfAsync(CommandRun run, IEnumerable<Member> members, TimeSpan patience, CancellationToken cancel)
    {
        var nodes = await Task.WhenAll(members.Select(async member =>
        {
            var address = await MemberRoutes.AddressOfAsync(run.Node, member, cancel);
            return new NodeInSet(member, address is null ? null : run.Node.ForOther(address, patience));
        }));
        return new NodeSet([.. nodes]);
    }

    /// <summary>Finds all members and the removed nodes that still run, or only the node that receives the command.</summary>
    /// <exception cref="GossipClusterException">The node that receives the command does not answer.</exception>
    public static Task<NodeSet> FindAsync(CommandRun run, bool isAll, TimeSpan patience, CancellationToken cancel) =>
        FindAsync(run, node => node.Self || (isAll && (node.Standing == "member" || node.Reachable)), patience, cancel);

    /// <summary>Finds some of the members and of the nodes that have left.</summary>
    /// <exception cref="GossipClusterException">The node that receives the command does not answer.</exception>
    public static async Task<NodeSet> FindAsync(CommandRun run, Func<Member, bool> isWanted, TimeSpan patience, CancellationToken cancel) =>
        await OfAsync(run, (await run.Node.GetAsync<ClusterAnswer>("/cluster/members", cancel)).All.Where(isWanted), patience, cancel);

    /// <summary>Sends the same GET request to all nodes at once.</summary>
    public Task<NodeReply[]> GetAsync(string path, CancellationToken cancel) => Task.WhenAll(All.Select(node => node.AskAsync(client => client.GetAsync(path, cancel))));

    /// <summary>Sends the same POST request to all nodes at once.</summary>
    public Task<NodeReply[]> PostAsync(string path, CancellationToken cancel) => Task.WhenAll(All.Select(node => node.AskAsync(client => client.PostAsync(path, cancel))));

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (var node in All) node.Client?.Dispose();
    }
}

/// <summary>One node of the set.</summary>
/// <param name="Member">The node as the one that receives the command sees it.</param>
/// <param name="Client">Null if its HTTP address is not known.</param>
internal sealed record NodeInSet(Member Member, GossipClusterClient? Client)
{
    /// <summary>Sends a request. If the node does not answer, the result says why.</summary>
    public async Task<NodeReply> AskAsync(Func<GossipClusterClient, Task<JsonElement>> ask)
    {
        if (Client is null) return new NodeReply(Member.Name, default, "Its HTTP address is not known.");
        try
        {
            return new NodeReply(Member.Name, await ask(Client), null);
        }
        catch (GossipClusterException failed)
        {
            return new NodeReply(Member.Name, default, failed.Sentence);
        }
    }
}

/// <summary>The answer of one node.</summary>
/// <param name="Node">The name of the node.</param>
/// <param name="Answer">Undefined if it did not answer.</param>
/// <param name="Error">Why it did not answer; null if it did.</param>
internal sealed record NodeReply(string Node, JsonElement Answer, string? Error)
{
    /// <summary>Its entry in the output as JSON: the answer itself, or whether the node did what was asked.</summary>
    public object Json => Answer.ValueKind == JsonValueKind.Object ? Answer : new { node = Node, done = Error is null, error = Error };
}

/// <summary>Reports what several nodes answered.</summary>
internal static class NodeReports
{
    /// <summary>Writes a table with a row for each node, or all answers unchanged in one JSON object. Returns exit code 3 if a node did not answer.</summary>
    /// <param name="run">The command.</param>
    /// <param name="replies">The answers.</param>
    /// <param name="headers">The columns after the name of the node.</param>
    /// <param name="row">Makes the cells of these columns from an answer.</param>
    public static int Report<T>(this CommandRun run, NodeReply[] replies, string[] headers, Func<T, string[]> row)
    {
        if (!run.IsJson)
        {
            var rows = replies.Select(node => (string[])[node.Node, .. node.Error is null ? row(node.Answer.As<T>()) : headers.Select(_ => "?")]);
            run.Output.Table(["node", .. headers], [.. rows]);
            foreach (var silent in replies.Where(node => node.Error is not null)) run.Output.Line($"{silent.Node}: {silent.Error}");
        }

        return run.Report(replies);
    }

    /// <summary>Lists the nodes that did what was asked, and those that did not. Returns exit code 3 if some did not.</summary>
    public static int Report(this CommandRun run, NodeReply[] replies, string done)
    {
        var taken = replies.Where(node => node.Error is null).Select(node => node.Node).ToArray();
        if (!run.IsJson)
        {
            if (taken.Length > 0) run.Output.Line($"{done} on {string.Join(", ", taken)}.");
            foreach (var silent in replies.Where(node => node.Error is not null)) run.Output.Line($"Not on {silent.Node}: {silent.Error}");
        }

        return run.Report(replies);
    }

    private static int Report(this CommandRun run, NodeReply[] replies)
    {
        if (run.IsJson) run.JsonLine(new { nodes = replies.Select(node => node.Json) });
        return replies.All(node => node.Error is null) ? ExitCode.Done : ExitCode.WithFailures;
    }
}
