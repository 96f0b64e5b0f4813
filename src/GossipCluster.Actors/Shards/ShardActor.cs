using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Event;
using GossipCluster.Actors.Feeds;
using GossipCluster.Actors.Links;
using GossipCluster.Actors.Loop;
using GossipCluster.Actors.Membership;
using GossipCluster.Actors.Memory;
using GossipCluster.Actors.Profiling;
using GossipCluster.Actors.Storage;
using GossipCluster.Actors.Storage.Sqlite;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Shards;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Upkeep;

namespace GossipCluster.Actors.Shards;

/// <summary>Runs a <see cref="Shard"/>. A turn ends when the messages that were in the mailbox are done. Makes no decisions.</summary>
/// <remarks>
/// After a restart, the shard reads its replicas back from disk. Running requests get a reply that says so. Batches that were not durable
/// are lost, but nothing had acknowledged them.
/// </remarks>
[SuppressMessage("Design", "CA1001", Justification = "An actor ends in PostStop, which disposes of what it holds.")]
internal sealed class ShardActor : ReceiveActor, IWithTimers, IWithStash, IOutboxSink
{
    // While a shard reads its replicas, it keeps only so much from its peers, because it may need all other memory. Sync brings the rest.
    private const int StashedBytesMax = 1 << 20;

    // The delay of a hedged request is accurate to this interval. A shorter one would cause more wake-ups than the requests do.
    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(20);

    // For leases and heartbeats of feeds. Runs only while there are feeds.
    private static readonly TimeSpan FeedInterval = TimeSpan.FromMilliseconds(500);

    // How often a busy shard tells the links that it waits for answers.
    private static readonly TimeSpan RequestsInterval = TimeSpan.FromMilliseconds(200);

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly NodeName _self;
    private readonly int _index;
    private readonly int _count;
    private readonly ShardOptions _options;
    private readonly IActorRef _storage;
    private readonly IActorRef _links;
    private readonly ShardInbox _inbox;
    private readonly Outbox _outbox = new();
    private readonly ShardMetrics _metrics;
    private readonly Shard _shard;
    private readonly ShardMemory _memory;
    private readonly HashSet<Due> _scheduled = [];
    private readonly Queue<RepairReport> _unsent = new();

    // When to tell the links again that requests are open. Permanent links need not know.
    private TimeSpan _requestsDueAt = TimeSpan.MaxValue;
    private int _notDurableSeen;
    private long _stashedBytes;
    private ShardProtocol.ReportTo? _reportTo;
    private IActorRef? _drainer;
    private ReplicaId? _ownIdentity;

    public ShardActor(
        NodeName self, int index, int count, ShardOptions options, IActorRef storage, IActorRef links, TimeProvider clock,
        RequestProfile profile)
    {
        (_self, _index, _count, _options, _storage, _links) = (self, index, count, options, storage, links);
        _metrics = new ShardMetrics(index);
        _shard = CreateShard(self, index, count, options, _outbox, clock, _log);
        _outbox.Recorder = new RequestRecorder(profile, _shard.Clock);
        _outbox.BeginLoad = Load;
        _inbox = new ShardInbox(_shard, _outbox, HeapUse.OfProcess);
        _memory = new ShardMemory(_shard, HeapUse.OfProcess, _log);
        Become(Recovering);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public IStash Stash { get; set; } = null!;

    public static Props CreateProps(
        NodeName self, int index, int count, ShardOptions options, IActorRef storage, IActorRef links, TimeProvider? clock = null,
        RequestProfile? profile = null)
    {
        var timeOfDay = clock ?? TimeProvider.System;
        profile ??= new RequestProfile(timeOfDay);
        return Props.Create(() => new ShardActor(self, index, count, options, storage, links, timeOfDay, profile));
    }

    public static Shard CreateShard(
        NodeName self, int index, int count, ShardOptions options, Outbox outbox, TimeProvider clock, ILoggingAdapter log) =>
        new(new ShardContext(self, index, count, options, outbox, clock.GetUtcNow, NextRandom), new AuditJournal(log, self));

    private static ulong NextRandom() => (ulong)Random.Shared.NextInt64(1, long.MaxValue);

    protected override void PreStart() => Context.System.EventStream.Subscribe(Self, typeof(StorageProtocol.DiskState));

    protected override void PreRestart(Exception reason, object message)
    {
        _metrics.Dispose();
        (message as IPendingRequest)?.Abandon();
        Abandon();
        base.PreRestart(reason, message);
    }

    protected override void PostRestart(Exception reason)
    {
        base.PostRestart(reason);

        // Peers may have dots that the disk lacks: rule 6 (replica ids).
        if (_options.SendEarly) _ownIdentity = new ReplicaId(_self, NextRandom());
        _storage.Tell(new StorageProtocol.RecoverShard(_index, _count));
    }

    protected override void PostStop()
    {
        _metrics.Dispose();
        Abandon();
    }

    private void Abandon()
    {
        _memory.Release();
        _outbox.AbandonRequests();
        foreach (var reader in _shard.Parts.Subscriptions.Readers) ((IFeedInbox)reader).End("A part of the node is restarting.");
    }

    private void Recovering()
    {
        Receive<ShardProtocol.Adopt>(adopt =>
        {
            _shard.Adopt(adopt.Replicas, adopt.Position, adopt.Facts);
            _storage.Tell(new StorageProtocol.ShardStarted(_index, _count));
            Serve();
        });
        Receive<StorageProtocol.Recovered>(recovered =>
        {
            _shard.Adopt(recovered.Replicas, recovered.Position, recovered.Facts);
            Context.Parent.Tell(new ShardProtocol.Restarted(_index));
            Serve();
        });

        // These are about batches from before the restart, which are read back from disk.
        Receive<StorageProtocol.Durable>(_ => { });
        Receive<StorageProtocol.NotDurable>(_ => { });
        Receive<StorageProtocol.Progress>(_ => { });
        Receive<LinkProtocol.Arrived>(StashOrDrop);
        ReceiveAny(_ => Stash.Stash());
    }

    private void StashOrDrop(LinkProtocol.Arrived arrived)
    {
        var bytes = arrived.MessageRun.Sum(envelope => (long)envelope.Body.Length);
        if (_stashedBytes + bytes <= StashedBytesMax)
        {
            _stashedBytes += bytes;
            Stash.Stash();
            return;
        }

        LinkMemory.CountWaiting(arrived, sign: -1);
        arrived.Frame.Release();
    }

    private void Serve()
    {
        Become(Serving);
        Stash.UnstashAll();
        Timers.StartPeriodicTimer(
            Due.Check, Due.Check, _options.Repair.SyncInterval * (0.5 + Random.Shared.NextDouble()), _options.Repair.SyncInterval);
    }

    private void Serving()
    {
        On<LinkProtocol.Arrived>(arrived =>
        {
            LinkMemory.CountWaiting(arrived, sign: -1);
            _memory.NoteArrived(_inbox.Receive(arrived));
        });
        On<IPendingRequest>(request =>
        {
            _outbox.Expect(request);
            request.Start(_shard, _outbox);
            EndTurnSoon();
        });
        On<StorageProtocol.Durable>(Durable);
        On<Due>(Run);
        On<ShardProtocol.Ordered>(ordered => _shard.Follow(ordered.Order));
        On<ShardCommand>(command => command.Run(_shard));
        On<FeedCommand>(command => command.Run(_shard.Parts.Subscriptions));
        On<StorageProtocol.NotDurable>(NotDurable);
        On<StorageProtocol.DiskState>(disk =>
        {
            _shard.SeeDisk(disk.TakesWrites, disk.Sentence);
            _memory.IsDiskFull = disk.Room == DiskRoom.Full;
        });
        On<ViewChanged>(changed => See(changed.View));
        On<LinkProtocol.ReachabilityChanged>(changed => _shard.SeeReachability(changed.Node, changed.IsReachable));
        On<ShardProtocol.Assume>(assume => _shard.Parts.Replicas.Assume(_ownIdentity ?? assume.Identity));
        On<ShardProtocol.Drain>(drain =>
        {
            _drainer = Sender;
            _shard.Parts.Draining.Begin(drain.Handoff);
        });
        Receive<ShardProtocol.ReportTo>(actors =>
        {
            _reportTo = actors;
            SendReports();
        });
        Receive<ShardProtocol.Probe>(probe => Sender.Tell(probe));

        var snapshots = _shard.Parts.Snapshots;
        Receive<StorageProtocol.SnapshotWanted>(m => Save(m.Replica, m.Set, snapshots.Begin(m.Replica, m.Set, m.ChunkBytesMax)));
        On<StorageProtocol.SnapshotChunkSaved>(m => Save(m.Replica, m.Set, snapshots.Continue(m.Replica, m.Set, m.Index)));
        Receive<StorageProtocol.SnapshotDropped>(m => snapshots.Drop(m.Replica, m.Set));
        On<RowsLoaded>(loaded => _shard.Parts.Rows.End(loaded.Load, loaded.Reads));
        Receive<StorageProtocol.FactPut>(_ => { });
        Receive<StorageProtocol.FactNotPut>(not => _log.Warning(
            "The fact {Name} was not written: {Reason}. Some replicas will be compared again after the next restart. "
            + "If this happens again, check the disk", not.Name, not.Reason));
    }

    private void On<T>(Action<T> input) => Receive<T>(message =>
    {
        _shard.Now = NodeClock.Now;
        input(message);
        _shard.RunEffects();
        Schedule();
    });

    private void Run(Due due)
    {
        _scheduled.Remove(due);
        if (due == Due.EndOfTurn) EndTurn();
        else if (due == Due.Tick) _shard.Tick();
        else if (due == Due.Slice) _shard.Parts.Work.Step();
        else if (due == Due.Feeds) _shard.TickFeeds();
        else Check();
    }

    private void EndTurn()
    {
        _shard.EndTurn();
        _outbox.Flush(this);
    }

    private void Check()
    {
        _shard.Check();
        _memory.Report();
        var counts = _shard.Count();
        _metrics.Publish(counts);
        _memory.Check(counts.Evicted);
        _storage.Tell(new StorageProtocol.ShardMeasured(_index, _count, _shard.Parts.Replicas.UnpackedBytes));

        // The outbox releases answered requests at the end of a turn.
        EndTurnSoon();
    }

    private void Durable(StorageProtocol.Durable durable)
    {
        _outbox.Joins.Durable = new LogWrite(durable.Position, durable.WriteTime);
        foreach (var staged in durable.Batches)
        {
            _shard.Durable(staged.Replica, staged.Batch, durable.Position);
            _shard.RunEffects();
        }

        _outbox.Joins.Durable = default;
        _memory.NoteDurable();
    }

    private void NotDurable(StorageProtocol.NotDurable lost)
    {
        _notDurableSeen++;
        foreach (var replica in lost.Batches.Select(staged => staged.Replica).Distinct())
        {
            _shard.Lost(replica);
            _shard.RunEffects();
        }

        // The storage reports one failure for all batches in flight, and the shard cannot tell which of them are on disk.
        if (_shard.HasPending) throw new StateIsUnknownException("Batches were not written while others were in flight. The shard reads its replicas back from disk.");
    }

    private void EndTurnSoon()
    {
        if (_scheduled.Add(Due.EndOfTurn)) Self.Tell(Due.EndOfTurn);
    }

    private void Schedule()
    {
        if (_shard.HasOpenTurn || !_outbox.IsEmpty) EndTurnSoon();
        if (_shard.HasSlices && _scheduled.Add(Due.Slice)) Self.Tell(Due.Slice);
        if (_shard.IsBusy && _scheduled.Add(Due.Tick)) TickSoon();
        if (_shard.HasFeeds && _scheduled.Add(Due.Feeds)) TickFeedsSoon();
        if (_drainer is null || _shard.Parts.Draining.IsBusy || _shard.HasRequests || _shard.HasPending) return;
        if (_scheduled.Contains(Due.EndOfTurn)) return;
        var (lacking, kept) = _shard.Parts.Draining.CountLacking();
        _drainer.Tell(new ShardProtocol.Drained(_index, lacking, kept));
        _drainer = null;
    }

    private void TickSoon()
    {
        EventLoop.Remind(Context, Due.Tick, TickInterval);
        if (_shard.Now < _requestsDueAt) return;
        _requestsDueAt = _shard.Now + RequestsInterval;
        _links.Tell(new LinkProtocol.RequestsAreOpen(2 * RequestsInterval));
    }

    /// <summary>A watcher waits for its sources all the time.</summary>
    private void TickFeedsSoon()
    {
        Timers.StartSingleTimer(Due.Feeds, Due.Feeds, FeedInterval);
        if (_requestsDueAt != TimeSpan.MaxValue) _links.Tell(new LinkProtocol.RequestsAreOpen(2 * FeedInterval));
    }

    private void See(ClusterView view)
    {
        _requestsDueAt = view.IsLarge ? TimeSpan.Zero : TimeSpan.MaxValue;
        _shard.See(view);
    }

    private void Load(RowLoad load)
    {
        var self = Self;
        ((SqliteRowFile)_options.Replica.RowFile!).Read(load.Numbers, reads => self.Tell(new RowsLoaded(load, reads), ActorRefs.NoSender));
    }

    private void Save(ReplicaAddress replica, long set, SnapshotPart? part)
    {
        // An unfinished part is requested again in the same way as the storage requested it.
        if (part is { IsUnfinished: true }) Self.Tell(new StorageProtocol.SnapshotChunkSaved(replica, set, part.Index - 1));
        else if (part is not null) _storage.Tell(new StorageProtocol.SnapshotChunk(replica, set, part.Index, part.Records, part.Position, part.IsLast));
    }

    /// <summary>After a start, an order can arrive before the node has said where the answer goes.</summary>
    private void SendReports()
    {
        while (_reportTo is { } actors && _unsent.TryDequeue(out var report))
        {
            var actor = report is HintReport ? actors.HintedHandoff : actors.PairwiseSync;
            actor.Tell(new ShardProtocol.Reported(report));
        }
    }

    void IOutboxSink.Append(ImmutableArray<StagedBatch> batches) => _storage.Tell(new StorageProtocol.Append(batches, _notDurableSeen));

    void IOutboxSink.TellStorage(object message) => _storage.Tell(message);

    void IOutboxSink.Send(NodeName to, Lane lane, PooledBytes run) => _links.Tell(new LinkProtocol.SendRun(to, lane, run));

    void IOutboxSink.Report(RepairReport report)
    {
        _unsent.Enqueue(report);
        SendReports();
    }

    /// <summary>From a reader of rows. After a restart, the shard does not know the load, and ignores it.</summary>
    private sealed record RowsLoaded(RowLoad Load, RowRead[] Reads) : INoSerializationVerificationNeeded, IDeadLetterSuppression;

    /// <summary>A message of the actor to itself.</summary>
    private sealed class Due : INoSerializationVerificationNeeded, IDeadLetterSuppression
    {
        public static readonly Due EndOfTurn = new(), Tick = new(), Slice = new(), Feeds = new(), Check = new();
    }
}

/// <summary>The shard does not know which of its batches are on disk, and has to read its replicas back.</summary>
internal sealed class StateIsUnknownException(string message) : Exception(message);
