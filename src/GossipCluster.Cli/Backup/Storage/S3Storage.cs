namespace GossipCluster.Cli.Backup.Storage;

/// <summary>Backups in S3, under the same names as in a local folder.</summary>
/// <remarks>
/// S3 cannot rename a folder, so a backup is finished when its manifest exists. While a backup is written or deleted, it has a marker.
/// Files with neither manifest nor marker are a damaged backup, which is never cleaned up.
/// </remarks>
internal sealed class S3Storage(S3Objects objects, Action<string>? warn = null) : IBackupStorage
{
    private const string Marker = ".incomplete";
    private const int ParallelMax = 8;

    // Each id begins with its year. This spares the listing most objects of others.
    private const string IdStart = "2";

    private S3Lock? _lock;
    private S3Versions? _versions;
    private DirectoryInfo? _staging;
    private DateTime _markedAt;

    public string Location => objects.Address.ToString();

    private S3Lock Lock => _lock ?? throw new InvalidOperationException("The storage is not locked.");

    public string PathOf(string id, string name) => objects.Address.UrlOf($"{id}/{name}");

    public async Task<IReadOnlyList<StoredBackup>> ListAsync(CancellationToken cancel)
    {
        var backups = await FilesByIdAsync(IdStart, cancel);
        return [.. backups.OrderBy(files => files.Key, StringComparer.Ordinal).Select(BackupOf)];
    }

    public string? WhyWrong() => BackupNames.IsId(Location[(Location.LastIndexOf('/') + 1)..])
        ? $"{Location} is the address of one backup. Leave its last part out, and give that as --backup."
        : $"There is no backup in {Location}.";

    public Stream OpenRead(string id, string name) => new S3Download(objects, $"{id}/{name}");

    public async Task<IAsyncDisposable> LockAsync(CancellationToken cancel)
    {
        _lock = await S3Lock.TakeAsync(objects, cancel);
        _versions = new S3Versions(objects, sentence => warn?.Invoke(sentence));
        return _lock;
    }

    public async Task<IAsyncDisposable?> HoldAsync(string id, CancellationToken cancel) => await S3Hold.TryTakeAsync(objects, id, cancel);

    public Task<bool> IsHeldAsync(string id, CancellationToken cancel) => S3Hold.ExistsAsync(objects, id, Lock.RenewedAt!.Value, cancel);

    public async Task<string> BeginAsync(string id, CancellationToken cancel)
    {
        await Lock.RenewAsync(cancel);
        await MarkAsync(id, cancel);
        DeleteStaging();
        _staging = Directory.CreateTempSubdirectory("gossip-upload-");
        return _staging.FullName;
    }

    public async Task StoreAsync(string id, string name, CancellationToken cancel)
    {
        // A command that took an expired lock has deleted the marker. Without it, this file would look like a damaged backup.
        if ((DateTime.UtcNow - _markedAt).Duration() > S3Lock.Expiry / 2) await MarkAsync(id, cancel);

        var file = new FileInfo(Path.Combine(_staging!.FullName, name));
        await objects.UploadAsync($"{id}/{name}", file, cancel);
        file.Delete();
    }

    public async Task FinishAsync(string id, byte[] manifest, CancellationToken cancel)
    {
        DeleteStaging();
        await Lock.RenewAsync(cancel);
        await objects.PutAsync($"{id}/{BackupNames.Manifest}", manifest, cancel);

        // Beside a manifest, the marker has no meaning.
        await objects.DeleteAsync($"{id}/{Marker}", cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public async Task DeleteAsync(StoredBackup backup, CancellationToken cancel)
    {
        DeleteStaging();
        await Lock.RenewAsync(cancel);
        await MarkAsync(backup.Id, cancel);
        await objects.DeleteAsync($"{backup.Id}/{BackupNames.Manifest}", cancel);

        var files = (await FilesByIdAsync($"{backup.Id}/", cancel))[backup.Id].Where(name => name != Marker);
        var options = new ParallelOptions { MaxDegreeOfParallelism = ParallelMax, CancellationToken = cancel };
        await Parallel.ForEachAsync(files, options, async (name, stop) => await objects.DeleteAsync($"{backup.Id}/{name}", stop));

        // While the marker exists, the next run continues an interrupted delete.
        var folder = $"{backup.Id}/";
        await _versions!.FreeAsync(folder, name => BackupNames.IsOfBackup(name[folder.Length..]), cancel);
        await objects.DeleteAsync(folder + Marker, cancel);
        await _versions.FreeAsync(folder, name => name == folder + Marker, cancel);
    }

    public void Dispose()
    {
        objects.Dispose();
        DeleteStaging();
    }

    private Task MarkAsync(string id, CancellationToken cancel)
    {
        _markedAt = DateTime.UtcNow;
        return objects.PutAsync($"{id}/{Marker}", [], cancel);
    }

    private void DeleteStaging()
    {
        if (Directory.Exists(_staging?.FullName)) _staging.Delete(recursive: true);
    }

    private StoredBackup BackupOf(IGrouping<string, string> files)
    {
        var isFinished = files.Contains(BackupNames.Manifest, StringComparer.Ordinal) || !files.Contains(Marker, StringComparer.Ordinal);
        return new StoredBackup(files.Key, objects.Address.UrlOf(files.Key), isFinished);
    }

    private async Task<ILookup<string, string>> FilesByIdAsync(string start, CancellationToken cancel) =>
        (await objects.ListAsync(start, cancel)).Keys
            .Select(name => name.Split('/'))
            .Where(parts => parts is [var id, var file] && BackupNames.IsId(id) && (file == Marker || BackupNames.IsOfBackup(file)))
            .ToLookup(parts => parts[0], parts => parts[1], StringComparer.Ordinal);
}
