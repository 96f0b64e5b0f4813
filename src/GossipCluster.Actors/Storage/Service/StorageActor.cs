using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using Akka.Actor;
using Akka.Event;
using GossipCluster.Actors.Loop;
using GossipCluster.Actors.Storage.Sqlite;
using GossipCluster.Core.Data.Replicas;

namespace GossipCluster.Actors.Storage.Service;

/// <summary>The node's storage, see <see cref="StorageProtocol"/>. It passes messages to its parts, and decides nothing that one of them can decide.</summary>
/// <remarks>
/// <code>
///   StorageSession    the connection to the database: opening, ready, lost, closing
///   LogWriter         the queue, group commit, the one event under way         Facts
///   SnapshotWriter    snapshots, one replica at a time                         LogCutter       cuts the log behind them
///   RecoveryQueue     reads everything back, or one shard's replicas           DiskHealth      whether the node takes writes
///   FileRewrite       new files without deleted data                  RowSweeps       deletes old rows of cold keys
/// </code>
/// If this actor fails it stops, because a restart would lose accepted requests without a reply. The node then starts its storage and shards again.
/// </remarks>
[SuppressMessage("Design", "CA1001", Justification = "PostStop disposes of what the actor holds.")]
internal sealed class StorageActor : ReceiveActor, IWithTimers
{
    private static readonly TimeSpan TickMax = TimeSpan.FromSeconds(1);

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly long _started = Stopwatch.GetTimestamp();
    private readonly StorageOptions _options;
    private readonly ICommitLog _commitLog;
    private readonly StorageSession _session;
    private readonly LogWriter _writer;
    private readonly Facts _facts;
    private readonly SnapshotWriter _snapshots;
    private readonly SqliteRowFile? _rowFile;
    private readonly RowSweeps _sweeps;
    private readonly LogCutter _cutter;
    private readonly FileRewrite _rewrite;
    private readonly RecoveryQueue _recovery;
    private readonly DiskHealth _health;
    private readonly StorageMetrics _metrics;
    private TimeSpan _connectionSeenAt;
    private bool _isGathering;
    private bool _isMeasuring;
    private IActorRef? _closer;

    /// <summary>Use <see cref="CreateProps"/>.</summary>
    public StorageActor(StorageOptions options, ReplicaOptions replicaOptions, Func<StorageEngine, StorageEngine> wrap)
    {
        var engine = wrap(StorageEngine.Create(Context.System, options));
        (_options, _commitLog) = (options, engine.Log);
        _writer = new LogWriter(options, BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong))), needsFence: _commitLog.LosesClaimWithConnection);
        _session = new StorageSession(_commitLog, _writer, options, Self);
        _facts = new Facts(options.FactsBytesMax);
        var rowFile = _rowFile = replicaOptions.RowFile as SqliteRowFile;
        _sweeps = new RowSweeps(rowFile, Self, _log);
        _snapshots = new SnapshotWriter(engine.Snapshots, rowFile, _sweeps, options, Self, _log);
        _cutter = new LogCutter(_commitLog, _snapshots, options, Self, _log);
        _rewrite = new FileRewrite(engine, rowFile, _snapshots, Self);
        _recovery = new RecoveryQueue(engine, options, replicaOptions, Self, _log);
        _health = new DiskHealth(options);
        _metrics = new StorageMetrics(new(options.DataDirectory, () => _health.State.TakesWrites, () => _writer.Bytes, () => _snapshots.Tail.Bytes, () => _snapshots.Tail.Events));

        Receive<StorageProtocol.Append>(Accept);
        Receive<ICommitLog.Appended>(Complete);
        Receive<ICommitLog.Refused>(GiveUp);
        Receive<ICommitLog.Failed>(Reconnect);
        Receive<StorageProtocol.PutFact>(Accept);
        Receive<GatherTimeOver>(_ =>
        {
            _isGathering = false;
            WriteNext();
        });
        Receive<StorageSession.StepEnded>(EndStep);
        Receive<StorageProtocol.Close>(_ => Close());
        Receive<StorageProtocol.Recover>(_ => RecoverAll());
        Receive<StorageProtocol.RecoverShard>(RecoverShard);
        Receive<StorageProtocol.ShardStarted>(started => Register(started.Shard, started.ShardCount));
        Receive<StorageProtocol.ShardMeasured>(measured =>
        {
            _snapshots.Measure(measured);
            Proceed();
        });
        Receive<RecoveryQueue.Ended>(EndRecovery);
        Receive<StorageProtocol.SnapshotChunk>(chunk => _snapshots.Take(chunk, Sender));
        Receive<SnapshotWriter.RowSaved>(ContinueSnapshot);
        Receive<SnapshotWriter.CleanedUp>(ended =>
        {
            _snapshots.EndCleanUp(ended);
            _rewrite.NoteDeletion(ended.Cause);
            Proceed();
        });
        Receive<StorageProtocol.AskForSnapshot>(ask =>
        {
            _snapshots.Ask(ask.Replica);
            Proceed();
        });
        Receive<StorageProtocol.SweepRows>(sweep =>
        {
            _sweeps.Add(sweep);
            Proceed();
        });
        Receive<RowSweeps.Ended>(ended =>
        {
            _sweeps.End(ended);
            _rewrite.NoteDeletion(ended.Cause);
            Proceed();
        });
        Receive<LogCutter.StepEnded>(EndCut);
        Receive<StorageProtocol.RewriteFiles>(_ =>
        {
            _rewrite.Add(Sender);
            Proceed();
        });
        Receive<FileRewrite.Scrubbed>(EndScrub);
        Receive<RoomMeasured>(measured =>
        {
            _isMeasuring = false;
            _health.Room = measured.Room;
            PublishHealth();
        });
        Receive<Tick>(_ => Check());
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    private TimeSpan Now => Stopwatch.GetElapsedTime(_started);

    /// <summary>True while the log is cut or scrubbed. Events wait.</summary>
    private bool IsLogBusy => _cutter.IsBusy || _rewrite.HoldsLog;

    /// <summary>Without a claim to the rows another process may use them: then nothing may be deleted or saved.</summary>
    private bool MayChangeRows => _writer.IsReadBack && _closer is null && (_session.IsReady || !_commitLog.LosesClaimWithConnection);

    /// <summary>The node's storage. The configuration must contain <see cref="StorageConfig.Hocon"/> of the same options.</summary>
    /// <param name="options">Settings.</param>
    /// <param name="replicaOptions">Settings of the replicas that are read back. The storage closes their file of rows.</param>
    /// <param name="wrap">For tests: changes the engine.</param>
    /// <exception cref="InvalidOperationException">The options are wrong; the message lists every problem.</exception>
    public static Props CreateProps(StorageOptions options, ReplicaOptions replicaOptions, Func<StorageEngine, StorageEngine>? wrap = null)
    {
        options.Validated();
        var wrapper = wrap ?? (engine => engine);
        return Props.Create(() => new StorageActor(options, replicaOptions, wrapper)).WithDeploy(Deploy.Local);
    }

    /// <inheritdoc/>
    protected override void PreStart()
    {
        var tick = new[] { _options.WriteOverdueAfter / 2, _options.LockCheckInterval / 2, _options.SnapshotTimeout / 2, TickMax }.Min();
        Timers.StartPeriodicTimer(Tick.Instance, Tick.Instance, tick);
        _session.Open();
    }

    /// <inheritdoc/>
    protected override void PostStop()
    {
        _recovery.Dispose();
        _rowFile?.Dispose();
        _commitLog.Dispose();
        _metrics.Dispose();
    }

    /// <inheritdoc/>
    protected override void PreRestart(Exception reason, object message)
    {
        base.PreRestart(reason, message);
        Context.Stop(Self);
    }

    /// <inheritdoc/>
    protected override void PostRestart(Exception reason)
    {
        // The actor is about to stop.
    }

    /// <summary>Begins whatever is possible now.</summary>
    private void Proceed()
    {
        if (MayChangeRows) _rewrite.Proceed();
        if (!CutLog()) WriteNext();
        if (_session.IsReady && _writer.IsFenced) _recovery.Start(_writer.LastPosition, Now);
        if (MayChangeRows && !_rewrite.HoldsSnapshots) _snapshots.Proceed(isIdle: _writer.IsEmpty, Now);
        if (MayChangeRows && _recovery.IsEmpty) _snapshots.CleanUp();
        if (MayChangeRows && _recovery.IsEmpty) _sweeps.Proceed();
        if (_closer is not null && _writer.IsEmpty && !IsLogBusy) _session.Close();
    }

    private void Check()
    {
        PublishHealth();
        MeasureRoom();

        // Each event proves that the connection is alive. Without events, ask.
        if (_commitLog.LosesClaimWithConnection && _session.IsReady && _writer.Event is null && Now - _connectionSeenAt >= _options.LockCheckInterval)
        {
            _connectionSeenAt = Now;
            _commitLog.Check(Self);
        }

        Proceed();
    }

    /// <summary>A disk that hangs blocks one thread, and not the storage.</summary>
    private void MeasureRoom()
    {
        if (_isMeasuring || _rowFile is not { } file) return;

        _isMeasuring = true;
        _ = Task.Run(file.MeasureRoom)
            .PipeTo(Self, success: room => new RoomMeasured(room), failure: _ => new RoomMeasured(DiskRoom.Enough));
    }

    private void PublishHealth()
    {
        var before = _health.State;
        if (!_health.Update(_session.Problem, _writer.BacklogBytes, Now)) return;
        if (before.Room == DiskRoom.Enough && _health.Room != DiskRoom.Enough)
            _log.Warning("The disk is almost full, so the node refuses writes that add data. Delete keys, or give it a larger disk");
        if (_health.State.TakesWrites && !before.TakesWrites) _log.Info("The disk takes writes again.");
        else if (!_health.State.TakesWrites && before.TakesWrites)
        {
            _log.Warning(
                "Writes are refused. {Sentence} Other nodes take them meanwhile. "
                    + "Check the disk: free space, other programs that use it, and the kernel log",
                _health.State.Sentence);
        }

        Context.System.EventStream.Publish(_health.State);
    }

    private void Accept(StorageProtocol.Append append)
    {
        if (_closer is not null)
        {
            Refuse(append, Sender, "The node is stopping.");
            return;
        }

        _writer.Add(append, Sender);
        if (_writer.BacklogBytes > _options.AppendBytesMax) PublishHealth();
        WriteNext();
    }

    private void Accept(StorageProtocol.PutFact fact)
    {
        if ((_closer is null ? _facts.ProblemWith(fact) : "The node is stopping.") is { } problem)
        {
            StorageMetrics.FactsRefused.Add(1);
            Sender.Tell(new StorageProtocol.FactNotPut(fact.Name, problem));
            return;
        }

        _writer.Add(fact, Sender);
        WriteNext();
    }

    private void Refuse(StorageProtocol.Append append, IActorRef shard, string reason)
    {
        if (_writer.Refuse(append, shard, reason) is { } refused) shard.Tell(refused);
    }

    private void WriteNext()
    {
        if (!_session.IsReady || IsLogBusy) return;
        if (_writer.TryStart(Now, out var gatherFor)) Write();
        if (gatherFor <= TimeSpan.Zero || _isGathering) return;
        _isGathering = true;
        EventLoop.Remind(Context, GatherTimeOver.Instance, gatherFor);
    }

    private void Write()
    {
        _health.BusySince = Now;
        _commitLog.Append(_writer.NextAttempt(), _writer.Event!.Value, Self);
    }

    private void Complete(ICommitLog.Appended appended)
    {
        if (_writer.Event is not { } written) return;
        var writeTime = Now - _health.BusySince.GetValueOrDefault();
        StorageMetrics.WriteTime.Record(writeTime.TotalSeconds);
        StorageMetrics.WriteBatches.Record(_writer.BatchCount);
        StorageMetrics.WriteBytes.Record(written.Length);
        if (_writer.IsReadBack) _snapshots.Tail.Add(appended.Position, written.Length);
        var durable = _writer.Complete(appended.Position, Now);
        (_health.BusySince, _connectionSeenAt) = (null, Now);

        // If the connection failed meanwhile, the next one has to prove that it works.
        if (_session.IsReady) _session.Succeed();

        // Shards first learn that the disk works again. Otherwise they would refuse the next step of a decision after each slow write.
        if (!_health.State.TakesWrites) PublishHealth();
        foreach (var request in durable) Confirm(request, appended.Position, writeTime);
        Proceed();
    }

    private void Confirm(in PendingRequest request, long position, TimeSpan writeTime)
    {
        switch (request.Message)
        {
            case StorageProtocol.Append append:
                foreach (ref readonly var staged in append.Batches.AsSpan()) _snapshots.NoteLogged(staged, position, request.Sender);
                request.Sender.Tell(new StorageProtocol.Durable(append.Batches, position) { WriteTime = writeTime });
                break;
            case StorageProtocol.PutFact fact:
                _facts.Put(fact);
                request.Sender.Tell(new StorageProtocol.FactPut(fact.Name));
                break;
            case StorageProtocol.RecoverShard shard:
                _recovery.Add(shard, request.Sender);
                break;
            default:
                throw new UnreachableException($"No answer for {request.Message.GetType().Name}.");
        }
    }

    private void GiveUp(ICommitLog.Refused refused)
    {
        if (_writer.Event is null) return;
        _log.Warning("The database refused an event of the log ({Reason}). The writes in it are tried again or go to other nodes. Make space on the disk or repair the database if the reason says so", refused.Reason);
        _health.BusySince = null;
        foreach (var request in _writer.GiveUp())
        {
            if (request.Message is StorageProtocol.Append append) Refuse(append, request.Sender, refused.Reason);
            else if (request.Message is StorageProtocol.PutFact fact) request.Sender.Tell(new StorageProtocol.FactNotPut(fact.Name, refused.Reason));
            else if (request.Message is StorageProtocol.RecoverShard shard) _recovery.Add(shard, request.Sender);
        }

        Proceed();
    }

    private void Reconnect(ICommitLog.Failed failed)
    {
        if (!_session.IsReady) return;
        _log.Warning("The commit log lost its connection to the database ({Reason}). It connects again until the database takes writes, and other nodes take this node's writes meanwhile. Check the disk or the database server", failed.Reason);
        if (_writer.Event is not null) StorageMetrics.Unknown.Add(1);
        if (_commitLog.LosesClaimWithConnection) _snapshots.Drop(Now);
        _session.Lose(failed.Reason);
        PublishHealth();
    }

    private void EndStep(StorageSession.StepEnded ended)
    {
        if (!_session.End(ended)) return;
        if (ended.Cause is not null)
        {
            _log.Debug("{Cause}", ended.Cause);
            if (_session.Problem is { } problem) _recovery.Report(problem);
        }

        if (_session.State == SessionState.Closed) _closer.Tell(StorageProtocol.Closed.Instance);
        else if (_session.State == SessionState.Outdated) StopAsOutdated(ended.End.Position);
        else if (_session.IsReady && _writer.Event is not null) Write();
        else if (_session.IsReady) _session.Succeed();
        PublishHealth();
        Proceed();
    }

    // The node starts the storage again, which reads everything back.
    private void StopAsOutdated(long end)
    {
        if (end < _writer.LastPosition)
        {
            _log.Error(
                "The log became shorter: it ends at position {End}, but the database had confirmed {Known}. The database has lost writes, "
                + "for example in a crash with fsync off or in a failover to a standby that lagged. The storage reads everything back "
                + "from disk, and other nodes send the writes that they have",
                end, _writer.LastPosition);
            DataDirectory.NoteShorterLog(_options.DataDirectory, TimeProvider.System.GetUtcNow());
        }
        else
        {
            _log.Error(
                "Another process has written to the log after position {Known}. The storage reads everything back from disk. "
                + "Stop the other process, or give it its own data directory and name",
                _writer.LastPosition);
        }

        Context.Stop(Self);
    }

    private void Close()
    {
        _closer = Sender;
        _snapshots.Drop(Now);
        if (_session.State == SessionState.Closed) _closer.Tell(StorageProtocol.Closed.Instance);
        Proceed();
    }

    private void RecoverAll()
    {
        // The first time it comes before all requests, later after the requests that were sent before.
        var all = new StorageProtocol.RecoverShard(0, 1);
        if (!_writer.IsReadBack || !_writer.TryAdd(all, Sender)) _recovery.Add(all, Sender);
        Proceed();
    }

    private void RecoverShard(StorageProtocol.RecoverShard shard)
    {
        if (!_writer.TryAdd(shard, Sender)) _recovery.Add(shard, Sender);
        Register(shard.Shard, shard.ShardCount);
    }

    private void Register(int shard, int shardCount)
    {
        _snapshots.Register(shard, shardCount, Sender);

        // The shard assumes a disk that takes writes, and receives only changes from here on.
        if (_health.State is not { TakesWrites: true, Room: DiskRoom.Enough }) Sender.Tell(_health.State);
        Proceed();
    }

    private void EndRecovery(RecoveryQueue.Ended ended)
    {
        _recovery.End(ended, Now);
        if (ended.Content is { } content)
        {
            if (!_writer.IsReadBack)
            {
                _facts.All = content.Facts;
                _snapshots.Start(content);
                _cutter.Start();
                _writer.IsReadBack = true;
            }

            ended.Request.Requester.Tell(new StorageProtocol.Recovered(content.Replicas, _facts.All, ended.Position));
        }

        Proceed();
    }

    private void ContinueSnapshot(SnapshotWriter.RowSaved saved)
    {
        if (_snapshots.Continue(saved, _writer.LastPosition, _facts.All, Now)) _metrics.SnapshotCompleted();
        Proceed();
    }

    /// <summary>Begins a step if there is one to do. True if events have to wait.</summary>
    private bool CutLog()
    {
        if (IsLogBusy) return true;
        if (_writer.Event is not null || !MayChangeRows || !_recovery.IsEmpty) return false;
        if (!_cutter.TryBegin(hasWork: !_writer.IsEmpty && _session.IsReady, Now) && !_rewrite.TryScrubLog()) return false;
        _health.BusySince = Now;
        return true;
    }

    private void EndCut(LogCutter.StepEnded ended)
    {
        _cutter.End(ended, Now);
        _health.BusySince = null;
        if (!_health.State.TakesWrites) PublishHealth();
        Proceed();
    }

    private void EndScrub(FileRewrite.Scrubbed scrubbed)
    {
        if (_rewrite.HoldsLog) _health.BusySince = null;
        _rewrite.End(scrubbed);
        PublishHealth();
        Proceed();
    }

    private sealed record RoomMeasured(DiskRoom Room) : INoSerializationVerificationNeeded, IDeadLetterSuppression;

    private sealed record GatherTimeOver : INoSerializationVerificationNeeded
    {
        public static readonly GatherTimeOver Instance = new();
    }

    private sealed record Tick : INoSerializationVerificationNeeded
    {
        public static readonly Tick Instance = new();
    }
}
