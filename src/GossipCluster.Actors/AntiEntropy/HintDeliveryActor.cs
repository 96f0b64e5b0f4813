using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using GossipCluster.Actors.Links;
using GossipCluster.Actors.Shards;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.AntiEntropy;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Actors.AntiEntropy;

/// <summary>Runs the <see cref="HintDelivery"/> to one node, logs its progress, and stops when no hint is left for that node.</summary>
internal sealed class HintDeliveryActor : ReceiveActor, IWithTimers
{
    private static readonly TimeSpan LogInterval = TimeSpan.FromSeconds(10);

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly NodeName _target;
    private readonly ImmutableArray<IActorRef> _shards;
    private readonly HintDelivery _delivery;

    // Only a delivery that had to wait is logged. The other primaries of a partition usually have the hints already.
    private bool _hasWaited;
    private TimeSpan? _begunAt;
    private TimeSpan _logAt;

    public HintDeliveryActor(NodeName target, RepairOptions options, ImmutableArray<IActorRef> shards)
    {
        _target = target;
        _shards = shards;
        _delivery = new HintDelivery(options.SyncInterval, ShardRules.Default);

        Receive<Update>(update =>
        {
            LogProgress(update.Waiting);
            if (update.Waiting.Hints.IsEmpty) Context.Stop(Self);
            else Offer(_delivery.Update(update.Waiting, NodeClock.Now));
        });
        Receive<Repeat>(_ => Offer(_delivery.Repeat(NodeClock.Now)));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props CreateProps(NodeName target, RepairOptions options, ImmutableArray<IActorRef> shards) =>
        Props.Create(() => new HintDeliveryActor(target, options, shards));

    private void Offer(List<RepairOrder.OfferHints> offers)
    {
        foreach (var offer in offers) _shards[offer.Replica.Partition % _shards.Length].Tell(new ShardProtocol.Ordered(offer));
        if (_delivery.RepeatAt is not { } repeatAt) return;

        var wait = TimeSpan.FromTicks(Math.Max(TimeSpan.TicksPerMillisecond, (repeatAt - NodeClock.Now).Ticks));
        Timers.StartSingleTimer(Repeat.Instance, Repeat.Instance, wait);
    }

    private void LogProgress(WaitingHints waiting)
    {
        var now = NodeClock.Now;
        if (waiting.Hints.IsEmpty)
        {
            if (_begunAt is { } begunAt) _log.Info("No hints are left for {Node} after {Took}", _target, now - begunAt);
        }
        else if (waiting.IsPaused || !waiting.IsReachable)
        {
            _hasWaited = true;
            _begunAt = null;
        }
        else if (_hasWaited && (_begunAt is null || now >= _logAt))
        {
            _begunAt ??= now;
            _logAt = now + LogInterval;
            _log.Info(
                "Delivering hints to {Node}: {Changes} changes in {Replicas} replicas", _target, waiting.Changes, waiting.Hints.Length);
        }
    }

    /// <summary>From the parent: all hints that wait for the node now.</summary>
    public sealed record Update(WaitingHints Waiting) : INoSerializationVerificationNeeded, IDeadLetterSuppression;

    private sealed record Repeat : INoSerializationVerificationNeeded, IDeadLetterSuppression
    {
        public static readonly Repeat Instance = new();
    }
}
