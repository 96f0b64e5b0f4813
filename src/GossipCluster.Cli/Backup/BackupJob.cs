using System.Net;
using System.Text.Json;
using GossipCluster.Client;

namespace GossipCluster.Cli.Backup;

/// <summary>Makes a backup, reads it back, tells the cluster, and deletes old backups. Each step needs a sound backup before it.</summary>
internal sealed class BackupJob(GossipClusterClient node, BackupFolder folder, BackupPolicy policy, Action<string> progress)
{
    private Func<string?> _state = () => null;

    /// <summary>What is done and what to do, if the job ends now; null while nothing has changed.</summary>
    public string? State => _state();

    /// <summary>Returns the backup, and whether a partition was copied without a majority.</summary>
    public async Task<(BackupManifest Backup, bool IsTorn)> RunAsync(bool isFull, CancellationToken cancel)
    {
        if (policy.OverdueHours > 0) await AnnounceAsync(cancel);

        await using var alone = await folder.Storage.LockAsync(cancel);
        if (policy.IsUnattended && !isFull) await RefuseUnrestoredClusterAsync(cancel);

        using var copy = new BackupRun(node, folder, progress) { FullAfter = policy.FullAfter };
        _state = () => copy.State;
        var backup = await copy.RunAsync(isFull, cancel);

        _state = () => $"The backup {backup.Id} was written, but not verified. Earlier backups are unchanged.";
        await VerifyAsync(backup, cancel);
        if (copy.IsTorn) return (backup, true);

        _state = () => $"The backup {backup.Id} is complete and verified.";
        await ReportAsync(cancel);
        if (policy.Retention is { } retention)
        {
            var deleted = await new PruneRun(folder, retention, progress).RunAsync(copy.Time!.Earliest, cancel);
            foreach (var old in deleted) progress($"Deleted the old backup {old.Id}.");
        }

        return (backup, false);
    }

    /// <summary>Lets the cluster raise its alert even if no backup ever succeeds. A node of 0.5 refuses, which is no failure.</summary>
    private async Task AnnounceAsync(CancellationToken cancel)
    {
        var body = JsonSerializer.Serialize(new { overdue_hours = policy.OverdueHours });
        Task announcement = node.JsonAsync(HttpMethod.Post, "/cluster/backup/expected", body, cancel);
        await announcement.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>After a disaster, a schedule may run before the restore. Its empty backup would be the one that a restore takes.</summary>
    private async Task RefuseUnrestoredClusterAsync(CancellationToken cancel)
    {
        if ((await folder.ReadAsync(cancel)).All is not [.., var last]) return;
        var self = await node.GetAsync("/cluster/self", cancel);
        if (self.GetProperty("cluster").TextOf("id") == last.Cluster) return;

        var marker = await node.ReadJsonAsync(RestoreTarget.Marker, cancel: cancel);
        var isRestoring = (marker.Exists && marker.Value.GetArrayLength() > 0) || self.TryGetProperty("unfinished_restore", out _);
        if (!isRestoring && await HasKeysAsync(cancel)) return;

        throw new CommandException($"No backup was made, because this cluster {(isRestoring ? "has an unfinished restore" : "is empty")}, "
            + $"and {last.Id} is a backup of another cluster. Restore that one, or run 'gossip backup create' with --full once.");
    }

    private async Task<bool> HasKeysAsync(CancellationToken cancel)
    {
        foreach (var type in (await node.GetAsync("/types", cancel)).GetProperty("types").EnumerateArray())
        {
            await foreach (var bucket in node.BucketsAsync(type.TextOf("name"), cancel))
            {
                if (await node.KeysAsync(type.TextOf("name"), bucket, cancel).AnyAsync(cancel)) return true;
            }
        }

        return false;
    }

    /// <summary>The backups that it builds on were verified before it began.</summary>
    private async Task VerifyAsync(BackupManifest backup, CancellationToken cancel)
    {
        var stored = (await folder.Storage.ListAsync(cancel)).LastOrDefault(one => one.IsFinished && one.Id == backup.Id)
            ?? throw new CommandException($"{folder.Storage.Location} does not list {backup.Id}.");
        var entry = await folder.EntryOfAsync(stored, cancel);
        if (entry.HasReadError) throw new CommandException(entry.Trouble!);

        var troubles = entry.Manifest is { } manifest ? await folder.VerifyAsync([manifest], cancel) : [entry.Trouble!];
        if (troubles.Count == 0) return;

        // As the newest backup, it would be the one that a restore takes.
        await folder.Storage.DeleteAsync(stored, cancel);
        _state = () => "The new backup was damaged, and is deleted. Earlier backups are unchanged.";
        throw new CommandException(troubles[0]);
    }

    /// <summary>The backup is good even if the cluster cannot note it, so a failure is only a warning.</summary>
    private async Task ReportAsync(CancellationToken cancel)
    {
        var body = JsonSerializer.Serialize(new { overdue_hours = policy.OverdueHours });
        try
        {
            using var answer = await node.SendAsync(HttpMethod.Post, "/cluster/backup/verified", body, cancel: cancel);
        }
        catch (GossipClusterException failed)
        {
            var isOlder = failed.Status is HttpStatusCode.NotFound or HttpStatusCode.MethodNotAllowed;
            progress($"The cluster has not recorded this backup. {(isOlder ? "That needs a node of version 0.5." : failed.Sentence)}");
        }
    }
}
