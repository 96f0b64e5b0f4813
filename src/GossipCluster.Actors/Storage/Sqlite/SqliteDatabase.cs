using System.Data.Common;
using System.Globalization;
using GossipCluster.Actors.Storage.AkkaPersistence;
using Microsoft.Data.Sqlite;

namespace GossipCluster.Actors.Storage.Sqlite;

/// <summary>Two SQLite files in the node's data directory. The log and the snapshots have one each, because a file has one writer at a time.</summary>
internal sealed class SqliteDatabase(StorageOptions options) : SqlDatabase
{
    public const string LogFile = "log.db";
    public const string SnapshotFile = "snapshots.db";

    private const string LockFile = "lock";

    // Pages keep SQLite's default size. With larger ones, a small commit writes more bytes in the same CPU time.
    // A preallocated log file in front of SQLite would save little under load, and need a second format.
    // On macOS, fsync leaves the data in the cache of the drive. Other systems ignore the last two settings.
    private const string WaitForDisk = "PRAGMA synchronous = FULL; PRAGMA fullfsync = ON; PRAGMA checkpoint_fullfsync = ON";

    // SQLite searches all free pages for each one that it returns, and writes wait meanwhile. So many take about 50 ms.
    private const long SearchedPagesMax = 1 << 23;

    private const int ReaderWaitMilliseconds = 1000;

    private FileStream? _lock;

    public override string Provider => "SQLite.MS";

    public override string LogConnectionString => ConnectionString(options, LogFile);

    public override string SnapshotConnectionString => ConnectionString(options, SnapshotFile);

    public override string WaitForDiskSql => WaitForDisk;

    public override bool LosesClaimWithConnection => false;

    /// <summary>The node whose log is in the directory: <see cref="StorageOptions.Owner"/> if there are several, null if none.</summary>
    public static string? FindOwner(StorageOptions options)
    {
        var file = Path.Combine(options.DataDirectory, LogFile);
        if (!File.Exists(file)) return null;
        try
        {
            using var connection = Open(new SqliteConnectionStringBuilder { DataSource = file, Pooling = false }.ToString());
            using var command = connection.CreateCommand();
            command.CommandText = "SELECT persistence_id FROM commit_log WHERE persistence_id = @own "
                + "UNION ALL SELECT persistence_id FROM commit_log LIMIT 1";
            command.Parameters.AddWithValue("@own", $"{options.Owner}/log");
            return command.ExecuteScalar() is string id ? id[..Math.Max(0, id.LastIndexOf('/'))] : null;
        }
        catch (SqliteException)
        {
            // The table does not exist yet, or the file is damaged. The storage reports that when it opens the file.
            return null;
        }
    }

    public override DbConnection Connect()
    {
        if (_lock is null)
        {
            var claim = Lock();
            try
            {
                Prepare(LogConnectionString);
                Prepare(SnapshotConnectionString);
            }
            catch
            {
                claim.Dispose();
                throw;
            }

            _lock = claim;
        }

        return Open(new SqliteConnectionStringBuilder(LogConnectionString) { Pooling = false }.ToString());
    }

    public override LogConnection LogOn(DbConnection connection, string id) => new SqliteLogConnection((SqliteConnection)connection, id);

    public override bool TidyLog(long freeBytesMax) => Tidy(options, LogConnectionString, freeBytesMax);

    public override bool TidySnapshots(long freeBytesMax) => Tidy(options, SnapshotConnectionString, freeBytesMax);

    public override void ScrubLog() => Scrub(options, LogConnectionString);

    public override void ScrubSnapshots() => Scrub(options, SnapshotConnectionString);

    /// <summary>Moves the write-ahead logs into the files, and closes the plugin's connections.</summary>
    public override void Flush()
    {
        if (_lock is null) return;
        foreach (var file in new[] { LogConnectionString, SnapshotConnectionString })
        {
            using var connection = Open(file);
            Run(connection, "PRAGMA wal_checkpoint(TRUNCATE)");
            SqliteConnection.ClearPool(connection);
        }
    }

    public override void Dispose()
    {
        _lock?.Dispose();
        _lock = null;
        base.Dispose();
    }

    private FileStream Lock()
    {
        Directory.CreateDirectory(options.DataDirectory);
        try
        {
            return new FileStream(Path.Combine(options.DataDirectory, LockFile), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (IOException exception)
        {
            throw new IOException($"{Path.GetFullPath(options.DataDirectory)} is in use by another process: stop it, or give each node its own directory. ({exception.Message})", exception);
        }
    }

    internal static string ConnectionString(StorageOptions options, string file) => new SqliteConnectionStringBuilder
    {
        DataSource = Path.Combine(Path.GetFullPath(options.DataDirectory), file),
        Mode = SqliteOpenMode.ReadWriteCreate,
        Pooling = true,

        // How long to wait for a locked file. Shorter than the circuit breaker's timeout, which gives a less clear error.
        DefaultTimeout = Math.Max(1, (int)(options.CallTimeout.TotalSeconds * 0.8)),
    }.ToString();

    /// <summary>Makes the file, or checks that it has the expected settings. This must happen before the plugin opens it.</summary>
    internal static void Prepare(string file, int? pageBytes = null)
    {
        using var connection = Open(file);

        // The order matters: the first settings work only before the first page is written, and the last one writes it.
        if (pageBytes is not null) Run(connection, string.Create(CultureInfo.InvariantCulture, $"PRAGMA page_size = {pageBytes}"));
        Run(connection, "PRAGMA auto_vacuum = INCREMENTAL");
        Run(connection, "PRAGMA journal_mode = WAL");
        Require(connection, "PRAGMA auto_vacuum", "2", "was not made by this program");
        Require(connection, "PRAGMA journal_mode", "wal", "cannot have a write-ahead log here: is the directory on a network file system?");
    }

    /// <summary>Returns some free pages to the file system, and moves the write-ahead log into the file, which shrinks only then.</summary>
    internal static bool Tidy(StorageOptions options, string file, long freeBytesMax)
    {
        using var connection = Open(file);
        var pageBytes = (long)Run(connection, "PRAGMA page_size")!;
        var freePages = (long)Run(connection, "PRAGMA freelist_count")!;
        var surplus = freePages - (freeBytesMax / pageBytes);
        var pagesMax = Math.Min(options.CutBytesMax / pageBytes, 1 + (SearchedPagesMax / (freePages + 1)));
        var pages = Math.Clamp(surplus, 0, pagesMax);
        if (pages > 0) Run(connection, string.Create(CultureInfo.InvariantCulture, $"PRAGMA incremental_vacuum({pages})"));
        var wal = new FileInfo(connection.DataSource + "-wal");
        var walIsLarge = wal.Exists && wal.Length > Math.Min(options.CutBytesMax, freeBytesMax);
        Run(connection, walIsLarge ? "PRAGMA wal_checkpoint(TRUNCATE)" : "PRAGMA wal_checkpoint(PASSIVE)");
        return surplus > pages;
    }

    /// <summary>Deleted rows stay in free pages, in the gaps of used pages, and in the write-ahead log.</summary>
    internal static void Scrub(StorageOptions options, string file)
    {
        using var connection = Open(new SqliteConnectionStringBuilder(file) { Pooling = false }.ToString());

        // VACUUM writes a temporary copy, and then all pages to the write-ahead log. It must not fill the disk.
        var usedPages = (long)Run(connection, "PRAGMA page_count")! - (long)Run(connection, "PRAGMA freelist_count")!;
        var neededBytes = 2 * usedPages * (long)Run(connection, "PRAGMA page_size")!;
        if (new DriveInfo(Path.GetFullPath(options.DataDirectory)).AvailableFreeSpace < neededBytes)
            throw new IOException($"{connection.DataSource} needs {(neededBytes >> 20) + 1} MiB of free space on its disk.");

        Run(connection, string.Create(CultureInfo.InvariantCulture, $"PRAGMA busy_timeout = {ReaderWaitMilliseconds}"));
        Run(connection, "VACUUM");
        if (Run(connection, "PRAGMA wal_checkpoint(TRUNCATE)") is not 0L)
            throw new IOException($"Another program is reading {connection.DataSource}. Stop that program.");
    }

    private static void Require(SqliteConnection connection, string pragma, string expected, string otherwise)
    {
        var actual = Convert.ToString(Run(connection, pragma), CultureInfo.InvariantCulture);
        if (actual != expected) throw new InvalidOperationException($"{connection.DataSource} {otherwise}: {pragma} gives {actual}, not {expected}.");
    }

    internal static SqliteConnection Open(string connectionString)
    {
        var connection = new SqliteConnection(connectionString);
        try
        {
            connection.Open();
            Run(connection, WaitForDisk);
            return connection;
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

    // Reads to the last row, because some pragmas do their work row by row.
    internal static object? Run(SqliteConnection connection, string pragma)
    {
        using var command = new SqliteCommand(pragma, connection);
        using var reader = command.ExecuteReader();
        object? last = null;
        while (reader.Read()) last = reader.FieldCount > 0 ? reader[0] : null;
        return last;
    }
}
