using System.Security.Cryptography;
using GossipCluster.Client;
using GossipCluster.Offline.Rules;
using GossipCluster.Offline.Storage;
using GossipCluster.Offline.Sync;

namespace GossipCluster.Offline;

/// <summary>Buckets of documents in a SQLite file. They work without a network, and sync when there is one.</summary>
/// <remarks>Thread-safe. Open one copy for the life of the application, and use a separate file for each user.</remarks>
public sealed class OfflineCopy : IAsyncDisposable
{
    private static readonly TimeSpan CompactionInterval = TimeSpan.FromDays(1);

    private readonly Lock _lock = new();
    private readonly SortedDictionary<string, OfflineBucket> _buckets = new(StringComparer.Ordinal);
    private readonly OfflineOptions _options;
    private readonly SyncEndpoint _endpoint;
    private readonly DocumentJson _json;
    private readonly CopyFile _file;
    private readonly ITimer _compaction;
    private Task? _closing;

    private OfflineCopy(string path, HttpClient http, OfflineOptions options)
    {
        options.Validate();
        _options = options;
        _endpoint = new SyncEndpoint(http, options);
        _json = options.CreateJson();
        var key = FileKey.From(options.EncryptionKey);
        var newDevice = $"{options.DeviceName}-{RandomNumberGenerator.GetHexString(12, lowercase: true)}";
        _file = new CopyFile(path, newDevice, key, FileKey.From(options.PreviousEncryptionKey));
        try
        {
            foreach (var name in _file.Buckets()) _buckets.Add(name, Load(name));
            if (key is not null) _file.Encrypt(key);
            _file.TryCompact();
        }
        catch
        {
            _file.Dispose();
            throw;
        }

        _compaction = options.Clock.CreateTimer(_ => Compact(), state: null, CompactionInterval, CompactionInterval);
        foreach (var bucket in _buckets.Values) bucket.Loop.Start();
    }

    /// <summary>The name of this device, as operators see it.</summary>
    public string Device => _file.Device;

    /// <summary>The buckets of the file. All of them sync, whether or not the application asks for them.</summary>
    public IReadOnlyList<OfflineBucket> Buckets => WhileOpen(() => _buckets.Values.ToList());

    /// <summary>Opens a file, or creates it. This needs no network.</summary>
    /// <param name="path">The file, on a local disk.</param>
    /// <param name="http">Reaches your web application, and signs the user in. The copy does not dispose it.</param>
    /// <param name="options">The settings.</param>
    /// <param name="cancel">Cancels the call if it has not begun.</param>
    /// <exception cref="IOException">The file is already open, or cannot be read or written.</exception>
    /// <exception cref="InvalidDataException">The file is damaged, belongs to another program, or has a newer format.</exception>
    /// <exception cref="CryptographicException">The file is encrypted, and the options lack its key.</exception>
    public static Task<OfflineCopy> OpenAsync(
        string path, HttpClient http, OfflineOptions? options = null, CancellationToken cancel = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        ArgumentNullException.ThrowIfNull(http);
        return Task.Run(() => Open(path, http, options ?? new OfflineOptions()), cancel);
    }

    /// <summary>Returns a bucket. If the file lacks it, it starts empty and begins to sync.</summary>
    public OfflineBucket Bucket(string name)
    {
        ChangeLimits.RequireName(name);
        if (name.Any(char.IsControl) || name.Split('/', '\\').Any(segment => segment is "." or ".."))
            throw new ArgumentException("A bucket cannot sync if its name has control characters or the segments . and ..", nameof(name));

        return WhileOpen(() => _buckets.GetValueOrDefault(name) ?? Add(name));
    }

    /// <summary>Runs <see cref="OfflineBucket.SyncAsync"/> for all buckets.</summary>
    public Task SyncAsync(CancellationToken cancel = default) => Task.WhenAll(Buckets.Select(bucket => bucket.SyncAsync(cancel)));

    /// <summary>Deletes a bucket from the file, but not from the cluster. It is no error if the file lacks it.</summary>
    /// <exception cref="InvalidOperationException">It has waiting or failed changes or saved documents, and must keep them.</exception>
    public async Task RemoveBucketAsync(string name, bool discardChanges = false, CancellationToken cancel = default)
    {
        var removed = await Task.Run(() => WhileOpen(() => Remove(name, discardChanges)), cancel).ConfigureAwait(false);
        if (removed is not null) await removed.Loop.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>Writes a consistent copy of the open file to a new file, with the same encryption.</summary>
    /// <exception cref="IOException">The new file exists already, or cannot be written.</exception>
    public Task BackupAsync(string path, CancellationToken cancel = default) => Task.Run(() => Backup(path), cancel);

    /// <summary>Stops the sync and closes the file. Waiting changes stay in it.</summary>
    public ValueTask DisposeAsync()
    {
        lock (_lock) _closing ??= Task.Run(CloseAsync);
        return new ValueTask(_closing);
    }

    private static OfflineCopy Open(string path, HttpClient http, OfflineOptions options)
    {
        try
        {
            return new OfflineCopy(path, http, options);
        }
        catch (UnauthorizedAccessException failed)
        {
            throw new IOException($"{path} cannot be read or written. {failed.Message}", failed);
        }
    }

    private static ulong RandomId() => BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));

    private T WhileOpen<T>(Func<T> call)
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_closing is not null, this);
            return call();
        }
    }

    private OfflineBucket Load(string name)
    {
        var file = new BucketFile(_file, name);
        var rules = new BucketCopy(file, Device, RandomId, _options.CreateRules());
        return new OfflineBucket(name, new GuardedCopy(rules, _lock), _endpoint, _json, _options) { Indexes = file.Indexes };
    }

    private OfflineBucket Add(string name)
    {
        var bucket = Load(name);
        _buckets.Add(name, bucket);
        bucket.Loop.Start();
        return bucket;
    }

    private OfflineBucket? Remove(string name, bool discardChanges)
    {
        if (!_buckets.TryGetValue(name, out var bucket)) return null;
        if (!discardChanges && bucket.Status is not { WaitingCount: 0, FailedCount: 0 })
            throw new InvalidOperationException($"The bucket '{name}' has waiting or failed changes. To drop them, set discardChanges.");
        if (!discardChanges && bucket.Status.SavedCount > 0)
            throw new InvalidOperationException($"The bucket '{name}' has saved documents. To drop them, set discardChanges.");

        new BucketFile(_file, name).Delete();
        bucket.Copy.Close();
        _buckets.Remove(name);
        _file.TryCompact();
        return bucket;
    }

    private void Backup(string path)
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_closing is not null, this);
            _file.CopyTo(path);
            foreach (var bucket in _buckets.Values) bucket.Copy.Use(rules => rules.EndRun());
        }
    }

    private void Compact()
    {
        lock (_lock)
        {
            if (_closing is null) _file.TryCompact();
        }
    }

    private async Task CloseAsync()
    {
        await _compaction.DisposeAsync();
        foreach (var bucket in _buckets.Values)
        {
            await bucket.Loop.DisposeAsync();
            bucket.Copy.Close();
        }

        _file.TryCompact();
        _file.Dispose();
    }
}
