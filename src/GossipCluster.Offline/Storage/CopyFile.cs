namespace GossipCluster.Offline.Storage;

/// <summary>The SQLite file of a device. Not thread-safe.</summary>
/// <remarks>
/// It stays locked while it is open, because its owner keeps the outbox in memory. It has a rollback journal and no write-ahead log,
/// so that the one file has all committed changes even after a crash.
/// <para>
/// To encrypt the file, change its key or drop removed data, it writes a new file and renames it, which needs room for both. SQLite's
/// <c>secure_delete</c> would miss the fragments of rows that have moved between pages.
/// </para>
/// </remarks>
internal sealed partial class CopyFile : IDisposable
{
    // This takes effect in an empty file, or in the next copy.
    private const string MakeShrinking = "PRAGMA auto_vacuum = FULL";

    private readonly string _path;
    private readonly IDisposable _lock;
    private FileKey? _key;
    private SqliteDatabase? _database;
    private bool _isClosed;

    /// <summary>Opens a file, or creates it for a device of this name. A file that it refuses stays unchanged.</summary>
    /// <remarks>The keys only open an encrypted file. See <see cref="Encrypt"/>.</remarks>
    public CopyFile(string path, string newDevice, FileKey? key = null, FileKey? previousKey = null)
    {
        // The lock and a replacement belong beside the file itself, and not beside a link to it.
        var named = new FileInfo(path);
        _path = named.LinkTarget is null ? named.FullName : named.ResolveLinkTarget(returnFinalTarget: true)!.FullName;
        Directory.CreateDirectory(Path.GetDirectoryName(_path) ?? _path);
        _lock = LockFile.TakeFor(_path);
        try
        {
            _key = FileKey.OfFile(_path, key, previousKey);
            if (_key is null && !FileHeader.IsOfPlainCopy(FileHeader.Of(_path))) throw FileErrors.Foreign(_path);

            if (NumberOf("PRAGMA page_count") == 0) Execute(MakeShrinking);
            CheckOrSalvage(newDevice);
            Device = Query("SELECT name FROM device", row => row.GetString(0))[0];
            DeleteReplacement();
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    public string Device { get; }

    private SqliteDatabase Database
    {
        get
        {
            ObjectDisposedException.ThrowIf(_isClosed, this);
            _database ??= new SqliteDatabase(_path, _key);
            return _database;
        }
    }

    public List<string> Buckets() => Query("SELECT bucket FROM buckets", row => row.GetString(0));

    public void Execute(string sql, params object?[] values) => Database.Execute(sql, values);

    /// <inheritdoc cref="SqliteDatabase.Rows"/>
    public IEnumerable<SqliteStatement> Rows(string sql, params object?[] values) => Database.Rows(sql, values);

    public List<T> Query<T>(string sql, Func<SqliteStatement, T> read, params object?[] values) => [.. Rows(sql, values).Select(read)];

    public long NumberOf(string sql, params object?[] values) => Query(sql, row => row.GetInt64(0), values)[0];

    public void InTransaction(Action write)
    {
        Execute("BEGIN EXCLUSIVE");
        try
        {
            write();
            Execute("COMMIT");
        }
        finally
        {
            // After some errors, such as a full disk, SQLite has rolled back already.
            if (Database.IsInTransaction) Execute("ROLLBACK");
        }
    }

    public InvalidDataException Damaged(string cause) => FileErrors.Damaged(_path, cause);

    public void Dispose()
    {
        _isClosed = true;
        Disconnect();
        _lock.Dispose();
    }

    private void Disconnect()
    {
        _database?.Dispose();
        _database = null;
    }
}
