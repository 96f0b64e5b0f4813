using GossipCluster.Cli.Backup.Storage;

namespace GossipCluster.Cli.Backup;

/// <summary>A backup with its manifest, or with the reason why it has none.</summary>
/// <param name="Stored">The backup in the storage.</param>
/// <param name="Manifest">Null if the backup cannot be used.</param>
/// <param name="Trouble">Why it cannot be used, as a sentence.</param>
internal sealed record CatalogEntry(StoredBackup Stored, BackupManifest? Manifest, string? Trouble = null)
{
    public string Id => Stored.Id;

    /// <summary>True if it is encrypted with a key that the command does not have.</summary>
    public bool LacksKey { get; init; }

    /// <summary>True if the storage did not deliver its manifest, so nothing is known about it.</summary>
    public bool HasReadError { get; init; }
}

/// <summary>The backups of a <see cref="BackupFolder"/> at one moment, in the order in which they were made.</summary>
internal sealed class BackupCatalog(IBackupStorage storage, IReadOnlyList<CatalogEntry> entries)
{
    /// <summary>The finished backups, whether damaged or not.</summary>
    public IReadOnlyList<CatalogEntry> Finished { get; } = InOrder(entries.Where(entry => entry.Stored.IsFinished));

    /// <summary>The finished backups whose manifest can be read.</summary>
    public IReadOnlyList<BackupManifest> All => field ??= [.. Finished.Select(entry => entry.Manifest).OfType<BackupManifest>()];

    /// <summary>One sentence for each backup that is unfinished, or whose manifest cannot be read.</summary>
    public IEnumerable<string> Unusable => entries.Select(entry => entry.Trouble).OfType<string>();

    /// <summary>A backup and those that it builds on, the newest first.</summary>
    /// <param name="id">The backup; null for the newest, even if it is damaged.</param>
    /// <exception cref="CommandException">The backup, or one that it builds on, does not exist or has an unreadable manifest.</exception>
    public IReadOnlyList<BackupManifest> ChainOf(string? id)
    {
        RequireBackupFolder();
        var path = storage.Location;
        var byId = Finished.ToDictionary(entry => entry.Id, StringComparer.Ordinal);
        var next = id ?? (Finished is [.., var newest] ? newest.Id : null)
            ?? throw new CommandException($"There is no backup in {path}. To make one: gossip backup create {path}");
        var chain = new List<BackupManifest>();
        while (next is not null)
        {
            var entry = byId.GetValueOrDefault(next) ?? throw new CommandException(chain.Count == 0
                ? $"There is no backup {next} in {path}. To see them: gossip backup list {path}"
                : $"The backup {chain[^1].Id} builds on {next}, which is missing in {path}.");
            if (entry.LacksKey) throw new CommandException(entry.Trouble!);

            chain.Add(entry.Manifest ?? throw new CommandException($"{entry.Trouble} To see the others: gossip backup list {path}"));
            next = chain[^1].Parent;
        }

        return chain;
    }

    /// <exception cref="CommandException">The location is wrong, or the key or the storage lets no backup be read.</exception>
    public void RequireReadable()
    {
        RequireBackupFolder();
        if (All.Count == 0 && entries.LastOrDefault(entry => entry.LacksKey || entry.HasReadError) is { } last)
            throw new CommandException(last.Trouble!);
    }

    /// <summary>The order of the names, except where <see cref="BackupManifest.Follows"/> corrects it.</summary>
    private static List<CatalogEntry> InOrder(IEnumerable<CatalogEntry> finished)
    {
        var ordered = new List<CatalogEntry>();
        foreach (var entry in finished.OrderByDescending(entry => entry.Id, StringComparer.Ordinal))
        {
            var follows = entry.Manifest?.Follows?.ToHashSet(StringComparer.Ordinal);
            var place = follows is null ? 0 : ordered.FindLastIndex(other => follows.Contains(other.Id)) + 1;
            ordered.Insert(place, entry);
        }

        return ordered;
    }

    /// <summary>An empty list would look like the truth about a folder whose name is mistyped, or that is not mounted.</summary>
    /// <exception cref="CommandException">The location does not exist, or is something else than a folder of backups.</exception>
    private void RequireBackupFolder()
    {
        if (entries.Count == 0 && storage.WhyWrong() is { } sentence) throw new CommandException(sentence);
    }
}
