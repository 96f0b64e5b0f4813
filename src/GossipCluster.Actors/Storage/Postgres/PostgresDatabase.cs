using System.Buffers.Binary;
using System.Data.Common;
using System.Globalization;
using System.IO.Hashing;
using System.Text;
using GossipCluster.Actors.Storage.AkkaPersistence;
using Npgsql;

namespace GossipCluster.Actors.Storage.Postgres;

/// <summary>A PostgreSQL server, which several nodes may share. The connection that writes the log holds an advisory lock on the node's rows.</summary>
/// <remarks>
/// When the server ends that connection, it releases the lock and accepts no more writes over it. So the next holder of the lock sees everything that was written
/// before, and there is never a second writer.
/// </remarks>
internal sealed class PostgresDatabase(StorageOptions options) : SqlDatabase
{
    private readonly string _name = string.Create(CultureInfo.InvariantCulture, $"gossip-cluster-{Guid.NewGuid():N}");

    public override string Provider => "PostgreSQL.15";

    public override string LogConnectionString => options.ConnectionString;

    public override string SnapshotConnectionString => options.ConnectionString;

    public override bool LosesClaimWithConnection => true;

    public override DbConnection Connect()
    {
        var connection = new NpgsqlConnection(ConnectionString());
        try
        {
            connection.Open();
            WaitForDiskAtCommit(connection);
            if (TryLock(connection)) return connection;

            // The server may still have a connection of ours that is broken on this side, and with it the lock.
            if (EndEarlierConnection(connection)) throw new IOException($"An earlier connection of this node still holds the rows of '{options.Owner}' and is being ended.");
            throw new IOException($"The rows of '{options.Owner}' are in use by another process: stop it, or give each node its own owner ({nameof(StorageOptions.Owner)}).");
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

    public override bool IsRefusal(Exception exception) => exception is PostgresException { SqlState: PostgresErrorCodes.ProgramLimitExceeded };

    private string ConnectionString()
    {
        // Npgsql takes whole seconds.
        var seconds = Math.Max(1, (int)options.CallTimeout.TotalSeconds);
        var settings = new NpgsqlConnectionStringBuilder(options.ConnectionString) { Pooling = false, ApplicationName = _name, CommandTimeout = seconds };

        // Npgsql cancels a late call over a second connection. If the server does not answer, this limits how long it waits for that one.
        settings.Timeout = settings.Timeout == 0 ? seconds : Math.Min(settings.Timeout, seconds);
        return settings.ToString();
    }

    /// <summary>With <c>synchronous_commit=off</c>, a crash of the server loses acknowledged writes. Other levels are safe.</summary>
    /// <remarks>
    /// The plugin's connections need not wait. The server makes commits durable in order, so the deletion of a part of the log never
    /// survives a crash without the snapshot that replaced it.
    /// </remarks>
    private static void WaitForDiskAtCommit(NpgsqlConnection connection)
    {
        using var command = new NpgsqlCommand(
            "SELECT set_config('synchronous_commit', 'on', false) WHERE current_setting('synchronous_commit') = 'off'", connection);
        command.ExecuteScalar();
    }

    private bool TryLock(NpgsqlConnection connection)
    {
        using var command = new NpgsqlCommand("SELECT pg_try_advisory_lock($1)", connection);
        command.Parameters.Add(new NpgsqlParameter { Value = BinaryPrimitives.ReadInt64LittleEndian(XxHash3.Hash(Encoding.UTF8.GetBytes("gossip-cluster/" + options.Owner))) });
        return command.ExecuteScalar() is true;
    }

    private bool EndEarlierConnection(NpgsqlConnection connection)
    {
        using var command = new NpgsqlCommand("SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE application_name = $1 AND pid <> pg_backend_pid()", connection);
        command.Parameters.Add(new NpgsqlParameter { Value = _name });
        return command.ExecuteScalar() is > 0L;
    }
}
