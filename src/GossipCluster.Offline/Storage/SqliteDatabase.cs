using System.Runtime.InteropServices;
using static GossipCluster.Offline.Storage.SqliteApi;

namespace GossipCluster.Offline.Storage;

/// <summary>A connection to a file, which it keeps locked. Not thread-safe.</summary>
internal sealed class SqliteDatabase : IDisposable
{
    // Removed rows are overwritten, each commit empties the journal, and temporary data stays in memory. The cache is in KiB.
    private const string Settings = """
        PRAGMA busy_timeout = 1000; PRAGMA locking_mode = EXCLUSIVE; PRAGMA synchronous = FULL; PRAGMA fullfsync = ON;
        PRAGMA secure_delete = ON; PRAGMA journal_size_limit = 0; PRAGMA temp_store = MEMORY; PRAGMA cache_size = -16384;
        """;

    private const string Scheme = "file:";

    // With the parameter nolock, SQLite would still see our lock, and would not roll back after a crash.
    private const string WithoutLocks = "vfs=multipleciphers-unix-none";

    private readonly string _path;
    private readonly bool _isEncrypted;
    private readonly Dictionary<string, SqliteStatement> _prepared = new(StringComparer.Ordinal);
    private DatabaseLock? _lock;
    private nint _handle;

    static SqliteDatabase() => NativeSqlite.Load(Name);

    public SqliteDatabase(string path, FileKey? key)
    {
        _path = path;
        _isEncrypted = key is not null;
        _lock = DatabaseLock.TryTake(path);
        try
        {
            var uri = _lock is null ? UriOf(path, key) : $"{UriOf(path, key)}&{WithoutLocks}";
            Check(sqlite3_open_v2(uri, out _handle, OpenReadWrite | OpenCreate | OpenUri, vfs: 0));
            Execute(Settings);
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    public bool IsInTransaction => sqlite3_get_autocommit(Handle) == 0;

    private nint Handle => _handle != 0 ? _handle : throw new ObjectDisposedException(nameof(SqliteDatabase));

    /// <summary>Without values, the text can have several statements.</summary>
    public void Execute(string sql, params object?[] values)
    {
        if (values.Length == 0) Check(sqlite3_exec(Handle, sql, callback: 0, argument: 0, error: 0));
        else _ = Rows(sql, values).Count();
    }

    /// <summary>Reads each row when it is enumerated. Meanwhile, the same text must not run again.</summary>
    public IEnumerable<SqliteStatement> Rows(string sql, object?[] values)
    {
        var statement = Prepare(sql);
        try
        {
            for (var i = 0; i < values.Length; i++) Check(statement.Bind(i + 1, values[i]));
            while (Check(sqlite3_step(statement.Handle)) == Row) yield return statement;
        }
        finally
        {
            // The result only repeats that of the last step.
            _ = sqlite3_reset(statement.Handle);
        }
    }

    /// <summary>Writes the live rows into an empty file.</summary>
    public void CopyInto(string path, FileKey? key) => Execute("VACUUM INTO ?1", UriOf(path, key));

    /// <summary>Makes the tables of another file available under a name.</summary>
    public void Attach(string path, FileKey? key, string name) => Execute("ATTACH ?1 AS ?2", UriOf(path, key), name);

    public void Dispose()
    {
        foreach (var statement in _prepared.Values) _ = sqlite3_finalize(statement.Handle);
        _prepared.Clear();
        _ = sqlite3_close_v2(_handle);
        _handle = 0;
        _lock?.Dispose();
        _lock = null;
    }

    private static string UriOf(string path, FileKey? key) => $"{Scheme}{Uri.EscapeDataString(path)}?{key?.UriParameters}";

    private SqliteStatement Prepare(string sql)
    {
        if (_prepared.TryGetValue(sql, out var statement)) return statement;

        Check(sqlite3_prepare_v2(Handle, sql, length: -1, out var prepared, tail: 0));
        statement = new SqliteStatement(prepared);
        _prepared.Add(sql, statement);
        return statement;
    }

    private int Check(int result) => result switch
    {
        Ok or Row or Done => result,
        Busy => throw FileErrors.AlreadyOpen(_path),
        Full => throw new IOException($"The disk is full, so a write for {_path} was not stored."),
        NotADatabase when !_isEncrypted => throw FileErrors.Foreign(_path),
        NotADatabase or Corrupt => throw FileErrors.Damaged(_path, "SQLite cannot read it"),
        _ => throw new IOException(FormattableString.Invariant($"{_path} cannot be read or written. SQLite error {result}: {Message()}")),
    };

    /// <summary>SQLite's message can end with the URI of a file, which has the key.</summary>
    private string? Message() => Marshal.PtrToStringUTF8(sqlite3_errmsg(_handle))?.Split(Scheme)[0];
}
