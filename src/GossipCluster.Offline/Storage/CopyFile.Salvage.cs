using System.Diagnostics;

namespace GossipCluster.Offline.Storage;

/// <content>Saves an encrypted file in which a page with downloaded documents is damaged.</content>
/// <remarks>One wrong bit makes a whole page fail its authentication. In a plain file, it only changes the checksum of one row.</remarks>
internal sealed partial class CopyFile
{
    // With an upper bound instead of a limit, SQLite would read one more row, which may be on the damaged page.
    private const string CopyDocuments = "INSERT INTO salvaged.documents SELECT * FROM main.documents WHERE rowid >= ?1 LIMIT ?2";

    // The next sync brings the documents, and the next query builds its index.
    private static readonly string[] ReplaceableTables = ["documents", "pending", "members", "entries"];

    private void CheckOrSalvage(string newDevice)
    {
        try
        {
            InTransaction(() => CreateOrCheck(newDevice));
        }
        catch (InvalidDataException) when (_key is not null)
        {
            Disconnect();
            if (NumberOf("PRAGMA user_version") != Format) throw;

            ReplaceBy(WriteReadableRows, _key);
            Execute(PendingTable);
            Trace.TraceWarning($"{_path} was damaged. The next sync downloads the documents that it has lost.");
        }
    }

    /// <exception cref="InvalidDataException">A table that nothing can replace is damaged.</exception>
    private void WriteReadableRows(string path)
    {
        CreateTablesIn(path);
        var tables = Query("SELECT name FROM sqlite_schema WHERE type = 'table'", row => row.GetString(0));
        AttachSalvaged(path);

        // Without a condition, SQLite would copy the indexes too, and these may be damaged.
        foreach (var table in tables.Except(ReplaceableTables, StringComparer.Ordinal))
            Execute($"INSERT INTO salvaged.{table} SELECT * FROM main.{table} WHERE TRUE");
        if (NumberOf("SELECT count(*) FROM salvaged.device") != 1) throw Damaged("the name of the device is missing");

        if (!TryCopyDocuments(path, long.MinValue, long.MaxValue)) CopyReadableDocuments(path, DocumentRows());
        Disconnect();
    }

    private void CreateTablesIn(string path)
    {
        var definitions = Query("SELECT sql FROM sqlite_schema WHERE sql NOT NULL", row => row.GetString(0));
        using var empty = new SqliteDatabase(path, _key);
        empty.Execute(MakeShrinking);
        empty.Execute($"BEGIN; PRAGMA application_id = {ApplicationId}; PRAGMA user_version = {Format}");
        foreach (var definition in definitions) empty.Execute(definition);
        empty.Execute("COMMIT");
    }

    /// <summary>The new file is flushed once, when it is complete.</summary>
    private void AttachSalvaged(string path)
    {
        Database.Attach(path, _key, "salvaged");
        Execute("PRAGMA salvaged.synchronous = OFF");
    }

    private long[] DocumentRows()
    {
        const string Select = "SELECT rowid FROM main.documents INDEXED BY sqlite_autoindex_documents_1";
        try
        {
            return [.. Query(Select, row => row.GetInt64(0)).Order()];
        }
        catch (InvalidDataException)
        {
            return [];
        }
    }

    /// <summary>Halves the rows until the damaged ones are found.</summary>
    private void CopyReadableDocuments(string path, ReadOnlySpan<long> rows)
    {
        if (rows.IsEmpty || TryCopyDocuments(path, rows[0], rows.Length) || rows.Length == 1) return;

        CopyReadableDocuments(path, rows[..(rows.Length / 2)]);
        CopyReadableDocuments(path, rows[(rows.Length / 2)..]);
    }

    private bool TryCopyDocuments(string path, long firstRow, long count)
    {
        try
        {
            Execute(CopyDocuments, firstRow, count);
            return true;
        }
        catch (InvalidDataException)
        {
            // After a page has failed its authentication, the connection reads no other.
            Disconnect();
            AttachSalvaged(path);
            return false;
        }
    }
}
