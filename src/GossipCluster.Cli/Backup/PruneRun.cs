namespace GossipCluster.Cli.Backup;

/// <summary>Deletes the backups that a <see cref="Retention"/> does not keep, after it has verified the full backups that stay.</summary>
internal sealed class PruneRun(BackupFolder folder, Retention retention, Action<string> progress)
{
    /// <summary>The backups that <see cref="RunAsync"/> would delete.</summary>
    public async Task<IReadOnlyList<CatalogEntry>> PlanAsync(DateTimeOffset now, CancellationToken cancel)
    {
        var catalog = await folder.ReadAsync(cancel);
        foreach (var entry in catalog.Finished.Where(entry => entry.Manifest is null)) progress($"{entry.Trouble} It is not deleted.");
        if (retention.DoubtsClock(catalog.Finished, now))
        {
            progress("The backups have an unusually long pause, or a clock was wrong. That pause does not count for --keep-days. "
                + "To delete backups whatever their age, use only --keep-full.");
        }

        var unsound = new HashSet<string>(StringComparer.Ordinal);
        var expired = retention.Expired(catalog.Finished, unsound, now);
        foreach (var fulls in catalog.All.Where(backup => backup.Parent is null).GroupBy(full => full.Cluster, StringComparer.Ordinal))
        {
            if (expired.Any(entry => entry.Manifest!.Cluster == fulls.Key)) unsound.UnionWith(await UnsoundAsync(fulls, cancel));
        }

        return retention.Expired(catalog.Finished, unsound, now);
    }

    /// <summary>Returns the deleted backups. The storage must be locked, because a running backup needs its parent.</summary>
    public async Task<IReadOnlyList<CatalogEntry>> RunAsync(DateTimeOffset now, CancellationToken cancel)
    {
        await folder.CleanAsync(cancel);
        var deleted = new List<CatalogEntry>();
        var needed = new HashSet<string>(StringComparer.Ordinal);
        foreach (var backup in await PlanAsync(now, cancel))
        {
            if (needed.Contains(backup.Id) || await folder.Storage.IsHeldAsync(backup.Id, cancel))
            {
                progress($"{backup.Id} is not deleted now, because another command is reading it.");
                if (backup.Manifest!.Parent is { } parent) needed.Add(parent);
                continue;
            }

            await folder.Storage.DeleteAsync(backup.Stored, cancel);
            deleted.Add(backup);
        }

        return deleted;
    }

    /// <summary>Verifies from the newest on, until enough are sound.</summary>
    private async Task<List<string>> UnsoundAsync(IEnumerable<BackupManifest> fulls, CancellationToken cancel)
    {
        var unsound = new List<string>();
        var soundCount = 0;
        foreach (var full in fulls.Reverse())
        {
            if (await TroubleOfAsync(full, cancel) is { } trouble)
            {
                progress($"{trouble} So {full.Id} does not count as a full backup.");
                unsound.Add(full.Id);
                continue;
            }

            soundCount++;
            if (soundCount == retention.FullCount) break;
        }

        return unsound;
    }

    private async Task<string?> TroubleOfAsync(BackupManifest full, CancellationToken cancel)
    {
        if (await folder.VerifyAsync([full], cancel) is [var wrong, ..]) return wrong;
        var torn = await BackupReader.CountTornAsync(folder, [full], cancel);
        return torn > 0 ? BackupHead.WarningFor(torn) : null;
    }
}
