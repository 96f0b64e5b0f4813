using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using GossipCluster.Actors.Links;
using GossipCluster.Actors.Shards;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.AntiEntropy;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Wire;

namespace GossipCluster.Actors.AntiEntropy;

/// <summary>
/// <c>/user/gossip/pairwise-sync</c>: runs the node's <see cref="SyncSchedule"/>, which decides with whom to sync and when, and owns the
/// repair budget.
/// </summary>
/// <remarks>The next survey brings all its state again, so it can restart alone. Running syncs go on in the shards.</remarks>
internal sealed class PairwiseSyncActor : ReceiveActor, IWithTimers, ISyncEffects
{
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly RepairOptions _options;
    private readonly ImmutableArray<IActorRef> _shards;
    private readonly IActorRef _links;
    private readonly SyncSchedule _schedule;

    public PairwiseSyncActor(RepairOptions options, ImmutableArray<IActorRef> shards, IActorRef links, TimeProvider clock)
    {
        _options = options;
        _shards = shards;
        _links = links;
        _schedule = new SyncSchedule(options, shards.Length, ShardRules.Default, this, clock.GetUtcNow, (ulong)Random.Shared.NextInt64());

        Receive<Period>(_ => _schedule.StartPeriod(NodeClock.Now));
        Receive<ShardProtocol.Reported>(reported => _schedule.Receive(reported.Report, NodeClock.Now));
        Receive<LinkProtocol.Delivered>(ReceiveSummary);

        // The surveys say which nodes are reachable.
        Receive<LinkProtocol.ReachabilityChanged>(_ => { });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props CreateProps(RepairOptions options, ImmutableArray<IActorRef> shards, IActorRef links, TimeProvider clock) =>
        Props.Create(() => new PairwiseSyncActor(options, shards, links, clock));

    void ISyncEffects.Order(int shard, RepairOrder order) => _shards[shard].Tell(new ShardProtocol.Ordered(order));

    void ISyncEffects.Send(NodeName to, SummaryMessage message)
    {
        var writer = new WireWriter(64);
        SummaryMessage.Form.Write(writer, message);
        _links.Tell(new LinkProtocol.Send(to, MessageKind.Summary, Lane.Foreground, writer.ToArray()));
    }

    protected override void PreStart()
    {
        _links.Tell(new LinkProtocol.Subscribe(MessageKind.Summary, Self));
        Self.Tell(Period.Instance);

        // Nodes that start together must not keep the same rhythm.
        var first = _options.SyncInterval * (0.5 + Random.Shared.NextDouble());
        Timers.StartPeriodicTimer(Period.Instance, Period.Instance, first, _options.SyncInterval);
    }

    private void ReceiveSummary(LinkProtocol.Delivered delivered)
    {
        if (SummaryMessage.Form.TryRead(delivered.Body.Span, out var message, out var error))
            _schedule.Receive(delivered.From, message, NodeClock.Now);
        else _log.Debug("A summary from {Node} cannot be read: {Error}", delivered.From, error);
    }

    private sealed record Period : INoSerializationVerificationNeeded, IDeadLetterSuppression
    {
        public static readonly Period Instance = new();
    }
}
