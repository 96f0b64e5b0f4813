using GossipCluster.Cli.Paths;

namespace GossipCluster.Cli.Backup.Storage;

/// <summary>Backups in a local or mounted folder. Each is a folder in it, which gets its name when the backup is finished.</summary>
internal sealed class LocalStorage(string path) : IBackupStorage
{
    private const string IncompletePrefix = ".incomplete-";
    private const int BufferBytes = 64 << 10;

    public string Location => path;

    public string PathOf(string id, string name) => Path.Combine(path, id, name);

    public Task<IReadOnlyList<StoredBackup>> ListAsync(CancellationToken cancel)
    {
        var folders = Directory.Exists(path) ? Directory.GetDirectories(path) : [];
        var backups = folders.Select(BackupIn).Where(backup => BackupNames.IsId(backup.Id));
        return Task.FromResult<IReadOnlyList<StoredBackup>>([.. backups.OrderBy(backup => backup.Id, StringComparer.Ordinal)]);
    }

    public string? WhyWrong()
    {
        if (!Path.Exists(path)) return $"There is no backup in {path}, because that folder does not exist.";
        var kind = File.Exists(path) ? FileKinds.OfAny(path) : FileKinds.OfForeign(path);
        return kind is null ? null : $"This command needs the folder that contains the backups. {kind}";
    }

    public Stream OpenRead(string id, string name) => File.Exists(PathOf(id, name))
        ? new FileStream(PathOf(id, name), FileMode.Open, FileAccess.Read, FileShare.Read, BufferBytes)
        : throw new FileNotFoundException($"{PathOf(id, name)} is missing.");

    public Task<IAsyncDisposable> LockAsync(CancellationToken cancel)
    {
        Directory.CreateDirectory(path);
        var file = Path.Combine(path, ".lock");
        try
        {
            return Task.FromResult<IAsyncDisposable>(
                new FileStream(file, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None, 1, FileOptions.DeleteOnClose));
        }
        catch (IOException) when (File.Exists(file))
        {
            throw new CommandException($"Another backup into {path} is running.");
        }
    }

    /// <summary>An open file has a shared lock. That needs no right to write, and ends with the process.</summary>
    public Task<IAsyncDisposable?> HoldAsync(string id, CancellationToken cancel) =>
        Task.FromResult<IAsyncDisposable?>(OpenRead(id, BackupNames.Manifest));

    public Task<bool> IsHeldAsync(string id, CancellationToken cancel)
    {
        // Only the link would be deleted, and its target may be on a read-only disk.
        var isLink = new DirectoryInfo(Path.Combine(path, id)).LinkTarget is not null;

        // NFS gives an exclusive lock only for a file that is open for writing.
        return Task.FromResult(IsOpen(PathOf(id, BackupNames.Manifest), isLink ? FileAccess.Read : FileAccess.ReadWrite));
    }

    public Task<string> BeginAsync(string id, CancellationToken cancel)
    {
        var folder = OperatingSystem.IsWindows()
            ? Directory.CreateDirectory(Unfinished(id))
            : Directory.CreateDirectory(Unfinished(id), UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        return Task.FromResult(folder.FullName);
    }

    public Task StoreAsync(string id, string name, CancellationToken cancel)
    {
        using var file = File.OpenHandle(Path.Combine(Unfinished(id), name), FileMode.Open, FileAccess.Write);
        RandomAccess.FlushToDisk(file);
        return Task.CompletedTask;
    }

    public async Task FinishAsync(string id, byte[] manifest, CancellationToken cancel)
    {
        await File.WriteAllBytesAsync(Path.Combine(Unfinished(id), BackupNames.Manifest), manifest, cancel);
        await StoreAsync(id, BackupNames.Manifest, cancel);

        // Retention may delete the older backups next, so this one must survive a power failure.
        FolderEntries.Flush(Unfinished(id));
        Directory.Move(Unfinished(id), Path.Combine(path, id));
        FolderEntries.Flush(path);
    }

    public Task DeleteAsync(StoredBackup backup, CancellationToken cancel)
    {
        // The target of a link may be somebody's archive.
        if (new DirectoryInfo(backup.Path) is { LinkTarget: not null } link)
        {
            link.Delete();
            return Task.CompletedTask;
        }

        if (backup.IsFinished) Directory.Move(backup.Path, Unfinished(backup.Id));
        var folder = new DirectoryInfo(Unfinished(backup.Id));
        foreach (var file in folder.GetFiles().Where(file => BackupNames.IsOfBackup(file.Name))) file.Delete();

        if (folder.EnumerateFileSystemInfos().Any()) folder.MoveTo(Path.Combine(path, $"{backup.Id}.other-files"));
        else folder.Delete();
        return Task.CompletedTask;
    }

    public void Dispose()
    {
    }

    private static bool IsOpen(string file, FileAccess access)
    {
        try
        {
            using var alone = File.OpenHandle(file, FileMode.Open, access, FileShare.None);
            return false;
        }
        catch (UnauthorizedAccessException) when (access != FileAccess.Read)
        {
            return IsOpen(file, FileAccess.Read);
        }
        catch (IOException) when (File.Exists(file))
        {
            return true;
        }
    }

    private static StoredBackup BackupIn(string folder)
    {
        var name = Path.GetFileName(folder);
        var isFinished = !name.StartsWith(IncompletePrefix, StringComparison.Ordinal);
        return new StoredBackup(isFinished ? name : name[IncompletePrefix.Length..], folder, isFinished);
    }

    private string Unfinished(string id) => Path.Combine(path, IncompletePrefix + id);
}
