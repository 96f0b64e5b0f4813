using GossipCluster.Cli.Backup.Storage;

namespace GossipCluster.Cli.Backup;

/// <summary>Decides which backups can be deleted. A backup stays if any rule keeps it.</summary>
/// <param name="Days">Keeps the backups of so many days.</param>
/// <param name="FullCount">Keeps so many sound full backups of each cluster, and all its later backups. At least 1.</param>
internal sealed record Retention(int Days, int FullCount)
{
    /// <summary>The backups to delete, the newest first, so that an interruption leaves none without its parent.</summary>
    /// <param name="backups">The finished backups, the oldest first.</param>
    /// <param name="unsound">The ids of full backups that do not count, because they are damaged or lacked a majority.</param>
    /// <param name="now">The time.</param>
    public IReadOnlyList<CatalogEntry> Expired(IReadOnlyList<CatalogEntry> backups, IReadOnlySet<string> unsound, DateTimeOffset now)
    {
        var expired = new List<CatalogEntry>();
        var needed = PossibleParentsOfUnreadable(backups);
        var ages = AgesOf(backups, now);

        // Counted for each cluster, or the backups of a new, empty cluster would push out those of the one that it replaces.
        var newerFulls = new Dictionary<string, int>(StringComparer.Ordinal);
        for (var index = backups.Count - 1; index >= 0; index--)
        {
            if (backups[index].Manifest is not { } backup) continue;

            var fulls = newerFulls.GetValueOrDefault(backup.Cluster);
            var isRecent = IsRecent(ages[index]);
            if (!isRecent && fulls >= FullCount && !needed.Contains(backup.Id)) expired.Add(backups[index]);
            else if (backup.Parent is { } parent) needed.Add(parent);
            else if (!unsound.Contains(backup.Id)) newerFulls[backup.Cluster] = fulls + 1;
        }

        return expired;
    }

    /// <summary>True if backups count as recent only because <see cref="BackupAges"/> doubts the clock.</summary>
    public bool DoubtsClock(IReadOnlyList<CatalogEntry> backups, DateTimeOffset now) =>
        backups.Zip(AgesOf(backups, now)).Any(one => IsRecent(one.Second) && !IsRecent(now - BackupNames.TimeOf(one.First.Id)));

    private static TimeSpan[] AgesOf(IReadOnlyList<CatalogEntry> backups, DateTimeOffset now) =>
        BackupAges.Of([.. backups.Select(backup => BackupNames.TimeOf(backup.Id))], now);

    /// <summary>Another key or version may read such a backup. If it has a parent, that is the one with the name before it.</summary>
    private static HashSet<string> PossibleParentsOfUnreadable(IReadOnlyList<CatalogEntry> backups)
    {
        var byName = backups.OrderBy(backup => backup.Id, StringComparer.Ordinal).ToList();
        var pairs = byName.Zip(byName.Skip(1)).Where(pair => pair.Second.Manifest is null);
        return pairs.Select(pair => pair.First.Id).ToHashSet(StringComparer.Ordinal);
    }

    private bool IsRecent(TimeSpan age) => Days > 0 && age.TotalDays <= Days;
}
