using Akka;
using Akka.Actor;
using Akka.Persistence;

namespace GossipCluster.Actors.Storage.AkkaPersistence;

/// <summary>The commit log as a journal of Akka.Persistence.Sql.</summary>
internal sealed class AkkaCommitLog(ActorSystem system, SqlDatabase database, string id) : ICommitLog
{
    // The database blocks one thread for events, and one for cuts and snapshots.
    private const int BlockedThreadCount = 2;

    private readonly Lock _gate = new();
    private IActorRef _journal = ActorRefs.Nobody;
    private LogConnection? _connection;
    private bool _isDisposed;

    public bool LosesClaimWithConnection => database.LosesClaimWithConnection;

    public Task Open() => Task.Run(() =>
    {
        AddThreads();
        Loop.EventLoop.TryRegister(system, PluginConfig.JournalDispatcherId, blocks: true);
        Loop.EventLoop.TryRegister(system, PluginConfig.SnapshotDispatcherId, blocks: true);
        var connection = database.Connect();
        lock (_gate)
        {
            if (!_isDisposed)
            {
                if (system.Settings.Setup.Get<LogConnectionSetup>() is { HasValue: true } setup) setup.Value.Opened(connection);
                _connection = database.LogOn(connection, id);

                // Not before: the plugin must find the files as Connect prepares them.
                _journal = Persistence.Instance.Apply(system).JournalFor(PluginConfig.JournalPluginId);
                return;
            }
        }

        // The storage stopped meanwhile.
        connection.Dispose();
        database.Dispose();
    });

    public void Append(long position, ReadOnlyMemory<byte> row, IActorRef storage) =>
        _journal.Tell(new CommitLogJournal.Insert(_connection!, position, row, storage));

    public void Check(IActorRef storage) => _journal.Tell(new CommitLogJournal.Check(_connection!, storage));

    // The journal closes the connection, because it may be using it.
    public Task Disconnect() => Interlocked.Exchange(ref _connection, null) is { } connection
        ? _journal.Ask<Done>(new CommitLogJournal.Disconnect(connection))
        : Task.CompletedTask;

    public Task<long> FindEnd() => _journal.Ask<long>(new CommitLogJournal.FindEnd(id));

    public Task<IReadOnlyList<LogRow>> Read(long from, long to, int countMax, long bytesMax) =>
        _journal.Ask<IReadOnlyList<LogRow>>(new CommitLogJournal.Read(_connection, id, from, to, countMax, bytesMax));

    public Task Cut(long to) => _journal.Ask<Done>(new CommitLogJournal.Cut(id, to));

    public Task<bool> Tidy(long freeBytesMax) => Task.Run(() => database.TidyLog(freeBytesMax));

    public Task Scrub() => Task.Run(database.ScrubLog);

    public async Task Close()
    {
        await Disconnect();
        try
        {
            await Task.Run(database.Flush);
        }
        finally
        {
            database.Dispose();
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            if (Interlocked.Exchange(ref _connection, null) is { } connection) _journal.Tell(new CommitLogJournal.Disconnect(connection));
            database.Dispose();
        }
    }

    // The pool starts with one thread for each processor and adds more only slowly. Blocked threads would hold up everybody else.
    private static void AddThreads()
    {
        ThreadPool.GetMinThreads(out var workers, out var ports);
        var wanted = Environment.ProcessorCount + BlockedThreadCount;
        if (workers < wanted) ThreadPool.SetMinThreads(wanted, ports);
    }
}
