using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using GossipCluster.Actors.Dissemination;
using GossipCluster.Actors.Links;
using GossipCluster.Actors.Memory;
using GossipCluster.Actors.Metadata;
using GossipCluster.Actors.Storage.Sqlite;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Placement;

namespace GossipCluster.Actors.Load;

/// <summary>Reports this node's load and memory at an interval, and keeps the last reports of each node, only in memory.</summary>
/// <remarks>In a large ring, a report only goes with other frames. Probes bring one to each member in turn.</remarks>
internal sealed class LoadActor : ReceiveActor, IWithTimers
{
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly NodeName _self;
    private readonly LoadParts _parts;
    private readonly TimeProvider _clock;
    private TimeSpan _cpu;
    private long _cpuAt;
    private long? _warnedOfRing;

    public LoadActor(NodeName self, LoadParts parts, TimeProvider clock)
    {
        _self = self;
        _parts = parts;
        _clock = clock;
        _cpu = Environment.CpuUsage.TotalTime;
        _cpuAt = clock.GetTimestamp();

        Receive<Measure>(_ => AskShards());
        Receive<NodeEntropy>(Report);
        Receive<Status.Failure>(_ => { });
        Receive<DisseminationProtocol.Received>(sent => sent.Kind == UpdateKind.Memory, sent => KeepMemory(sent.Origin, sent.Body));
        Receive<LinkProtocol.Delivered>(sent => sent.Kind == MessageKind.Memory, sent => KeepMemory(sent.From, sent.Body));
        Receive<DisseminationProtocol.Received>(report => Keep(report.Origin, report.Body));
        Receive<LinkProtocol.Delivered>(report => Keep(report.From, report.Body));
        Receive<LinkProtocol.ReachabilityChanged>(_ => { });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary><paramref name="clock"/> measures processor time per second, and the age of reports.</summary>
    public static Props CreateProps(NodeName self, LoadParts parts, TimeProvider clock) =>
        Props.Create(() => new LoadActor(self, parts, clock));

    protected override void PreStart()
    {
        _parts.Disseminator.Tell(new DisseminationProtocol.Listen(UpdateKind.Load, Self));
        _parts.Links.Tell(new LinkProtocol.Subscribe(MessageKind.Load, Self));
        _parts.Disseminator.Tell(new DisseminationProtocol.Listen(UpdateKind.Memory, Self));
        _parts.Links.Tell(new LinkProtocol.Subscribe(MessageKind.Memory, Self));
        Timers.StartPeriodicTimer(Measure.Instance, Measure.Instance, _parts.Options.LoadInterval);
    }

    private void AskShards()
    {
        _ = EntropyAsync().PipeTo(Self);

        // A question that fails or gets no answer is repeated at the next interval.
        async Task<object> EntropyAsync() => await _parts.Repairs.EntropyAsync(CancellationToken.None) is { } entropy
            ? entropy
            : new Status.Failure(new TimeoutException("The shards did not answer."));
    }

    private void Report(NodeEntropy entropy)
    {
        var (cpu, now) = (Environment.CpuUsage.TotalTime, _clock.GetTimestamp());
        var cores = (cpu - _cpu) / _clock.GetElapsedTime(_cpuAt, now);
        (_cpu, _cpuAt) = (cpu, now);
        var load = new NodeLoad(double.IsFinite(cores) ? cores : 0, entropy.Replicas.Sum(replica => (long)replica.Keys), entropy.Dots, entropy.Replicas.Sum(replica => (long)replica.HintDots));
        _parts.Loads[_self] = new ReceivedLoad(load, now);

        Send(MessageKind.Load, UpdateKind.Load, load.ToBytes());
        ReportMemory(_parts.Memory, entropy);
    }

    private void ReportMemory(MemoryReports reports, NodeEntropy entropy)
    {
        // The runtime knows the limit only after its first collection.
        var heap = HeapUse.OfProcess.Use;
        if (heap.LimitBytes <= 0) heap = heap with { LimitBytes = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes };
        var usesDisk = !_parts.Directory.View.DiskTypes.IsEmpty || entropy.Replicas.Any(replica => replica.ColdBytes > 0);
        var report = MemoryReports.Of(heap, entropy, usesDisk ? _parts.RowFile?.RoomBytes : null);
        reports.Keep(_self, report);
        Send(MessageKind.Memory, UpdateKind.Memory, report.ToBytes());
        if (entropy.Replicas.Any(replica => replica is { IsPrimary: true, HasSynced: false })) WarnIfFilled(reports);
    }

    /// <summary>A node that joins by starting has had no plan. Only the node itself knows its memory.</summary>
    private void WarnIfFilled(MemoryReports reports)
    {
        var ring = _parts.Directory.View.Ring;
        if (ring.Version == _warnedOfRing) return;
        var estimate = new MemoryEstimator(ring, reports.Current, isReachable: _ => true).After(ring);
        if (estimate.Filled.FirstOrDefault(node => node.Name == _self) is not { } own) return;

        _warnedOfRing = ring.Version;
        _log.Warning(
            "The data that this node is receiving will take about {Percent} % of its memory, and it refuses writes from 75 % on. "
                + "Give it more memory, add a node, or give it less data: gossip ring weight {Node} WEIGHT",
            own.PercentAfter, _self);
    }

    private void Send(MessageKind overLinks, UpdateKind toAll, byte[] report)
    {
        if (_parts.Directory.View.IsLarge) _parts.Links.Tell(new LinkProtocol.Post(overLinks, report));
        else _parts.Disseminator.Tell(new DisseminationProtocol.Publish(toAll, report));
    }

    private void KeepMemory(NodeName origin, ReadOnlyMemory<byte> bytes)
    {
        if (!_parts.Directory.View.Ring.Contains(origin)) return;
        if (MemoryReport.FromBytes(bytes.Span) is { } report) _parts.Memory.Keep(origin, report);
    }

    private void Keep(NodeName origin, ReadOnlyMemory<byte> report)
    {
        if (NodeLoad.Read(report.Span) is not { } load || !_parts.Directory.View.Ring.Contains(origin)) return;
        _parts.Loads[origin] = new ReceivedLoad(load, _clock.GetTimestamp());
    }

    private sealed record Measure : INotInfluenceReceiveTimeout, IDeadLetterSuppression, INoSerializationVerificationNeeded
    {
        public static readonly Measure Instance = new();
    }
}

/// <summary>What <see cref="LoadActor"/> needs.</summary>
/// <param name="Options">The interval.</param>
/// <param name="Disseminator">Carries reports to and from all nodes.</param>
/// <param name="Links">Carries them in a large ring.</param>
/// <param name="Directory">Only reports of ring members are kept.</param>
/// <param name="Loads">Written by this actor alone.</param>
/// <param name="Repairs">Knows how far the replicas differ from those of other nodes.</param>
internal sealed record LoadParts(
    DisseminationSettings Options, IActorRef Disseminator, IActorRef Links, ClusterDirectory Directory,
    ConcurrentDictionary<NodeName, ReceivedLoad> Loads, IRepairs Repairs)
{
    /// <summary>Written by this actor alone.</summary>
    public required MemoryReports Memory { get; init; }

    /// <summary>Knows the free space of the disk. Null if the node keeps all values in memory.</summary>
    public SqliteRowFile? RowFile { get; init; }
}
