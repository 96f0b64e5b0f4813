using System.Globalization;
using System.Security.Cryptography;
using GossipCluster.Cli.Paths;

namespace GossipCluster.Cli.Backup;

/// <summary>The folder with all backups of a cluster. Each backup is a folder in it, and appears there only when it is complete.</summary>
/// <remarks>
/// <code>
///   DIR/20261220T031500Z/backup.json            what the backup contains, and which earlier one it builds on
///   DIR/20261220T031500Z/n3-p12.jsonl.gz        the keys of partition 12 that have changed since, one on each line
/// </code>
/// </remarks>
internal sealed class BackupFolder(string path)
{
    private const string ManifestName = "backup.json";
    private const string IncompletePrefix = ".incomplete-";
    private const string IdFormat = "yyyyMMdd'T'HHmmss'Z'";

    /// <summary>All complete backups whose manifest can be read, the oldest first.</summary>
    public IReadOnlyList<BackupManifest> All => [.. Folders.Select(TryRead).OfType<BackupManifest>()];

    /// <summary>True if there is no finished backup, whether damaged or not.</summary>
    public bool IsEmpty => !Folders.Any();

    /// <summary>One sentence for each backup that cannot be used, because its manifest is damaged or it was not finished.</summary>
    public IEnumerable<string> Unusable => Subfolders
        .Where(folder => Path.GetFileName(folder).StartsWith(IncompletePrefix, StringComparison.Ordinal))
        .Select(folder => $"{folder} is unfinished: the backup is still running, or was interrupted.")
        .Concat(Folders.Where(folder => TryRead(folder) is null).Select(WhyUnreadable));

    private IEnumerable<string> Folders => Subfolders.Where(folder => IsId(Path.GetFileName(folder)));

    private IEnumerable<string> Subfolders =>
        Directory.Exists(path) ? Directory.EnumerateDirectories(path).Order(StringComparer.Ordinal) : [];

    /// <summary>A backup and those that it builds on, the newest first.</summary>
    /// <param name="id">The backup; null for the newest, even if it is damaged.</param>
    /// <exception cref="CommandException">The backup, or one that it builds on, does not exist or has a damaged manifest.</exception>
    public IReadOnlyList<BackupManifest> ChainOf(string? id)
    {
        RequireBackupFolder();
        var folders = Folders.ToDictionary(folder => Path.GetFileName(folder), StringComparer.Ordinal);
        var next = id ?? folders.Keys.Max(StringComparer.Ordinal)
            ?? throw new CommandException($"There is no backup in {path}. To make one: gossip backup create {path}");
        var chain = new List<BackupManifest>();
        while (next is not null)
        {
            var folder = folders.GetValueOrDefault(next) ?? throw new CommandException(chain.Count == 0
                ? $"There is no backup {next} in {path}. To see them: gossip backup list {path}"
                : $"The backup {chain[^1].Id} builds on {next}, which is missing in {path}.");
            chain.Add(TryRead(folder)
                ?? throw new CommandException($"{WhyUnreadable(folder)} To see the others: gossip backup list {path}"));
            next = chain[^1].Parent;
        }

        return chain;
    }

    /// <summary>An empty list would look like the truth about a folder whose name is mistyped, or that is not mounted.</summary>
    /// <exception cref="CommandException">The path does not exist, or is something else than a folder of backups.</exception>
    public void RequireBackupFolder()
    {
        if (!Path.Exists(path)) throw new CommandException($"There is no backup in {path}, because that folder does not exist.");
        if (!IsEmpty) return;
        var kind = File.Exists(path) ? FileKinds.OfAny(path) : FileKinds.OfForeign(path);
        if (kind is not null) throw new CommandException($"This command needs the folder that contains the backups. {kind}");
    }

    /// <summary>The path of a file in a complete backup.</summary>
    public string PathOf(BackupManifest backup, BackupFile file) => Path.Combine(path, backup.Id, file.Name);

    /// <summary>Locks the folder until the result is disposed.</summary>
    /// <exception cref="CommandException">Another backup into this folder is running.</exception>
    public IDisposable Lock()
    {
        Directory.CreateDirectory(path);
        try
        {
            return new FileStream(Path.Combine(path, ".lock"), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None, bufferSize: 1, FileOptions.DeleteOnClose);
        }
        catch (IOException)
        {
            throw new CommandException($"Another backup into {path} is running.");
        }
    }

    /// <summary>Creates the folder of a new backup, which nobody sees yet and only this user can read. Call <see cref="Lock"/> first.</summary>
    public string Begin(string id)
    {
        Clean();
        var folder = Path.Combine(path, IncompletePrefix + id);
        return (OperatingSystem.IsWindows() ? Directory.CreateDirectory(folder) : Directory.CreateDirectory(folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute)).FullName;
    }

    /// <summary>Deletes what a failed or interrupted run has left.</summary>
    public void Clean()
    {
        foreach (var left in Directory.EnumerateDirectories(path, IncompletePrefix + "*")) Directory.Delete(left, recursive: true);
    }

    /// <summary>Makes a new backup visible.</summary>
    /// <exception cref="CommandException">The manifest would be too large to read.</exception>
    public void Complete(BackupManifest backup)
    {
        var bytes = backup.ToBytes();
        if (bytes.Length > BackupManifest.BytesMax)
        {
            throw new CommandException($"The properties of all buckets take more than {BackupManifest.BytesMax >> 20} MiB. Reset some.");
        }

        var folder = Path.Combine(path, IncompletePrefix + backup.Id);
        using (var manifest = File.Create(Path.Combine(folder, ManifestName)))
        {
            manifest.Write(bytes);
            manifest.Flush(flushToDisk: true);
        }

        Directory.Move(folder, Path.Combine(path, backup.Id));
    }

    /// <summary>Compares every file of a chain with its checksum.</summary>
    /// <returns>What is wrong, one sentence for each file.</returns>
    public async Task<IReadOnlyList<string>> VerifyAsync(IEnumerable<BackupManifest> chain, CancellationToken cancel)
    {
        var wrong = new List<string>();
        foreach (var (backup, file) in chain.SelectMany(backup => backup.Files.Select(file => (backup, file))))
        {
            var at = PathOf(backup, file);
            if (!File.Exists(at)) wrong.Add($"{at} is missing.");
            else if (await HashOfAsync(at, cancel) != file.Sha256) wrong.Add($"{at} is damaged: its checksum is wrong.");
        }

        return wrong;
    }

    /// <summary>The SHA-256 of a file, in lower-case hex.</summary>
    public static async Task<string> HashOfAsync(string file, CancellationToken cancel)
    {
        await using var stream = File.OpenRead(file);
        return Convert.ToHexStringLower(await SHA256.HashDataAsync(stream, cancel));
    }

    /// <summary>The name of a backup that begins now.</summary>
    public static string IdOf(DateTimeOffset now) => now.UtcDateTime.ToString(IdFormat, CultureInfo.InvariantCulture);

    private static BackupManifest? TryRead(string folder)
    {
        var file = new FileInfo(Path.Combine(folder, ManifestName));
        if (file is not { Exists: true, Length: <= BackupManifest.BytesMax }) return null;
        var backup = BackupManifest.TryRead(File.ReadAllBytes(file.FullName));
        return backup?.Id == Path.GetFileName(folder) ? backup : null;
    }

    private static string WhyUnreadable(string folder) => File.Exists(Path.Combine(folder, ManifestName))
        ? $"{Path.Combine(folder, ManifestName)} is damaged, or was made by a newer version of gossip."
        : $"{folder} is damaged: it has no {ManifestName}.";

    private static bool IsId(string name) =>
        DateTime.TryParseExact(name, IdFormat, CultureInfo.InvariantCulture, DateTimeStyles.None, out _);
}
