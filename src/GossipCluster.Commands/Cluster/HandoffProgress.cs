using GossipCluster.Commands.Nodes;

namespace GossipCluster.Commands.Cluster;

/// <summary>How much data still has to move after a change of the ring, according to some nodes.</summary>
internal sealed record HandoffProgress(NodeReply[] Replies)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    /// <summary>The answers by node. Nodes that did not answer are missing.</summary>
    public Dictionary<string, HandoffAnswer> Answers { get; } =
        Replies.Where(node => node.Error is null).ToDictionary(node => node.Node, node => node.Answer.As<HandoffAnswer>(), StringComparer.Ordinal);

    /// <summary>True if no data has to move any more and all nodes use the same ring.</summary>
    public bool IsDone => Answers.Count == Replies.Length && IsSameRing && Answers.Values.All(node => node is { Outgoing.Replicas: 0, Incoming.Replicas: 0 });

    /// <summary>The progress as a sentence.</summary>
    public string Sentence =>
        Replies.FirstOrDefault(node => node.Error is not null) is { } silent ? $"The state of {silent.Node} is unknown: {silent.Error}"
        : !IsSameRing ? "Some nodes do not have the current ring yet."
        : IsDone ? "All data is where it belongs."
        : $"To hand off: {Answers.Values.Sum(node => node.Outgoing.Replicas)} replicas with {Answers.Values.Sum(node => node.Outgoing.Keys)} keys. "
            + $"To receive: {Answers.Values.Sum(node => node.Incoming.Replicas)} replicas.";

    private bool IsSameRing => Answers.Values.Select(node => node.RingVersion).Distinct(StringComparer.Ordinal).Count() <= 1;

    /// <summary>Asks each of the nodes for its progress.</summary>
    public static async Task<HandoffProgress> AskAsync(CommandRun run, IEnumerable<Member> members, CancellationToken cancel)
    {
        using var nodes = await NodeSet.OfAsync(run, members, Patience, cancel);
        return new HandoffProgress(await Task.WhenAll(nodes.All.Select(node =>
            node.AskAsync(client => client.GetAsync($"/cluster/members/{Uri.EscapeDataString(node.Member.Name)}/handoff", cancel)))));
    }
}
