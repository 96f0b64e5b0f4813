using GossipCluster.Cli.Backup.Encryption;
using GossipCluster.Cli.Backup.Storage;

namespace GossipCluster.Cli.Backup;

/// <summary>A backup that is being written. Calls for different files can run at the same time.</summary>
/// <param name="storage">Where it goes.</param>
/// <param name="id">Its name.</param>
/// <param name="staging">The local folder in which files are written. They are encrypted before they reach it.</param>
/// <param name="key">Null for no encryption.</param>
internal sealed class BackupDraft(IBackupStorage storage, string id, string staging, EncryptionKey? key)
{
    private const int BufferBytes = 64 << 10;

    /// <summary>Creates or overwrites a file. After it is closed, call <see cref="KeepAsync"/> or <see cref="Discard"/>.</summary>
    public Stream Create(string name)
    {
        var file = File.Create(PathOf(name), BufferBytes);
        return key?.Encrypt(file, id, name) ?? file;
    }

    /// <summary>A file that is closed, and neither kept nor discarded yet.</summary>
    public BackupSource SourceOf(string name) => new(PathOf(name), () =>
    {
        var file = new FileStream(PathOf(name), FileMode.Open, FileAccess.Read, FileShare.Read, BufferBytes);
        return key?.Decrypt(file, id, name) ?? file;
    });

    /// <summary>Stores the file of a partition, and returns its entry for the manifest.</summary>
    public async Task<BackupFile> KeepAsync(int nVal, int partition, long keyCount, CancellationToken cancel)
    {
        var name = BackupFile.NameOf(nVal, partition);
        var bytes = new FileInfo(PathOf(name)).Length;
        var hash = await SourceOf(name).HashAsync(cancel);
        await storage.StoreAsync(id, BackupFile.StoredNameOf(name, key), cancel);
        return new BackupFile(nVal, partition, name, keyCount, bytes, hash);
    }

    public void Discard(string name) => File.Delete(PathOf(name));

    /// <summary>Makes the backup visible.</summary>
    /// <exception cref="CommandException">The manifest would be too large to read.</exception>
    public async Task<BackupManifest> CompleteAsync(BackupManifest backup, CancellationToken cancel)
    {
        var bytes = key is null ? backup.ToBytes() : EncryptedManifest.Of(backup.ToBytes(), id, key).ToBytes();
        if (bytes.Length > BackupManifest.BytesMax)
        {
            throw new CommandException($"The properties of all buckets take more than {BackupManifest.BytesMax >> 20} MiB. Reset some.");
        }

        await storage.FinishAsync(id, bytes, cancel);
        return backup with { Key = key };
    }

    private string PathOf(string name) => Path.Combine(staging, BackupFile.StoredNameOf(name, key));
}
