using System.Buffers.Binary;
using System.Globalization;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Shards.Hosting;
using Microsoft.Data.Sqlite;

namespace GossipCluster.Actors.Storage.Sqlite;

/// <summary>One connection to the file of rows, for one thread at a time. All methods block.</summary>
internal sealed class RowTable : IDisposable
{
    // Rows of a few kilobytes would leave up to half of a default page empty.
    private const int PageBytes = 16 << 10;
    private const int SqliteCorrupt = 11;

    private readonly SqliteConnection _connection;
    private SqliteCommand? _select;

    private RowTable(SqliteConnection connection) => _connection = connection;

    /// <summary>Opens the file, and makes it if it does not exist.</summary>
    public static RowTable ForWriting(string connectionString)
    {
        SqliteDatabase.Prepare(connectionString, PageBytes);
        var table = new RowTable(SqliteDatabase.Open(connectionString));
        try
        {
            table.Run("CREATE TABLE IF NOT EXISTS cold_rows (number INTEGER PRIMARY KEY, replica INTEGER NOT NULL, bytes BLOB NOT NULL)");

            // A sweep lists the numbers of a replica without reading the pages of its rows.
            table.Run("CREATE INDEX IF NOT EXISTS cold_rows_of_replica ON cold_rows (replica)");
            return table;
        }
        catch
        {
            table.Dispose();
            throw;
        }
    }

    public static RowTable ForReading(string connectionString)
    {
        var existing = new SqliteConnectionStringBuilder(connectionString) { Mode = SqliteOpenMode.ReadWrite };
        return new RowTable(SqliteDatabase.Open(existing.ToString()));
    }

    public RowRead Read(long number)
    {
        if (_select is null)
        {
            _select = new SqliteCommand("SELECT bytes FROM cold_rows WHERE number = @number", _connection);
            _select.Parameters.Add("@number", SqliteType.Integer);
        }

        try
        {
            _select.Parameters[0].Value = number;
            return _select.ExecuteScalar() is byte[] { Length: > 0 } bytes ? new RowRead(bytes) : new RowRead(default, IsLost: true);
        }
        catch (SqliteException error) when (error.SqliteErrorCode == SqliteCorrupt)
        {
            return new RowRead(default, IsLost: true);
        }
    }

    /// <summary>The highest number of any row; 0 if there is none.</summary>
    public long FindHighest() => Run("SELECT max(number) FROM cold_rows") as long? ?? 0;

    /// <summary>Writes records of the kind <see cref="RecordKind.Row"/>. They replace those of a snapshot that a crash has ended.</summary>
    public void Write(ReplicaAddress replica, IReadOnlyList<Record> rows)
    {
        const string Insert = "INSERT OR REPLACE INTO cold_rows VALUES (@number, @replica, @bytes)";
        using var transaction = _connection.BeginTransaction();
        using var insert = new SqliteCommand(Insert, _connection, transaction);
        var number = insert.Parameters.Add("@number", SqliteType.Integer);
        var bytes = insert.Parameters.Add("@bytes", SqliteType.Blob);
        insert.Parameters.AddWithValue("@replica", NumberOf(replica));
        foreach (var row in rows)
        {
            number.Value = BinaryPrimitives.ReadInt64LittleEndian(row.Bytes.Span);
            bytes.Value = row.Bytes[sizeof(long)..].ToArray();
            insert.ExecuteNonQuery();
        }

        transaction.Commit();
    }

    /// <summary>The numbers of a replica's rows below a number, in ascending order.</summary>
    public List<long> NumbersOf(ReplicaAddress replica, long end)
    {
        const string Select = "SELECT number FROM cold_rows INDEXED BY cold_rows_of_replica "
            + "WHERE replica = @replica AND number < @end ORDER BY number";
        using var select = new SqliteCommand(Select, _connection);
        select.Parameters.AddWithValue("@replica", NumberOf(replica));
        select.Parameters.AddWithValue("@end", end);
        using var reader = select.ExecuteReader();
        List<long> numbers = [];
        while (reader.Read()) numbers.Add(reader.GetInt64(0));
        return numbers;
    }

    public void Delete(IEnumerable<long> numbers)
    {
        var list = string.Join(',', numbers.Select(number => number.ToString(CultureInfo.InvariantCulture)));
        Run($"DELETE FROM cold_rows WHERE number IN ({list})");
    }

    public void Dispose()
    {
        _select?.Dispose();
        _connection.Dispose();
    }

    private static long NumberOf(ReplicaAddress replica) => ((long)replica.Partition * (ReplicaAddress.NMax + 1)) + replica.N;

    private object? Run(string sql) => SqliteDatabase.Run(_connection, sql);
}
