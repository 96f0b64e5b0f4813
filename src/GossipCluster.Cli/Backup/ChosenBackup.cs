using System.Net;
using GossipCluster.Cli.Backup.Storage;
using GossipCluster.Client;

namespace GossipCluster.Cli.Backup;

/// <summary>What a command does with a backup.</summary>
internal enum BackupUse
{
    Read,
    RestoreCluster,
    RestoreKeys,
}

/// <summary>The backup that a command reads. The retention does not delete it until this object is disposed.</summary>
internal sealed class ChosenBackup(IReadOnlyList<BackupManifest> chain, IAsyncDisposable? hold) : IAsyncDisposable
{
    public static readonly CommandArgument Id = new("--backup", "The backup, as 'list' shows it. [default: the newest]");
    public static readonly CommandArgument Cluster = new("--cluster", "Use the newest backup of this cluster, as 'list' shows it.");

    // A cluster that has made all backups for this long has replaced the others.
    private static readonly TimeSpan Succession = TimeSpan.FromDays(7);

    /// <summary>The backup and those that it builds on, the newest first.</summary>
    public IReadOnlyList<BackupManifest> Chain => chain;

    /// <summary>For a restore of keys: true if another cluster has made it. Null if the token may not see that.</summary>
    public bool? IsForeign { get; private init; }

    /// <summary>Finds the backup that the user means, and names all others that cannot be used.</summary>
    /// <exception cref="CommandException">It cannot be used, or a restore would have to guess the cluster.</exception>
    public static async Task<ChosenBackup> OpenAsync(CommandRun run, BackupFolder folder, BackupUse use, CancellationToken cancel)
    {
        var catalog = await folder.ReadAsync(cancel);
        var chain = catalog.ChainOf(run.TextOf(Id) ?? await DefaultAsync(run, catalog, use, cancel));
        if (run.TextOf(Cluster) is { } cluster && cluster != chain[0].Cluster)
            throw new CommandException($"{chain[0].Id} is a backup of the cluster {chain[0].Cluster}, not of '{cluster}'.");

        // Anybody who can write to the storage can put such a backup in the place of an encrypted one.
        if (folder.Key is not null && chain.FirstOrDefault(backup => backup.Key is null) is { } plain)
            throw new CommandException($"The backup {plain.Id} is not encrypted. If you expect that, run the command without a key.");

        foreach (var unusable in catalog.Unusable) run.Output.Progress(unusable);
        if (!run.Has(Id) && catalog.All.LastOrDefault(backup => backup.Cluster != chain[0].Cluster) is { } other)
            run.Output.Progress($"Using {chain[0].Id} of cluster {chain[0].Cluster}. The last backup of another cluster is {other.Id}.");

        var isForeign = use == BackupUse.RestoreKeys ? await WarnIfForeignAsync(run, chain[0], cancel) : null;
        var hold = await folder.Storage.HoldAsync(chain[0].Id, cancel);
        if (hold is null && use != BackupUse.Read)
            run.Output.Progress($"This command cannot write to {folder.Storage.Location}, so it cannot keep {chain[0].Id} from pruning.");
        return new ChosenBackup(chain, hold) { IsForeign = isForeign };
    }

    /// <summary>True unless one cluster has made all backups, or all that are recent.</summary>
    public static bool IsAmbiguous(IReadOnlyList<BackupManifest> backups)
    {
        var own = backups.Reverse().TakeWhile(backup => backup.Cluster == backups[^1].Cluster).Reverse().ToList();
        if (own.Count == backups.Count) return false;

        var dates = own.ConvertAll(backup => BackupNames.TimeOf(backup.Id));
        return BackupAges.Of(dates, dates[^1])[0] < Succession;
    }

    public ValueTask DisposeAsync() => hold?.DisposeAsync() ?? ValueTask.CompletedTask;

    /// <summary>The backup to use without <see cref="Id"/>; null for the newest of all.</summary>
    private static async Task<string?> DefaultAsync(CommandRun run, BackupCatalog catalog, BackupUse use, CancellationToken cancel)
    {
        if (run.TextOf(Cluster) is { } named) return NewestOf(catalog, named);

        var newest = catalog.All.Reverse().DistinctBy(backup => backup.Cluster, StringComparer.Ordinal).ToList();
        if (use == BackupUse.Read || newest.Count < 2) return null;

        var own = use == BackupUse.RestoreKeys ? await ClusterOfAsync(run.Node, cancel) : null;
        if (newest.Exists(backup => backup.Cluster == own)) return NewestOf(catalog, own!);
        if (!IsAmbiguous(catalog.All)) return null;

        var choices = newest.Select(backup => $"{backup.Id} of the cluster {backup.Cluster}");
        throw new CommandException("Nothing was restored, because the folder has backups of several clusters. "
            + $"Their newest are {string.Join(", and ", choices)}. Choose one with {Id.Name} or {Cluster.Name}.");
    }

    /// <summary>A later backup that cannot be read may be of that cluster too, so it is not passed over.</summary>
    private static string? NewestOf(BackupCatalog catalog, string cluster) =>
        catalog.Finished.LastOrDefault(entry => entry.Manifest is null || entry.Manifest.Cluster == cluster)?.Id;

    private static async Task<bool?> WarnIfForeignAsync(CommandRun run, BackupManifest backup, CancellationToken cancel)
    {
        var cluster = await ClusterOfAsync(run.Node, cancel);
        if (cluster == backup.Cluster) return false;

        run.Output.Progress(cluster is null
            ? $"Make sure that {run.Node.Nodes[0]} is the right cluster. To check that, the token needs the permission 'observe'."
            : $"Warning: {backup.Id} is not a backup of the cluster at {run.Node.Nodes[0]}.");
        return cluster is null ? null : true;
    }

    /// <summary>Null if the token may not see the id.</summary>
    private static async Task<string?> ClusterOfAsync(GossipClusterClient node, CancellationToken cancel)
    {
        try
        {
            return (await node.GetAsync("/cluster/self", cancel)).GetProperty("cluster").TextOf("id");
        }
        catch (GossipClusterException refused) when (refused.Status == HttpStatusCode.Forbidden)
        {
            return null;
        }
    }
}
