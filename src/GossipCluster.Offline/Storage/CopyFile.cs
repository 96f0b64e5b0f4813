using Microsoft.Data.Sqlite;
using static SQLitePCL.raw;

namespace GossipCluster.Offline.Storage;

/// <summary>The SQLite file of a device. Not thread-safe.</summary>
/// <remarks>
/// It stays locked while it is open, because its owner keeps the outbox in memory. It has a rollback journal and no write-ahead log,
/// so that the one file has all committed changes even after a crash. Every later release must open this format.
/// </remarks>
internal sealed class CopyFile : IDisposable
{
    private const long ApplicationId = 0x47434F46; // "GCOF"
    private const long Format = 1;

    // The same tables, once they have had extended steps. An older version would upload those as basic ones.
    private const long ExtendedFormat = 2;

    private const string Tables = """
        CREATE TABLE device (name TEXT NOT NULL, removed_start INTEGER NOT NULL);
        CREATE TABLE buckets (bucket TEXT NOT NULL PRIMARY KEY, json TEXT NOT NULL, checksum INTEGER NOT NULL);
        CREATE TABLE changes (
          bucket TEXT NOT NULL, id INTEGER NOT NULL, json TEXT NOT NULL, checksum INTEGER NOT NULL, PRIMARY KEY (bucket, id));
        CREATE TABLE documents (
          bucket TEXT NOT NULL, key TEXT NOT NULL, tag INTEGER NOT NULL, json TEXT, checksum INTEGER NOT NULL, PRIMARY KEY (bucket, key));
        """;

    private readonly string _path;
    private readonly SqliteConnection _connection;
    private readonly Dictionary<string, SqliteCommand> _prepared = new(StringComparer.Ordinal);

    /// <summary>Opens a file, or creates it for a device of this name. A file that it refuses stays unchanged.</summary>
    public CopyFile(string path, string newDevice)
    {
        _path = Path.GetFullPath(path);
        Directory.CreateDirectory(Path.GetDirectoryName(_path) ?? _path);
        var settings = new SqliteConnectionStringBuilder { DataSource = _path, Pooling = false, DefaultTimeout = 1 };
        _connection = new SqliteConnection(settings.ConnectionString);
        try
        {
            Translating(_connection.Open);
            Execute("PRAGMA locking_mode = EXCLUSIVE; PRAGMA synchronous = FULL; PRAGMA fullfsync = ON");
            Execute("PRAGMA journal_size_limit = 1048576");
            InTransaction(() => CreateOrCheck(newDevice));
            var names = Query("SELECT name FROM device", row => row.GetString(0));
            Device = names is [var name] ? name : throw Damaged("the name of the device is missing");
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    public string Device { get; }

    public List<string> Buckets() => Query("SELECT bucket FROM buckets", row => row.GetString(0));

    public void Execute(string sql, params object?[] values) => Translating(() => CommandFor(sql, values).ExecuteNonQuery());

    public List<T> Query<T>(string sql, Func<SqliteDataReader, T> read, params object?[] values)
    {
        List<T> rows = [];
        Translating(() =>
        {
            using var reader = CommandFor(sql, values).ExecuteReader();
            while (reader.Read()) rows.Add(read(reader));
        });
        return rows;
    }

    public void AllowExtendedSteps() => Execute($"PRAGMA user_version = {ExtendedFormat}");

    public long NumberOf(string sql) => Query(sql, row => row.GetInt64(0))[0];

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
            if (sqlite3_get_autocommit(_connection.Handle) == 0) Execute("ROLLBACK");
        }
    }

    public void CopyTo(string path)
    {
        // A crash must not leave a part of a backup under the final name.
        var partial = $"{Path.GetFullPath(path)}.{Guid.NewGuid():N}.partial";
        File.Create(partial).Dispose();
        try
        {
            Execute("VACUUM INTO ?1", partial);
            using (var written = File.OpenWrite(partial)) written.Flush(flushToDisk: true);
            File.Move(partial, path);
        }
        finally
        {
            File.Delete(partial);
        }
    }

    public InvalidDataException Damaged(string cause, Exception? inner = null) =>
        new($"{_path} is damaged: {cause}. It may have unsent changes. Move it and its journal aside, and use another file.", inner);

    public void Dispose()
    {
        foreach (var command in _prepared.Values) command.Dispose();
        _connection.Dispose();
    }

    private void CreateOrCheck(string newDevice)
    {
        var application = NumberOf("PRAGMA application_id");
        if (application == 0 && NumberOf("SELECT count(*) FROM sqlite_schema") == 0)
        {
            Execute($"PRAGMA application_id = {ApplicationId}; PRAGMA user_version = {Format}; {Tables}");
            Execute("INSERT INTO device VALUES (?1, 0)", newDevice);
            return;
        }

        if (application != ApplicationId) throw Foreign(inner: null);
        if (NumberOf("PRAGMA user_version") > ExtendedFormat)
            throw new InvalidDataException($"{_path} was written by a newer version of GossipCluster.Offline. Upgrade the application.");
        if (Query("PRAGMA integrity_check(1)", row => row.GetString(0)) is [not "ok" and var fault, ..]) throw Damaged(fault);
    }

    private SqliteCommand CommandFor(string sql, object?[] values)
    {
        if (!_prepared.TryGetValue(sql, out var command))
        {
            command = new SqliteCommand(sql, _connection);
            for (var place = 1u; place <= values.Length; place++) command.Parameters.AddWithValue($"?{place}", DBNull.Value);
            _prepared.Add(sql, command);
        }

        foreach (var (place, value) in values.Index()) command.Parameters[place].Value = value ?? DBNull.Value;
        return command;
    }

    private InvalidDataException Foreign(Exception? inner) => new($"{_path} is not an offline copy of GossipCluster.", inner);

    private void Translating(Action call)
    {
        try
        {
            call();
        }
        catch (SqliteException failed)
        {
            throw failed.SqliteErrorCode switch
            {
                SQLITE_BUSY => new IOException($"{_path} is already open, in this process or in another one.", failed),
                SQLITE_FULL => new IOException($"The disk is full, so a write for {_path} was not stored.", failed),
                SQLITE_NOTADB => Foreign(failed),
                SQLITE_CORRUPT => Damaged("SQLite cannot read it", failed),
                _ => (Exception)new IOException($"{_path} cannot be read or written. {failed.Message}", failed),
            };
        }
    }
}
