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
        var needed = new HashSet<string>(StringComparer.Ordinal);

        // Counted for each cluster, or the backups of a new, empty cluster would push out those of the one that it replaces.
        var newerFulls = new Dictionary<string, int>(StringComparer.Ordinal);
        for (var index = backups.Count - 1; index >= 0; index--)
        {
            if (backups[index].Manifest is not { } backup)
            {
                // Another key or version may read it. If it has a parent, that is the backup before it.
                if (index > 0) needed.Add(backups[index - 1].Id);
                continue;
            }

            var fulls = newerFulls.GetValueOrDefault(backup.Cluster);
            var isRecent = Days > 0 && (now - BackupNames.TimeOf(backup.Id)).TotalDays <= Days;
            if (!isRecent && fulls >= FullCount && !needed.Contains(backup.Id)) expired.Add(backups[index]);
            else if (backup.Parent is { } parent) needed.Add(parent);
            else if (!unsound.Contains(backup.Id)) newerFulls[backup.Cluster] = fulls + 1;
        }

        return expired;
    }
}
