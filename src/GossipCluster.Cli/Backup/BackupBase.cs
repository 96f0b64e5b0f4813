using GossipCluster.Cli.Backup.Storage;
using GossipCluster.Cli.Writing;

namespace GossipCluster.Cli.Backup;

/// <summary>Decides how a new backup follows the earlier ones: whether it may, on which ones it builds, and under which name.</summary>
internal sealed class BackupBase(BackupFolder folder, BackupCatalog catalog, Action<string> progress)
{
    private static readonly TimeSpan NamePause = TimeSpan.FromMilliseconds(200);

    // A nightly backup that starts a little earlier than a week ago must not put the full one off by a day.
    private static readonly TimeSpan ScheduleSlack = TimeSpan.FromMinutes(30);

    /// <summary>The <see cref="BackupHead.Family"/> of the new backup.</summary>
    public string? Family { get; set; }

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
    /// <param name="id">The name of the new backup.</param>
    /// <param name="cluster">The id of the cluster.</param>
    /// <param name="fullAfter">The age of the last full backup at which the next one is due; null for never.</param>
    /// <param name="cancel">Ends the check.</param>
    public async Task<IReadOnlyList<BackupManifest>> ChainAsync(string id, string cluster, TimeSpan? fullAfter, CancellationToken cancel)
    {
        if (catalog.Finished.Count == 0) return [];
        try
        {
            var chain = catalog.ChainOf(null);
            if (string.CompareOrdinal(chain[0].Id, id) > 0) return None($"The last backup, {chain[0].Id}, is dated in the future.");
            if (BackupNames.TimeOf(id) - BackupNames.TimeOf(chain[^1].Id) + ScheduleSlack >= fullAfter) return [];
            if (chain[0].Cluster != cluster) return None("The last backup is of another cluster.");
            if (chain.Any(backup => backup.Key?.Id != folder.Key?.Id)) return None("The encryption key is new.");
            if (await folder.VerifyAsync(chain, cancel) is [var wrong, ..]) return None(wrong);

            // Marks and identities that have not changed since would be in no file.
            var lacksDevices = Family is not null
                && chain.Any(backup => backup.Files.Count > 0)
                && await BackupReader.FamilyOfAsync(folder, chain, cancel) != Family;
            return lacksDevices ? None("The earlier backups lack what devices need after a restore.") : chain;
        }
        catch (Exception incomplete) when (incomplete is CommandException or IOException)
        {
            return None(incomplete.Message);
        }
    }

    /// <summary>The present time as a name that no other backup has or refers to, so that no file is ever overwritten.</summary>
    public async Task<string> NextIdAsync(TimeProvider clock, CancellationToken cancel)
    {
        var names = catalog.Finished.Select(entry => entry.Id).Concat(catalog.All.SelectMany(backup => backup.Follows ?? []));
        var taken = names.ToHashSet(StringComparer.Ordinal);
        DateTimeOffset? last = catalog.Finished is [.., var newest] ? BackupNames.TimeOf(newest.Id) : null;
        while (true)
        {
            // A name has whole seconds, and the last backup may come from a clock that is a little ahead.
            var now = clock.GetUtcNow();
            var isJustBehind = last > now && last <= now + ClusterTime.Tolerance;
            if (!isJustBehind && !taken.Contains(BackupNames.IdOf(now))) return BackupNames.IdOf(now);

            await Task.Delay(NamePause, clock, cancel);
        }
    }

    /// <summary>The value of <see cref="BackupManifest.Follows"/> for a new backup.</summary>
    public IReadOnlyList<string>? NamedLaterThan(string id)
    {
        string[] later = [.. catalog.Finished.Select(entry => entry.Id).Where(other => string.CompareOrdinal(other, id) > 0)];
        return later.Length > 0 ? later : null;
    }

    private BackupManifest[] None(string reason)
    {
        progress($"{reason} So this backup contains everything.");
        return [];
    }
}
