using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using GossipCluster.Actors.Dissemination;
using GossipCluster.Actors.Metadata;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Causality;

namespace GossipCluster.Actors.Load;

/// <summary>Reports this node's load to all nodes at an interval, and keeps the last report of each. Nothing of it goes to disk.</summary>
internal sealed class LoadActor : ReceiveActor, IWithTimers
{
    private readonly NodeName _self;
    private readonly DisseminationSettings _options;
    private readonly IActorRef _disseminator;
    private readonly ClusterDirectory _directory;
    private readonly ConcurrentDictionary<NodeName, ReceivedLoad> _loads;
    private readonly IRepairs _repairs;
    private readonly TimeProvider _clock;
    private TimeSpan _cpu;
    private long _cpuAt;

    public LoadActor(
        NodeName self, DisseminationSettings options, IActorRef disseminator, ClusterDirectory directory, ConcurrentDictionary<NodeName, ReceivedLoad> loads, IRepairs repairs, TimeProvider clock)
    {
        (_self, _options, _disseminator, _directory, _loads, _repairs, _clock) = (self, options, disseminator, directory, loads, repairs, clock);
        (_cpu, _cpuAt) = (Environment.CpuUsage.TotalTime, clock.GetTimestamp());

        Receive<Measure>(_ => AskShards());
        Receive<NodeEntropy>(Report);
        Receive<Status.Failure>(_ => { });
        Receive<DisseminationProtocol.Received>(Receive);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    /// <param name="self">This node.</param>
    /// <param name="options">The interval.</param>
    /// <param name="disseminator">Carries reports to and from other nodes.</param>
    /// <param name="directory">Only reports of ring members are kept.</param>
    /// <param name="loads">Written by this actor alone.</param>
    /// <param name="repairs">Knows how far the replicas differ from those of other nodes.</param>
    /// <param name="clock">For processor time per second, and the age of reports.</param>
    public static Props CreateProps(
        NodeName self, DisseminationSettings options, IActorRef disseminator, ClusterDirectory directory, ConcurrentDictionary<NodeName, ReceivedLoad> loads, IRepairs repairs, TimeProvider clock) =>
        Props.Create(() => new LoadActor(self, options, disseminator, directory, loads, repairs, clock));

    protected override void PreStart()
    {
        _disseminator.Tell(new DisseminationProtocol.Listen(UpdateKind.Load, Self));
        Timers.StartPeriodicTimer(Measure.Instance, Measure.Instance, _options.LoadInterval);
    }

    private void AskShards()
    {
        _ = EntropyAsync().PipeTo(Self);

        // A question that fails or gets no answer is repeated at the next interval.
        async Task<object> EntropyAsync() => await _repairs.EntropyAsync(CancellationToken.None) is { } entropy ? entropy : new Status.Failure(new TimeoutException("The shards did not answer."));
    }

    private void Report(NodeEntropy entropy)
    {
        var (cpu, now) = (Environment.CpuUsage.TotalTime, _clock.GetTimestamp());
        var cores = (cpu - _cpu) / _clock.GetElapsedTime(_cpuAt, now);
        (_cpu, _cpuAt) = (cpu, now);
        var load = new NodeLoad(double.IsFinite(cores) ? cores : 0, entropy.Replicas.Sum(replica => (long)replica.Keys), entropy.Dots, entropy.Replicas.Sum(replica => (long)replica.HintDots));
        _loads[_self] = new ReceivedLoad(load, now);
        _disseminator.Tell(new DisseminationProtocol.Publish(UpdateKind.Load, load.ToBytes()));
    }

    private void Receive(DisseminationProtocol.Received report)
    {
        if (NodeLoad.Read(report.Body.Span) is { } load && _directory.View.Ring.Contains(report.Origin)) _loads[report.Origin] = new ReceivedLoad(load, _clock.GetTimestamp());
    }

    private sealed record Measure : INotInfluenceReceiveTimeout, IDeadLetterSuppression, INoSerializationVerificationNeeded
    {
        public static readonly Measure Instance = new();
    }
}
