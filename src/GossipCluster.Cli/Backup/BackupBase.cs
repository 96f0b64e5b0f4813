using GossipCluster.Cli.Backup.Storage;

namespace GossipCluster.Cli.Backup;

/// <summary>Decides how a new backup follows the earlier ones: whether it may, on which ones it builds, and under which name.</summary>
internal sealed class BackupBase(BackupFolder folder, BackupCatalog catalog, Action<string> progress)
{
    private static readonly TimeSpan OverOneSecond = TimeSpan.FromSeconds(1.1);

    // A nightly backup that starts a little earlier than a week ago must not put the full one off by a day.
    private static readonly TimeSpan ScheduleSlack = TimeSpan.FromMinutes(30);

    /// <summary>A forgotten or mixed-up key must not lead to backups that anybody can read, or that the operator cannot.</summary>
    /// <exception cref="CommandException">The last backup is encrypted with a key that the command does not have.</exception>
    public void RequireKey(bool isFull)
    {
        if (!isFull && catalog.Finished is [.., { HasReadError: true } unknown])
            throw new CommandException($"{unknown.Trouble} If that does not pass, run 'gossip backup create' with --full once.");
        if (catalog.Finished.LastOrDefault(entry => entry.LacksKey || entry.Manifest is not null) is not { LacksKey: true } last) return;
        if (folder.Key is null) throw new CommandException($"{last.Trouble} For backups without encryption, use another folder.");
        if (!isFull) throw new CommandException($"{last.Trouble} To change the key, give the new one and the old one, or add --full.");
    }

    /// <summary>The backups to build on: undamaged, of the same cluster and with the same key. Empty for a full backup.</summary>
    /// <param name="cluster">The id of the cluster.</param>
    /// <param name="fullAfter">The age of the last full backup at which the next one is due; null for never.</param>
    /// <param name="cancel">Ends the check.</param>
    public async Task<IReadOnlyList<BackupManifest>> ChainAsync(string cluster, TimeSpan? fullAfter, CancellationToken cancel)
    {
        if (catalog.Finished.Count == 0) return [];
        try
        {
            var chain = catalog.ChainOf(null);
            if (DateTimeOffset.UtcNow - BackupNames.TimeOf(chain[^1].Id) + ScheduleSlack >= fullAfter) return [];
            if (chain[0].Cluster != cluster) return None("The last backup is of another cluster.");
            if (chain.Any(backup => backup.Key?.Id != folder.Key?.Id)) return None("The encryption key is new.");
            return await folder.VerifyAsync(chain, cancel) is [var wrong, ..] ? None(wrong) : chain;
        }
        catch (Exception incomplete) when (incomplete is CommandException or IOException)
        {
            return None(incomplete.Message);
        }
    }

    /// <summary>A name that is later than all others, so that no file is ever overwritten.</summary>
    /// <exception cref="CommandException">The clock is behind the newest backup.</exception>
    public async Task<string> NextIdAsync(CancellationToken cancel)
    {
        var last = catalog.Finished is [.., var newest] ? newest.Id : null;

        // A name has whole seconds, and a small backup takes less than one.
        if (last == BackupNames.IdOf(DateTimeOffset.UtcNow)) await Task.Delay(OverOneSecond, cancel);
        var id = BackupNames.IdOf(DateTimeOffset.UtcNow);
        return string.CompareOrdinal(id, last) > 0 ? id
            : throw new CommandException($"The newest backup, {last}, is dated later than the clock of this machine. Correct the clock.");
    }

    private BackupManifest[] None(string reason)
    {
        progress($"{reason} So this backup contains everything.");
        return [];
    }
}
