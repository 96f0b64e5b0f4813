using System.Diagnostics;
using Akka.Actor;
using Akka.Event;
using GossipCluster.Actors.Links;
using GossipCluster.Actors.Load;
using GossipCluster.Actors.Metadata;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Membership;
using GossipCluster.Core.Cluster.Metadata;

namespace GossipCluster.Actors.Removal;

/// <summary><c>/user/gossip/dead-nodes</c>: carries out what <see cref="DeadNodeRemoval"/> decides.</summary>
/// <remarks>A restart loses how long members have been away, which delays their removal.</remarks>
internal sealed class DeadNodesActor : ReceiveActor, IWithTimers
{
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly HashSet<NodeName> _reachable = [];
    private readonly DeadNodesParts _parts;
    private readonly DeadNodeRemoval _removal;
    private HandoffState? _handoff;
    private bool _isAskingShards;

    public DeadNodesActor(DeadNodesParts parts)
    {
        _parts = parts;
        _removal = new DeadNodeRemoval(parts.Directory.View.Self, parts.RemoveAfter);

        Receive<Tick>(_ => Check());
        Receive<HandoffMeasured>(SetHandoff);
        Receive<LinkProtocol.Delivered>(ReceiveReport);
        Receive<LinkProtocol.ReachabilityChanged>(SetReachable);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props CreateProps(DeadNodesParts parts) => Props.Create(() => new DeadNodesActor(parts));

    protected override void PreStart()
    {
        _parts.Links.Tell(new LinkProtocol.Subscribe(MessageKind.Removal, Self));
        Timers.StartPeriodicTimer(Tick.Instance, Tick.Instance, DeadNodeRemoval.CheckInterval);
    }

    protected override void PostStop() => _parts.Plans.Current = [];

    private void SetReachable(LinkProtocol.ReachabilityChanged changed)
    {
        if (changed.IsReachable) _reachable.Add(changed.Node);
        else _reachable.Remove(changed.Node);
    }

    private void ReceiveReport(LinkProtocol.Delivered delivered)
    {
        if (RemovalReport.FromBytes(delivered.Body.Span) is { } report) _removal.Receive(delivered.From, report, NodeClock.Now);
    }

    private void SetHandoff(HandoffMeasured measured)
    {
        _handoff = measured.State;
        _isAskingShards = false;
    }

    private void Check()
    {
        var (table, cluster) = _parts.Directory.TableAndView;
        var memory = _parts.Memory.Current;
        var view = new RemovalView(table, cluster.Ring, cluster.NVals, _reachable)
        {
            IsMoving = _handoff is not { Moving: 0, Unsynced: 0 } || _handoff.RingVersion != cluster.Ring.Version,
            DiskTakesWrites = _parts.Directory.DiskTakesWrites,
            IsLarge = cluster.IsLarge,
            Memory = memory,
            Unmeasured = [.. cluster.Ring.Members.Select(member => member.Name).Where(node => !memory.ContainsKey(node))],
        };
        var effects = _removal.Check(view, NodeClock.Now);
        _parts.Plans.Current = _removal.Plans;
        foreach (var effect in effects) Run(effect, table);

        // The shards are asked only while there is something to report.
        if (effects.Any(effect => effect is RemovalEffect.Send)) AskShards();
        else _handoff = null;
    }

    private void AskShards()
    {
        if (_isAskingShards) return;
        _isAskingShards = true;
        _ = _parts.MeasureHandoff().PipeTo(Self, success: state => new HandoffMeasured(state), failure: _ => new HandoffMeasured(null));
    }

    private void Run(RemovalEffect effect, MetadataTable table)
    {
        switch (effect)
        {
            case RemovalEffect.Send send:
                var bytes = send.Report.ToBytes();
                foreach (var peer in send.To) _parts.Links.Tell(new LinkProtocol.Send(peer, MessageKind.Removal, Lane.Foreground, bytes));
                break;
            case RemovalEffect.Write write:
                _parts.Metadata.Tell(new MetadataProtocol.PutIfUnchanged(write.Entry, table.Digest));
                break;
            case RemovalEffect.Announce { IsWarning: true } line:
                _log.Warning("{Sentence}", line.Sentence);
                break;
            case RemovalEffect.Announce line:
                _log.Info("{Sentence}", line.Sentence);
                break;
            default:
                throw new UnreachableException($"No code for effect {effect.GetType().Name}.");
        }
    }

    /// <param name="State">Null if the shards did not answer.</param>
    private sealed record HandoffMeasured(HandoffState? State) : IDeadLetterSuppression, INoSerializationVerificationNeeded;

    private sealed record Tick : INotInfluenceReceiveTimeout, IDeadLetterSuppression, INoSerializationVerificationNeeded
    {
        public static readonly Tick Instance = new();
    }
}

/// <summary>What <see cref="DeadNodesActor"/> needs.</summary>
/// <param name="RemoveAfter">The setting <c>remove-dead-after</c>; null if it is off.</param>
/// <param name="Directory">The metadata and the ring.</param>
/// <param name="Links">Carries reports, and says which nodes are reachable.</param>
/// <param name="Metadata">Receives <see cref="MetadataProtocol.PutIfUnchanged"/>.</param>
/// <param name="MeasureHandoff">Asks the shards for their progress.</param>
/// <param name="Plans">Written by this actor alone.</param>
internal sealed record DeadNodesParts(
    TimeSpan? RemoveAfter, ClusterDirectory Directory, IActorRef Links, IActorRef Metadata, Func<Task<HandoffState?>> MeasureHandoff,
    RemovalPlans Plans)
{
    /// <summary>The last report of each node about its memory.</summary>
    public MemoryReports Memory { get; init; } = new();
}
