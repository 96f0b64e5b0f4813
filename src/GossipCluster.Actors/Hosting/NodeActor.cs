using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Event;
using GossipCluster.Actors.AntiEntropy;
using GossipCluster.Actors.Dissemination;
using GossipCluster.Actors.Links;
using GossipCluster.Actors.Load;
using GossipCluster.Actors.Loop;
using GossipCluster.Actors.Membership;
using GossipCluster.Actors.Metadata;
using GossipCluster.Actors.Removal;
using GossipCluster.Actors.Shards;
using GossipCluster.Actors.Storage;
using GossipCluster.Actors.Storage.Service;
using GossipCluster.Actors.Storage.Sqlite;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Actors.Hosting;

/// <summary>The root of a node's actors, <c>/user/gossip</c>. It starts the parts of the node in order, supervises them, and stops them in order.</summary>
/// <remarks>
/// <code>
///   start: storage recovers --> links, metadata, membership, shards, anti-entropy --> ring known --> shards prompt --> ready
///   stop:  no more requests --> shards drained, their data handed off --> storage closed
/// </code>
/// A part that fails restarts alone: links lose the messages on the way, shards recover from disk, metadata continues from the directory. Where a part stops, by itself or
/// after too many restarts, all parts start again from the disk. Only the disk shows which of the writes that storage had not confirmed were done, and other parts hold references to
/// the stopped actor. Where that does not help either, this actor stops, and with it the process.
/// </remarks>
[SuppressMessage("Design", "CA1001", Justification = "PostStop disposes of the metrics.")]
public sealed class NodeActor : ReceiveActor, IWithTimers
{
    private static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan HandoffTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan StorageBackoff = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ProgressLogInterval = TimeSpan.FromSeconds(2);

    // How often one part, and all parts together, may restart within a minute.
    private const int PartRestartsMax = 20;
    private const int FullRestartsMax = 5;
    private static readonly TimeSpan RestartWindow = TimeSpan.FromMinutes(1);

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly NodeParts _parts;
    private readonly NodeName _self;
    private readonly NodeMetrics _metrics;
    private readonly Queue<long> _fullRestarts = new();
    private ShardOptions? _shardOptions;
    private IActorRef _storage = ActorRefs.Nobody;
    private IActorRef _links = ActorRefs.Nobody;
    private IActorRef _metadata = ActorRefs.Nobody;
    private ImmutableArray<IActorRef> _shards = [];
    private ShardProtocol.ReportTo _antiEntropy = new(ActorRefs.Nobody, ActorRefs.Nobody);
    private NodeReadiness _readiness;
    private ReplicaId? _identity;
    private IActorRef? _stopper;
    private int _unprobed;
    private long _probedAt;
    private int _undrained;
    private int _lacking;
    private int _kept;
    private long _stopSince;
    private long _progressLoggedAt = TimeProvider.System.GetTimestamp();
    private bool _isRestartingAll;

    /// <summary>See <see cref="CreateProps"/>.</summary>
    public NodeActor(NodeParts parts)
    {
        _parts = parts;
        _self = parts.Node.Name;
        _readiness = new NodeReadiness(parts.Node) { Progress = "Recovering data from disk." };
        _metrics = new NodeMetrics(() => parts.Store.Status, parts.Directory, parts.Clock);

        Receive<StorageProtocol.Progress>(ShowRecovery);
        Receive<StorageProtocol.Damaged>(damaged => ReportDamage(damaged.Sentence));
        Receive<StorageProtocol.Recovered>(Begin);
        Receive<StorageProtocol.DiskState>(SetDiskState);
        Receive<ViewChanged>(changed => SetView(changed.View));
        Receive<MetadataProtocol.WaitChanged>(_ => ShowWait());
        Receive<LinkProtocol.ReachabilityChanged>(SetReachability);
        Receive<ShardProtocol.Restarted>(restarted => Inform(_shards[restarted.Shard]));
        Receive<ShardProtocol.Probe>(_ => Probed());
        Receive<Terminated>(ended => PartStopped(ended.ActorRef));
        Receive<StartStorage>(_ => Start());
        Receive<MembersWaitOver>(_ => EndMembersWait());
        Receive<Stop>(BeginStop);
        Receive<ShardProtocol.Drained>(Drained);
        Receive<DrainOver>(_ => CloseStorage());
        Receive<StorageProtocol.Closed>(_ => EndStop());
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>Creates the root of a node's actors.</summary>
    public static Props CreateProps(NodeParts parts) => Props.Create(() => new NodeActor(parts));

    /// <inheritdoc/>
    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(StorageProtocol.DiskState));
        Context.System.EventStream.Subscribe(Self, typeof(MetadataProtocol.WaitChanged));
        Start();
    }

    /// <inheritdoc/>
    protected override void PostStop()
    {
        _metrics.Dispose();
        _shards = [];
        ShowProgress("The node's actors have stopped.");
    }

    /// <inheritdoc/>
    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(
        PartRestartsMax,
        RestartWindow,
        error =>
        {
            NodeMetrics.PartRestarts.Add(1);
            _log.Error(error, "A part of the node failed and restarts. Clients get an answer for their open requests, and data is repaired. Please report this error with its stack trace");
            return Directive.Restart;
        });

    private void Start()
    {
        _isRestartingAll = false;
        if (_stopper is not null)
        {
            EndStop();
            return;
        }

        var rowFile = _parts.Storage.Provider == StorageProvider.Sqlite ? new SqliteRowFile(_parts.Storage) : null;
        _shardOptions = _parts.Shards with { Replica = _parts.Shards.Replica with { RowFile = rowFile } };
        _storage = StartPart(StorageActor.CreateProps(_parts.Storage, _shardOptions.Replica), "storage", loop: 0);
        _storage.Tell(StorageProtocol.Recover.Instance);
        _parts.Store.UseStorage(_storage);
        Publish();
    }

    private static IActorRef StartPart(Props props, string name) => Context.Watch(Context.ActorOf(props, name));

    private static IActorRef StartPart(Props props, string name, int loop) => StartPart(props.WithDispatcher(EventLoop.IdOf(Context.System, loop)), name);

    private void Begin(StorageProtocol.Recovered recovered)
    {
        if (!_shards.IsEmpty) return;
        if (MetadataActor.RefusalOf(recovered.Facts, _parts.Node) is { } refusal)
        {
            Context.System.EventStream.Publish(new MetadataProtocol.ClusterMismatch(refusal));
            ShowProgress(refusal);
            return;
        }

        _log.Info("Recovered {Replicas} replicas and {Facts} facts from disk", recovered.Replicas.Count, recovered.Facts.Count);
        _readiness.Progress = string.Empty;
        var incarnation = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();
        _parts.Clock.NotePassed(ConfirmedTimeActor.TimeIn(recovered.Facts));
        StartPart(ConfirmedTimeActor.CreateProps(_parts.Clock, _storage), "confirmed-time");
        var lineage = MetadataActor.LineageOf(recovered.Facts);
        var links = LinksActor.CreateProps(_self, incarnation, _parts.Links, _parts.Frames, _parts.Store.Traffic, lineage, _parts.Clock);
        _links = StartPart(links, "links", loop: 0);
        _links.Tell(new LinkProtocol.Subscribe(MessageKind.None, Self));
        _parts.Directory.MeshMembersMax = _parts.Links.MeshMembersMax;
        StartPart(BroadcastActor.CreateProps(_links, _parts.Broadcasts), "broadcasts");
        BeginMetadata(recovered, incarnation);
        BeginShards(recovered);
    }

    private void BeginMetadata(StorageProtocol.Recovered recovered, long incarnation)
    {
        var system = Context.System;
        var mediator = () => DistributedPubSub.Get(system).Mediator;
        var akka = Akka.Cluster.Cluster.Get(Context.System);
        var disseminator = StartPart(
            DisseminationActor.CreateProps(_self, incarnation, _parts.Dissemination, _links, mediator, () => MemberRoles.NodesUpIn(akka)),
            "dissemination");
        _metadata = StartPart(
            MetadataActor.CreateProps(
                _parts.Node with { Start = incarnation }, _parts.Metadata, _storage, _links, recovered.Facts, _parts.Directory,
                _parts.Replicator, _parts.Clock, disseminator),
            "metadata");
        _metadata.Tell(new StorageProtocol.DiskState(_readiness.DiskTrouble.Length == 0, _readiness.DiskTrouble));
        _metadata.Tell(new MembershipProtocol.Subscribe(Self));
        _metadata.Tell(new MembershipProtocol.Subscribe(_links));
        _metadata.Tell(new MembershipProtocol.Subscribe(disseminator));
        var load = new LoadParts(_parts.Dissemination, disseminator, _links, _parts.Directory, _parts.Loads, _parts.Store.Repairs)
        {
            Memory = _parts.MemoryReports,
            RowFile = _shardOptions?.Replica.RowFile as SqliteRowFile,
        };
        StartPart(LoadActor.CreateProps(_self, load, TimeProvider.System), "load");
        StartPart(
            MembershipActor.CreateProps(_parts.Node, _parts.Membership, _metadata, _links, _parts.History, TimeProvider.System),
            "membership");
        BeginRemovals();
    }

    private void BeginRemovals()
    {
        var store = _parts.Store;
        var parts = new DeadNodesParts(_parts.RemoveDeadAfter, _parts.Directory, _links, _metadata, MeasureHandoff, _parts.Removals)
        {
            Memory = _parts.MemoryReports,
        };
        StartPart(DeadNodesActor.CreateProps(parts), "dead-nodes");

        Task<HandoffState?> MeasureHandoff() => store.HandoffAsync(HandoffTimeout, CancellationToken.None).AsTask();
    }

    private void BeginShards(StorageProtocol.Recovered recovered)
    {
        _identity = new ReplicaId(_self, (ulong)Random.Shared.NextInt64(2, long.MaxValue));
        _log.Info("The replica id of this start is {ReplicaId}", _identity);
        var adopt = new ShardProtocol.Adopt(recovered.Replicas, recovered.Facts, recovered.Position);
        var count = _parts.ShardCount;
        _shards =
        [
            .. Enumerable.Range(0, count).Select(index =>
            {
                var props = ShardActor.CreateProps(
                    _self, index, count, _shardOptions!, _storage, _links, _parts.Clock, _parts.Store.Profile);
                var shard = StartPart(props, $"shard-{index}", loop: index);
                shard.Tell(adopt);
                return shard;
            }),
        ];
        BeginAntiEntropy();
        _links.Tell(new LinkProtocol.RouteToShards(_shards));
        foreach (var shard in _shards) Inform(shard);
        _parts.Health.Watch([Self, .. Context.GetChildren().Except(_shards)], _shards);
        Publish();
    }

    private void BeginAntiEntropy()
    {
        var options = _parts.Shards.Repair;
        var pairwiseSync = StartPart(PairwiseSyncActor.CreateProps(options, _shards, _links, _parts.Clock), "pairwise-sync");
        var hintedHandoff = StartPart(HintedHandoffActor.CreateProps(options, _shards), "hinted-handoff");
        _antiEntropy = new ShardProtocol.ReportTo(pairwiseSync, hintedHandoff);
    }

    /// <summary>Sends a new or restarted shard the present state of the node.</summary>
    private void Inform(IActorRef shard)
    {
        shard.Tell(_antiEntropy);
        if (_readiness.View is { } view) shard.Tell(new ViewChanged(view));
        foreach (var node in _readiness.Reachable) shard.Tell(new LinkProtocol.ReachabilityChanged(node, true));
        if (_identity is { } identity) shard.Tell(new ShardProtocol.Assume(identity));
    }

    private void SetView(ClusterView view)
    {
        _readiness.SetView(view);
        foreach (var shard in _shards) shard.Tell(new ViewChanged(view));
        if (view.Serves && !_readiness.IsReady) Timers.StartSingleTimer(MembersWaitOver.Instance, MembersWaitOver.Instance, _parts.Links.SilenceMax);
        ProbeShards();
        Publish();
    }

    private void EndMembersWait()
    {
        _readiness.EndWait();
        ProbeShards();
        Publish();
    }

    private void SetReachability(LinkProtocol.ReachabilityChanged changed)
    {
        _readiness.SetReachable(changed.Node, changed.IsReachable);
        ProbeShards();
        Publish();
    }

    /// <summary>A probe waits in a shard's mailbox like a request, so its time is what a client would wait.</summary>
    private void ProbeShards()
    {
        if (!_readiness.AwaitsShards || _unprobed > 0) return;
        _unprobed = _shards.Length;
        _probedAt = TimeProvider.System.GetTimestamp();
        foreach (var shard in _shards) shard.Tell(ShardProtocol.Probe.Instance);
    }

    private void Probed()
    {
        // The sender may be a shard from before a restart of all parts.
        if (!_shards.Contains(Sender)) return;
        _unprobed--;
        if (_unprobed > 0) return;

        _readiness.NoteProbe(TimeProvider.System.GetElapsedTime(_probedAt));
        ProbeShards();
        Publish();
    }

    private void SetDiskState(StorageProtocol.DiskState disk)
    {
        _readiness.DiskTrouble = disk.Sentence;
        _readiness.IsDiskShort = disk.Room != DiskRoom.Enough;
        if (!_shards.IsEmpty) _metadata.Tell(disk);
        Publish();
    }

    private void ShowRecovery(StorageProtocol.Progress progress)
    {
        ShowProgress(progress.Sentence);
        if (progress.Done <= 0 || TimeProvider.System.GetElapsedTime(_progressLoggedAt) < ProgressLogInterval) return;

        _progressLoggedAt = TimeProvider.System.GetTimestamp();
        _log.Info("{Sentence}", progress.Sentence);
    }

    private void ShowProgress(string progress)
    {
        _readiness.Progress = progress;
        Publish();
    }

    private void ReportDamage(string sentence)
    {
        _log.Error("The data on this disk cannot be recovered, and the node serves no requests. {Sentence}", sentence);
        ShowProgress(sentence);
    }

    private void PartStopped(IActorRef part)
    {
        if (_isRestartingAll)
        {
            StartWhenAllHaveStopped();
            return;
        }

        if (_stopper is not null)
        {
            if (part.Equals(_storage)) EndStop();
            return;
        }

        NodeMetrics.PartRestarts.Add(1);
        while (_fullRestarts.TryPeek(out var first) && TimeProvider.System.GetElapsedTime(first) > RestartWindow) _fullRestarts.Dequeue();
        _fullRestarts.Enqueue(TimeProvider.System.GetTimestamp());
        if (_fullRestarts.Count <= FullRestartsMax)
        {
            RestartAll(part.Path.Name);
            return;
        }

        _log.Error("The part {Part} stopped again. Restarting all parts did not help {Times} times in {Window}, so the node stops", part.Path.Name, FullRestartsMax, RestartWindow);
        Context.Stop(Self);
    }

    private void RestartAll(string part)
    {
        _log.Error("The part {Part} stopped. All parts of the node restart in {Backoff}", part, StorageBackoff);
        (_shards, _identity, _isRestartingAll, _readiness) = ([], null, true, new NodeReadiness(_parts.Node));
        _unprobed = 0;

        // First refuse new requests. Those in mailboxes become dead letters, and UndeliveredActor answers them.
        ShowProgress("The node is restarting its actors.");
        foreach (var child in Context.GetChildren().ToArray()) Context.Stop(child);
        StartWhenAllHaveStopped();
    }

    /// <summary>An actor that is still stopping keeps its name, and the storage its lock on the disk.</summary>
    private void StartWhenAllHaveStopped()
    {
        if (!Context.GetChildren().Any()) Timers.StartSingleTimer(StartStorage.Instance, StartStorage.Instance, StorageBackoff);
    }

    private void BeginStop(Stop stop)
    {
        _stopper = Sender;
        _parts.Store.Publish([], null, Status() with { Recovered = false, RecoveryProgress = stop.Sentence });
        _undrained = _shards.Length;
        _stopSince = TimeProvider.System.GetTimestamp();
        Timers.StartSingleTimer(DrainOver.Instance, DrainOver.Instance, DrainTimeout + stop.Handoff);
        foreach (var shard in _shards) shard.Tell(new ShardProtocol.Drain(stop.Handoff));
        if (_undrained == 0) CloseStorage();
    }

    private void Drained(ShardProtocol.Drained drained)
    {
        (_lacking, _kept) = (_lacking + drained.Lacking, _kept + drained.Kept);
        if (--_undrained > 0) return;
        LogHandoff();
        CloseStorage();
    }

    private void LogHandoff()
    {
        var took = TimeProvider.System.GetElapsedTime(_stopSince);
        if (_lacking > 0) _log.Warning("Stopping after {Took} although reachable nodes still lack data of {Lacking} replicas. The data is on this disk, and goes to them after the next start", took, _lacking);
        else _log.Info("Handed off in {Took}: all reachable nodes have the data of this node", took);
        if (_kept > 0) _log.Info("Unreachable nodes lack data of {Kept} replicas. They get it when both nodes run again", _kept);
    }

    private void CloseStorage()
    {
        Timers.Cancel(DrainOver.Instance);
        foreach (var shard in _shards) Context.Stop(shard);
        _storage.Tell(StorageProtocol.Close.Instance);
    }

    private void EndStop()
    {
        _stopper?.Tell(Stopped.Instance);
        Context.Stop(Self);
    }

    private void ShowWait()
    {
        if (_readiness.View is { Serves: false }) Publish();
    }

    private void Publish()
    {
        if (_stopper is not null) return;
        _parts.Store.Publish(_readiness.IsReady ? _shards : [], _readiness.View, Status());
    }

    private NodeStatus Status() => _readiness.Status(!_shards.IsEmpty, _parts.Directory.WaitingFor);

    /// <summary>From the host: stop in order. Answered by <see cref="Stopped"/>.</summary>
    /// <param name="Sentence">The answer to requests that still arrive.</param>
    /// <param name="Handoff">How long to wait until reachable nodes have the data of this node.</param>
    public sealed record Stop(string Sentence, TimeSpan Handoff) : INoSerializationVerificationNeeded;

    /// <summary>The storage is closed, and everything that was acknowledged is on disk.</summary>
    public sealed record Stopped : INoSerializationVerificationNeeded
    {
        /// <summary>The one instance.</summary>
        public static readonly Stopped Instance = new();
    }

    private sealed record StartStorage : INoSerializationVerificationNeeded
    {
        public static readonly StartStorage Instance = new();
    }

    private sealed record MembersWaitOver : INoSerializationVerificationNeeded
    {
        public static readonly MembersWaitOver Instance = new();
    }

    private sealed record DrainOver : INoSerializationVerificationNeeded
    {
        public static readonly DrainOver Instance = new();
    }
}
