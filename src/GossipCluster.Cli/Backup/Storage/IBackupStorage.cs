namespace GossipCluster.Cli.Backup.Storage;

/// <summary>The place that holds the files of backups. It knows their names, and nothing of their content.</summary>
/// <remarks>
/// Failures are <see cref="IOException"/>s. Call <see cref="LockAsync"/> before any method that writes or deletes. Only the command
/// <c>gossip backup</c> stores and encrypts backups, so nodes and embedded applications need neither an S3 client nor the key. The cost is
/// that the machine that makes backups can read and delete them. A finished backup is never changed.
/// </remarks>
internal interface IBackupStorage : IDisposable
{
    /// <summary>The folder or the address, for messages.</summary>
    string Location { get; }

    /// <summary>The path or the address of a file, for messages.</summary>
    string PathOf(string id, string name);

    /// <summary>All backups, the oldest first.</summary>
    Task<IReadOnlyList<StoredBackup>> ListAsync(CancellationToken cancel);

    /// <summary>For a location without backups: why it is probably the wrong one. Null if it is only empty.</summary>
    string? WhyWrong();

    /// <summary>Opens a file of a finished backup for asynchronous reads.</summary>
    /// <exception cref="FileNotFoundException">The file is missing. The first read can throw this too.</exception>
    Stream OpenRead(string id, string name);

    /// <summary>Keeps other writers out until the result is disposed.</summary>
    /// <exception cref="CommandException">Another command has the lock.</exception>
    Task<IAsyncDisposable> LockAsync(CancellationToken cancel);

    /// <summary>Shows writers that a backup is being read, until the result is disposed. Null if the storage does not allow it.</summary>
    Task<IAsyncDisposable?> HoldAsync(string id, CancellationToken cancel);

    /// <summary>True if a running command has called <see cref="HoldAsync"/>. The storage must be locked.</summary>
    Task<bool> IsHeldAsync(string id, CancellationToken cancel);

    /// <summary>Begins a backup. Returns the local folder in which to create its files, which only this user can read.</summary>
    Task<string> BeginAsync(string id, CancellationToken cancel);

    /// <summary>Makes a file of that folder durable. It may leave the folder. Several calls can run at the same time.</summary>
    Task StoreAsync(string id, string name, CancellationToken cancel);

    /// <summary>Stores the manifest, and makes the backup finished in one step.</summary>
    Task FinishAsync(string id, byte[] manifest, CancellationToken cancel);

    /// <summary>Makes a backup unfinished in one step, and then deletes its files. Files with other names stay.</summary>
    Task DeleteAsync(StoredBackup backup, CancellationToken cancel);
}

/// <summary>A backup in a listing.</summary>
/// <param name="Id">Its name.</param>
/// <param name="Path">Its folder, for messages.</param>
/// <param name="IsFinished">False while it is written or deleted, and after either was interrupted.</param>
internal sealed record StoredBackup(string Id, string Path, bool IsFinished);
