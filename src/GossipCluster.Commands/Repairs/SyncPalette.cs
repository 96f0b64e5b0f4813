using GossipCluster.Commands.Nodes;

namespace GossipCluster.Commands.Repairs;

/// <summary>The command <c>sync now</c>: nodes compare their replicas and exchange missing changes. They also do this on their own.</summary>
public static class SyncPalette
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    /// <summary>Creates the palette.</summary>
    public static CommandPalette Create() => new("sync", "Synchronizes replicas: nodes compare them and exchange missing changes.",
        [new(
            "now",
            "Starts the synchronization of all replicas now, within the rate limit for repairs. "
            + "Nodes also do this regularly on their own. To see the progress: gossip entropy",
            NowAsync)]);

    private static async Task<int> NowAsync(CommandRun run, CancellationToken cancel)
    {
        using var nodes = await NodeSet.FindAsync(run, isAll: true, Patience, cancel);
        return run.Report(await nodes.PostAsync("/cluster/sync", cancel), "The synchronization of all replicas has started");
    }
}
