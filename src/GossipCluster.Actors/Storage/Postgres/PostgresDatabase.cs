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
/// <para>
/// The lock protects only the log. Snapshots and deletions use connections without the lock, so such a statement from an old process can
/// still reach the server after a new process has taken the lock.
/// </para>
/// </remarks>
internal sealed class PostgresDatabase(StorageOptions options) : SqlDatabase
{
    // The server ends the session, and frees its lock, 20 s after the last packet of this machine. Linux would wait for two hours.
    // Keepalives cover an idle connection, tcp_user_timeout an answer that is never acknowledged.
    private const string DropSilentClientSql = "SET tcp_keepalives_idle = '10s'; SET tcp_keepalives_interval = '5s'; "
        + "SET tcp_keepalives_count = 2; SET tcp_user_timeout = '20s'";

    private const string SharedSessionSentence = "The connection passes a pooler in transaction or statement mode, such as PgBouncer. "
        + "That defeats the lock that keeps a second process out. Connect to PostgreSQL directly, or set pool_mode to session.";

    // More than the 20 sessions of PgBouncer's default pool, which it may use in turn.
    private const int PoolerProbeCount = 32;

    private readonly string _name = string.Create(CultureInfo.InvariantCulture, $"gossip-cluster-{Guid.NewGuid():N}");

    public override string Provider => "PostgreSQL.15";

    public override string LogConnectionString => options.ConnectionString;

    public override string SnapshotConnectionString => options.ConnectionString;

    /// <summary>With <c>synchronous_commit=off</c>, a crash of the server loses acknowledged writes. Other levels are safe.</summary>
    public override string WaitForDiskSql =>
        "SELECT set_config('synchronous_commit', 'on', false) WHERE current_setting('synchronous_commit') = 'off'";

    public override bool LosesClaimWithConnection => true;

    public override DbConnection Connect()
    {
        var connection = new NpgsqlConnection(ConnectionString());
        try
        {
            connection.Open();
            if (SharesSession(connection)) throw new IOException(SharedSessionSentence);
            Run(connection, $"{WaitForDiskSql}; {DropSilentClientSql}");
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

    public override LogConnection LogOn(DbConnection connection, string id) => new PostgresLogConnection((NpgsqlConnection)connection, id);

    private string ConnectionString()
    {
        // Npgsql takes whole seconds.
        var seconds = Math.Max(1, (int)options.CallTimeout.TotalSeconds);
        var settings = new NpgsqlConnectionStringBuilder(options.ConnectionString) { Pooling = false, ApplicationName = _name, CommandTimeout = seconds };

        // Npgsql cancels a late call over a second connection. If the server does not answer, this limits how long it waits for that one.
        settings.Timeout = settings.Timeout == 0 ? seconds : Math.Min(settings.Timeout, seconds);
        return settings.ToString();
    }

    /// <summary>True if a pooler passes the server's session from client to client. Each of them would then hold the lock.</summary>
    /// <remarks>True is certain. A busy pooler may go unnoticed, because other clients take the session first.</remarks>
    private bool SharesSession(NpgsqlConnection connection)
    {
        // A pooler makes up the process id that it reports at the start.
        var session = SessionOf(connection);
        if (session == connection.ProcessID) return false;
        using var other = new NpgsqlConnection(ConnectionString());
        other.Open();
        return Enumerable.Range(0, PoolerProbeCount).Any(_ => SessionOf(other) == session) || SessionOf(connection) != session;
    }

    private static int SessionOf(NpgsqlConnection connection) => (int)Run(connection, "SELECT pg_backend_pid()")!;

    private bool TryLock(NpgsqlConnection connection)
    {
        var key = BinaryPrimitives.ReadInt64LittleEndian(XxHash3.Hash(Encoding.UTF8.GetBytes("gossip-cluster/" + options.Owner)));
        return Run(connection, "SELECT pg_try_advisory_lock($1)", key) is true;
    }

    private bool EndEarlierConnection(NpgsqlConnection connection) => Run(
        connection, "SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE application_name = $1 AND pid <> pg_backend_pid()",
        _name) is > 0L;

    private static object? Run(NpgsqlConnection connection, string sql, object? parameter = null)
    {
        using var command = new NpgsqlCommand(sql, connection);
        if (parameter is not null) command.Parameters.Add(new NpgsqlParameter { Value = parameter });
        return command.ExecuteScalar();
    }
}
