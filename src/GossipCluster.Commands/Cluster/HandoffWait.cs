using GossipCluster.Client;
using GossipCluster.Commands.Nodes;

namespace GossipCluster.Commands.Cluster;

/// <summary>Checks again and again whether a change of the ring is complete.</summary>
/// <param name="run">The command.</param>
/// <param name="names">The nodes that change.</param>
/// <param name="standing">Their standing after the change.</param>
internal sealed class HandoffWait(CommandRun run, string[] names, string standing)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    // Leaving nodes whose last answer was not "empty". If one vanishes, the members do not know what it still had.
    private readonly SortedSet<string> _unfinished = new(StringComparer.Ordinal);
    private Member[] _reachable = [];

    /// <summary>In a small ring, a member can lack its data although no other node has anything to hand off.</summary>
    private bool MustAnswer => standing == "member";

    /// <summary>
    /// A node that leaves is empty only when its successors have all of its data, so asking that node is enough. If it is down, and for
    /// every other change, all members are asked.
    /// </summary>
    public async Task<(bool IsDone, string Progress)> CheckAsync(CancellationToken cancel)
    {
        try
        {
            var cluster = await run.Node.GetAsync<ClusterAnswer>("/cluster/members", cancel);
            _reachable = [.. cluster.All.Where(node => node.Reachable)];
            if (MustAnswer && cluster.Members.FirstOrDefault(node => IsChanged(node) && !node.Reachable) is { } away)
                return (false, $"{away.Name} is unreachable, so it does not get its data. Start it.");

            var leavers = cluster.Left.Where(node => IsChanged(node) && node.Reachable).ToArray();
            var asked = leavers.Length == names.Length ? leavers : leavers.Concat(cluster.Members.Where(node => node.Reachable));
            return Judge(await HandoffProgress.AskAsync(run, asked, cancel), leavers);
        }
        catch (GossipClusterException failed)
        {
            return (false, failed.Sentence);
        }
    }

    /// <summary>A sentence for each node whose disk holds up the change, with a space before it.</summary>
    public async Task<string> DiskTroublesAsync(CancellationToken cancel)
    {
        using var nodes = await NodeSet.OfAsync(run, _reachable, Patience, cancel);
        return string.Concat(
            from reply in await nodes.GetAsync("/cluster/self", cancel)
            where reply.Error is null
            let trouble = reply.Answer.TryGetProperty("disk", out var disk) ? disk.TextOf("trouble") : string.Empty
            where trouble.Length > 0
            select $" {reply.Node} cannot write to its disk. {trouble}");
    }

    private bool IsChanged(Member node) => names.Contains(node.Name, StringComparer.Ordinal);

    private (bool IsDone, string Progress) Judge(HandoffProgress progress, Member[] leavers)
    {
        foreach (var leaver in leavers)
        {
            if (!progress.Answers.TryGetValue(leaver.Name, out var own)) continue;
            if (own is { Standing: "left", Outgoing.Replicas: 0 }) _unfinished.Remove(leaver.Name);
            else _unfinished.Add(leaver.Name);
        }

        if (Array.Find(names, name => progress.Answers.TryGetValue(name, out var own) && own.Standing != standing) is { } unaware)
            return (false, $"{unaware} does not know the change yet.");
        var away = standing == "left" ? names.Except(leavers.Select(node => node.Name), StringComparer.Ordinal).ToArray() : [];
        if (Array.Find(away, _unfinished.Contains) is { } lost)
            return (false, $"{lost} became unreachable before it had handed off its data. Keep its disk, and start it again.");
        return progress.IsDone && away.Length > 0
            ? (true, $"The members have all their data. Not reachable, and so not handed off: {string.Join(", ", away)}.")
            : (progress.IsDone, progress.Sentence);
    }
}
