using GossipCluster.Cli.Backup.Encryption;
using GossipCluster.Cli.Backup.Storage;

namespace GossipCluster.Cli.Backup;

/// <summary>The folder with all backups of a cluster, on this machine or in S3.</summary>
/// <remarks>
/// <code>
///   DIR/20261220T031500Z/backup.json            what the backup contains, and which earlier one it builds on
///   DIR/20261220T031500Z/n3-p12.jsonl.gz        the keys of partition 12 that have changed since, one on each line
/// </code>
/// </remarks>
/// <param name="storage">Holds the files. The caller disposes of it.</param>
/// <param name="keys">The keys that open backups. The first one encrypts new backups.</param>
internal sealed class BackupFolder(IBackupStorage storage, IReadOnlyList<EncryptionKey> keys)
{
    private const int ParallelMax = 8;

    /// <summary>A local folder without encryption.</summary>
    public BackupFolder(string path)
        : this(new LocalStorage(path), [])
    {
    }

    public IBackupStorage Storage => storage;

    /// <summary>The key for new backups; null for no encryption.</summary>
    public EncryptionKey? Key => keys.Count > 0 ? keys[0] : null;

    /// <summary>Lists the backups, and reads their manifests.</summary>
    public async Task<BackupCatalog> ReadAsync(CancellationToken cancel)
    {
        var stored = await storage.ListAsync(cancel);
        return new BackupCatalog(storage, await MapAsync(stored, EntryOfAsync, cancel));
    }

    /// <summary>A file in a complete backup.</summary>
    public BackupSource SourceOf(BackupManifest backup, BackupFile file)
    {
        var name = BackupFile.StoredNameOf(file.Name, backup.Key);
        return new BackupSource(storage.PathOf(backup.Id, name), () =>
        {
            var stream = storage.OpenRead(backup.Id, name);
            return backup.Key?.Decrypt(stream, backup.Id, file.Name) ?? stream;
        });
    }

    /// <summary>Begins a backup, which nobody sees yet. The storage must be locked.</summary>
    public async Task<BackupDraft> BeginAsync(string id, CancellationToken cancel)
    {
        await CleanAsync(cancel);
        return new BackupDraft(storage, id, await storage.BeginAsync(id, cancel), Key);
    }

    /// <summary>Deletes what failed or interrupted runs have left. The storage must be locked.</summary>
    public async Task CleanAsync(CancellationToken cancel)
    {
        var stored = await storage.ListAsync(cancel);
        foreach (var left in stored.Where(backup => !backup.IsFinished)) await storage.DeleteAsync(left, cancel);
    }

    /// <summary>Reads and decrypts every file of some backups, and compares it with its checksum.</summary>
    /// <returns>What is wrong, one sentence for each file.</returns>
    public async Task<IReadOnlyList<string>> VerifyAsync(IEnumerable<BackupManifest> backups, CancellationToken cancel)
    {
        var files = backups.SelectMany(backup => backup.Files.Select(file => (Source: SourceOf(backup, file), file.Sha256))).ToList();
        var troubles = await MapAsync(files, (file, stop) => TroubleOfAsync(file.Source, file.Sha256, stop), cancel);
        return [.. troubles.OfType<string>()];
    }

    private static async Task<string?> TroubleOfAsync(BackupSource file, string checksum, CancellationToken cancel)
    {
        try
        {
            return await file.HashAsync(cancel) == checksum ? null : $"{file.Path} is damaged: its checksum is wrong.";
        }
        catch (FileNotFoundException)
        {
            return $"{file.Path} is missing.";
        }
        catch (InvalidDataException)
        {
            return $"{file.Path} is damaged: it was changed, cut off or replaced after it was encrypted.";
        }
    }

    /// <summary>Each request to S3 waits for the network, so several run at once.</summary>
    private static async Task<TResult[]> MapAsync<T, TResult>(
        IReadOnlyList<T> items, Func<T, CancellationToken, Task<TResult>> map, CancellationToken cancel)
    {
        var results = new TResult[items.Count];
        var options = new ParallelOptions { MaxDegreeOfParallelism = ParallelMax, CancellationToken = cancel };
        await Parallel.ForAsync(0, items.Count, options, async (index, stop) => results[index] = await map(items[index], stop));
        return results;
    }

    /// <summary>Reads and closes the file of a manifest.</summary>
    /// <exception cref="InvalidDataException">The file is too large.</exception>
    private static async Task<byte[]> ReadWholeAsync(Stream opened, CancellationToken cancel)
    {
        await using var file = opened;
        if (file is { CanSeek: true, Length: > BackupManifest.BytesMax }) throw new InvalidDataException();

        using var whole = new MemoryStream();
        var buffer = new byte[16 << 10];
        while (await file.ReadAsync(buffer, cancel) is > 0 and var count)
        {
            if (whole.Length + count > BackupManifest.BytesMax) throw new InvalidDataException();
            await whole.WriteAsync(buffer.AsMemory(0, count), cancel);
        }

        return whole.ToArray();
    }

    /// <summary>Reads the manifest of one backup.</summary>
    public async Task<CatalogEntry> EntryOfAsync(StoredBackup stored, CancellationToken cancel)
    {
        if (!stored.IsFinished) return Unusable($"{stored.Path} is unfinished: the backup is still running, or was interrupted.");
        try
        {
            var file = await ReadWholeAsync(storage.OpenRead(stored.Id, BackupNames.Manifest), cancel);
            if (EncryptedManifest.TryRead(file) is not { } encrypted) return Parse(file, key: null);

            var key = keys.FirstOrDefault(key => key.Id == encrypted.Key);
            if (key is null) return Unusable(WhyNoKey(stored, encrypted.Key)) with { LacksKey = true };
            return Parse(await ReadWholeAsync(encrypted.Open(stored.Id, key), cancel), key);
        }
        catch (FileNotFoundException)
        {
            return Unusable($"{stored.Path} is damaged: it has no {BackupNames.Manifest}.");
        }
        catch (InvalidDataException)
        {
            return Damaged();
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException)
        {
            // An old backup that was archived, for example, must not block the others.
            return Unusable(failed.Message) with { HasReadError = true };
        }

        CatalogEntry Parse(byte[] file, EncryptionKey? key) =>
            BackupManifest.TryRead(file) is { } backup && backup.Id == stored.Id ? new(stored, backup with { Key = key }) : Damaged();

        CatalogEntry Damaged() =>
            Unusable($"{storage.PathOf(stored.Id, BackupNames.Manifest)} is damaged, or was made by a newer version of gossip.");

        CatalogEntry Unusable(string trouble) => new(stored, Manifest: null, trouble);
    }

    private string WhyNoKey(StoredBackup stored, string needed) => keys.Count == 0
        ? $"{stored.Path} is encrypted with the key {needed}. Give that key with --key-file."
        : $"Wrong key: {stored.Path} is encrypted with the key {needed}, but you gave {string.Join(", ", keys.Select(key => key.Id))}.";
}
