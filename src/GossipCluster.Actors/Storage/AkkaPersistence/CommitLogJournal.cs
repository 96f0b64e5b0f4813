using Akka;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Sql.Journal;

namespace GossipCluster.Actors.Storage.AkkaPersistence;

/// <summary>Akka.Persistence.Sql's journal with a short path for a node's own events. The plugin makes the tables, reads and deletes.</summary>
/// <remarks>
/// The plugin's own path passes a persistent actor, a circuit breaker, a stream, a resequencer and linq2db. They cost three quarters of the processor time of an event
/// and are of no use to a single writer with one event under way.
/// <para>
/// The actor blocks while the database writes. Its other messages have to wait for that event anyway.
/// </para>
/// </remarks>
public sealed class CommitLogJournal(Config config) : SqlWriteJournal(config)
{
    private LogConnection? _connection;

    /// <inheritdoc/>
    protected override bool ReceivePluginInternal(object message)
    {
        switch (message)
        {
            case Insert insert:
                Write(insert);
                return true;
            case Check check:
                Try(check);
                return true;
            case Disconnect disconnect:
                disconnect.Connection.Dispose();
                if (_connection == disconnect.Connection) _connection = null;
                Sender.Tell(Done.Instance);
                return true;
            case FindEnd find:
                _ = ReadHighestSequenceNrAsync(find.Id, 0, CancellationToken.None).PipeTo(Sender);
                return true;
            case Cut cut:
                _ = DeleteMessagesToAsync(cut.Id, cut.To, CancellationToken.None).PipeTo(Sender, success: () => Done.Instance);
                return true;
            case Read read:
                _ = ReadRows(read).PipeTo(Sender);
                return true;
            default:
                return base.ReceivePluginInternal(message);
        }
    }

    /// <inheritdoc/>
    protected override void PostStop()
    {
        _connection?.Dispose();
        base.PostStop();
    }

    private void Write(Insert insert)
    {
        _connection = insert.Connection;
        try
        {
            _connection.Insert(insert.Position, insert.Bytes);
            insert.Storage.Tell(new ICommitLog.Appended(insert.Position));
        }
        catch (Exception exception)
        {
            if (_connection.IsRefusal(exception)) insert.Storage.Tell(new ICommitLog.Refused(exception.Message));
            else insert.Storage.Tell(new ICommitLog.Failed(exception.GetBaseException().Message));
        }
    }

    private void Try(Check check)
    {
        _connection = check.Connection;
        try
        {
            _connection.Check();
        }
        catch (Exception exception)
        {
            check.Storage.Tell(new ICommitLog.Failed(exception.GetBaseException().Message));
        }
    }

    private async Task<IReadOnlyList<LogRow>> ReadRows(Read read)
    {
        var rows = new List<LogRow>();
        var connection = read.Connection ?? throw new IOException("The connection to the database is closed.");
        if (connection.EndOfWindow(read.Id, read.From, read.To, read.CountMax, read.BytesMax) is not { } to) return rows;

        await ReplayMessagesAsync(Context, read.Id, read.From, to, read.CountMax, row =>
        {
            if (!row.IsDeleted) rows.Add(new LogRow(row.SequenceNr, ((StoredRow)row.Payload).Bytes));
        });
        return rows;
    }

    internal sealed record Insert(LogConnection Connection, long Position, ReadOnlyMemory<byte> Bytes, IActorRef Storage)
        : INoSerializationVerificationNeeded;

    internal sealed record Check(LogConnection Connection, IActorRef Storage) : INoSerializationVerificationNeeded;

    /// <summary>Answered by <see cref="Done"/>.</summary>
    internal sealed record Disconnect(LogConnection Connection) : INoSerializationVerificationNeeded;

    /// <summary>Answered by the last position.</summary>
    internal sealed record FindEnd(string Id) : INoSerializationVerificationNeeded;

    /// <summary>Answered by <see cref="Done"/>.</summary>
    internal sealed record Cut(string Id, long To) : INoSerializationVerificationNeeded;

    /// <summary>Answered by a list of <see cref="LogRow"/>.</summary>
    internal sealed record Read(LogConnection? Connection, string Id, long From, long To, int CountMax, long BytesMax)
        : INoSerializationVerificationNeeded;
}
