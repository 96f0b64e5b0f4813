using System.Collections.Immutable;
using GossipCluster.Client;
using GossipCluster.Commands.Cluster;

namespace GossipCluster.Cli.Kubernetes;

/// <summary>Makes the ring follow the size of a release. Both steps can be interrupted and repeated, also with another size.</summary>
internal sealed class Resize(CommandRun run, KubernetesApi kubernetes, string release, int size)
{
    /// <summary>As long as the chart lets its Job run.</summary>
    private const string HandoffTimeout = "24h";

    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    /// <summary>Runs before the StatefulSet changes. Returns the pods that it may now drop.</summary>
    public async Task<string[]> ShrinkAsync(bool needsReadyPods, CancellationToken cancel)
    {
        var pods = await kubernetes.ListPodsAsync(release, cancel);
        if (needsReadyPods && pods.FirstOrDefault(pod => pod.Index < size && !pod.IsReady) is { } down)
            throw Refusal($"{down.Name} is not ready, and an upgrade could stop a second pod.");

        var surplus = pods.Where(pod => pod.Index >= size).OrderByDescending(pod => pod.Index).ToArray();
        if (surplus.Length == 0) return [];

        var ring = await ReadRingAsync(cancel);
        var copies = await ReadCopiesAsync(cancel);
        if (ring.RefuseRemoval(pods, size, copies) is { } reason) throw Refusal(reason);

        // This includes nodes that have left already, because they may still be handing off.
        foreach (var pod in surplus.Where(pod => ring.Knows(pod.Name))) await ChangeRingAsync("leave", pod.Name, ["--if-fits"], cancel);
        foreach (var pod in surplus.Where(pod => !pod.IsStopping)) await kubernetes.MarkAsync(pod, hasLeft: true, cancel);
        return [.. surplus.Select(pod => pod.Name)];
    }

    /// <summary>Runs after the StatefulSet has changed. Returns when all of its pods are members.</summary>
    public async Task GrowAsync(CancellationToken cancel)
    {
        var pods = await kubernetes.ListPodsAsync(release, cancel);
        foreach (var pod in pods.Where(pod => pod.Index < size && pod.IsMarkedAsLeft && !pod.IsStopping))
            await kubernetes.MarkAsync(pod, hasLeft: false, cancel);

        var reported = string.Empty;
        while (await JoinNextAsync(cancel) is { } progress)
        {
            if (progress != reported) run.Output.Progress(progress);
            reported = progress;
            await Task.Delay(CheckInterval, cancel);
        }
    }

    private static CommandException Refusal(string reason) => new($"Nothing was changed. {reason}", ExitCode.ConditionFailed);

    /// <summary>A new node joins by itself, but one with the disk of a node that left does not. Returns null if none is missing.</summary>
    private async Task<string?> JoinNextAsync(CancellationToken cancel)
    {
        try
        {
            var ring = await ReadRingAsync(cancel);
            var missing = Enumerable.Range(0, size).Select(index => $"{release}-{index}").Where(name => !ring.HasMember(name)).ToList();
            if (missing.Count == 0) return null;

            var returned = ring.Left.FirstOrDefault(node => node.Reachable && missing.Contains(node.Name));
            if (returned is null) return $"Waiting for the start of {string.Join(", ", missing)}.";

            await ChangeRingAsync("join", returned.Name, [], cancel);
            return $"{returned.Name} has its data again.";
        }
        catch (GossipClusterException failed)
        {
            // The same upgrade may be restarting the pods.
            return failed.Sentence;
        }
    }

    private Task<RingNodes> ReadRingAsync(CancellationToken cancel) => run.Node.GetAsync<RingNodes>("/cluster/members", cancel);

    private async Task<int> ReadCopiesAsync(CancellationToken cancel)
    {
        var types = (await run.Node.GetAsync("/types", cancel)).GetProperty("types").As<BucketType[]>();
        return types.Where(type => !type.Retired).Select(type => type.NVal).DefaultIfEmpty().Max();
    }

    /// <summary>Runs <c>gossip cluster leave</c> or <c>join</c>, which throw unless the data has moved.</summary>
    private Task<int> ChangeRingAsync(string verb, string node, string[] flags, CancellationToken cancel)
    {
        var arguments = flags.ToImmutableDictionary(flag => flag, _ => ImmutableArray<string>.Empty, StringComparer.Ordinal)
            .Add("NAME", [node])
            .Add("--timeout", [HandoffTimeout]);
        var command = ClusterPalette.Create().Commands.Single(command => command.Name == verb);
        return command.Handler(new CommandRun(run.Node, run.Output, run.IsJson, arguments), cancel);
    }

    private sealed record BucketType(int NVal, bool Retired = false);
}
