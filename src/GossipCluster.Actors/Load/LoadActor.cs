using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using GossipCluster.Actors.Dissemination;
using GossipCluster.Actors.Links;
using GossipCluster.Actors.Metadata;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Causality;

namespace GossipCluster.Actors.Load;

/// <summary>Reports this node's load at an interval, and keeps the last report of each node. Nothing of it goes to disk.</summary>
/// <remarks>In a large ring, a report only goes with other frames. Probes bring one to each member in turn.</remarks>
internal sealed class LoadActor : ReceiveActor, IWithTimers
{
    private readonly NodeName _self;
    private readonly LoadParts _parts;
    private readonly TimeProvider _clock;
    private TimeSpan _cpu;
    private long _cpuAt;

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

        var view = _parts.Directory.View;
        if (view.IsLarge) _parts.Links.Tell(new LinkProtocol.Post(MessageKind.Load, load.ToBytes()));
        if (!view.AllProbe) _parts.Disseminator.Tell(new DisseminationProtocol.Publish(UpdateKind.Load, load.ToBytes()));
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
    ConcurrentDictionary<NodeName, ReceivedLoad> Loads, IRepairs Repairs);
