using System.Data.Common;

namespace GossipCluster.Actors.Storage.AkkaPersistence;

/// <summary>The one connection that writes a node's log, with one prepared statement. Used by one thread at a time.</summary>
/// <remarks>It writes the row that Akka.Persistence.Sql would write (<c>CommitLogJournalSpec</c> compares them).</remarks>
internal abstract class LogConnection(DbConnection connection) : IDisposable
{
    /// <summary>Its parameters are the time in ticks, the id of the log, the position and the row.</summary>
    protected static readonly string InsertSql =
        "INSERT INTO commit_log (created, deleted, persistence_id, sequence_number, message, tags, manifest, identifier) "
        + $"VALUES ($1, false, $2, $3, $4, '', '{StoredRow.Event}', {StorageSerializer.Id})";

    /// <summary>Writes a row in its own transaction. The row is durable when the method returns.</summary>
    public abstract void Insert(long position, ReadOnlyMemory<byte> row);

    /// <summary>True if the database will never take such a row. After any other error the row may be on disk.</summary>
    public abstract bool IsRefusal(Exception exception);

    /// <summary>Throws if the connection is lost or the server does not answer.</summary>
    public void Check()
    {
        using var command = connection.CreateCommand();
        command.CommandText = "SELECT 1";
        command.ExecuteScalar();
    }

    /// <summary>The position of the last row of <see cref="ICommitLog.Read"/>; null if there is none. Reads only the sizes.</summary>
    public long? EndOfWindow(string id, long from, long to, int countMax, long bytesMax)
    {
        using var command = connection.CreateCommand();
        command.CommandText = "SELECT sequence_number, length(message) FROM commit_log "
            + "WHERE persistence_id = @id AND sequence_number BETWEEN @first AND @last AND NOT deleted "
            + "ORDER BY sequence_number LIMIT @count";
        AddParameter(command, "id", id);
        AddParameter(command, "first", from);
        AddParameter(command, "last", to);
        AddParameter(command, "count", countMax);

        using var sizes = command.ExecuteReader();
        long? end = null;
        var bytes = 0L;
        while (sizes.Read())
        {
            bytes += sizes.GetInt32(1);
            if (end is not null && bytes > bytesMax) break;

            end = sizes.GetInt64(0);
        }

        return end;
    }

    /// <inheritdoc/>
    public virtual void Dispose() => connection.Dispose();

    private static void AddParameter(DbCommand command, string name, object value)
    {
        var parameter = command.CreateParameter();
        parameter.ParameterName = name;
        parameter.Value = value;
        command.Parameters.Add(parameter);
    }
}

/// <summary>For tests: receives each connection that writes the log before it is used.</summary>
internal sealed class LogConnectionSetup(Action<DbConnection> opened) : Akka.Actor.Setup.Setup
{
    public Action<DbConnection> Opened { get; } = opened;
}
