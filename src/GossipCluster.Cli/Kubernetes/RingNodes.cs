namespace GossipCluster.Cli.Kubernetes;

/// <summary>The members of the ring and the nodes that have left it, from <c>/cluster/members</c>.</summary>
internal sealed record RingNodes(RingNodes.Node[] Members, RingNodes.Node[] Left)
{
    public bool HasMember(string name) => Members.Any(node => node.Name == name);

    public bool Knows(string name) => Members.Concat(Left).Any(node => node.Name == name);

    /// <summary>Why the pods beyond a size must not be removed now; null if they may leave.</summary>
    /// <param name="pods">All pods of the release.</param>
    /// <param name="size">The number of pods that would stay.</param>
    /// <param name="copies">The greatest n_val of the bucket types.</param>
    public string? RefuseRemoval(Pod[] pods, int size, int copies)
    {
        var surplus = pods.Where(pod => pod.Index >= size).ToArray();
        if (surplus.FirstOrDefault(pod => pod.IsRunning && !Knows(pod.Name)) is { } starting)
            return $"{starting.Name} is starting, and may join the ring at any moment. Try again when it is ready.";

        // Pods that never found a machine hold nothing.
        if (!surplus.Any(pod => Knows(pod.Name))) return null;

        var unready = pods.Where(pod => !pod.IsReady).Select(pod => pod.Name).ToList();
        if (Members.FirstOrDefault(node => !node.Reachable || unready.Contains(node.Name)) is { } away)
            return $"{away.Name} is down. Wait until it is ready. If it is lost, remove it: gossip cluster leave {away.Name}";
        return copies > size ? $"A bucket type has n_val {copies}, so {size} nodes are too few." : null;
    }

    internal sealed record Node(string Name, bool Reachable);
}
