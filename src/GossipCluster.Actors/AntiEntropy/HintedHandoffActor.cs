using System.Collections.Immutable;
using Akka.Actor;
using GossipCluster.Actors.Shards;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.AntiEntropy;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Actors.AntiEntropy;

/// <summary><c>/user/gossip/hinted-handoff</c>: keeps a <see cref="HintDeliveryActor"/> for each node that hints wait for.</summary>
/// <remarks>The hints stay in the shards, which report them at every check. So this actor and its children can restart alone.</remarks>
internal sealed class HintedHandoffActor : ReceiveActor
{
    private readonly RepairOptions _options;
    private readonly ImmutableArray<IActorRef> _shards;
    private readonly HintTargets _targets;
    private readonly Dictionary<NodeName, IActorRef> _deliveries = [];

    public HintedHandoffActor(RepairOptions options, ImmutableArray<IActorRef> shards)
    {
        _options = options;
        _shards = shards;
        _targets = new HintTargets(shards.Length);

        Receive<ShardProtocol.Reported>(reported => _targets.Receive((HintReport)reported.Report).ForEach(Update));
        Receive<DeliveryEnded>(ended =>
        {
            // New hints may have come while the child was stopping.
            _deliveries.Remove(ended.Target);
            Update(ended.Target);
        });
    }

    public static Props CreateProps(RepairOptions options, ImmutableArray<IActorRef> shards) =>
        Props.Create(() => new HintedHandoffActor(options, shards));

    private void Update(NodeName target)
    {
        var waiting = _targets.For(target);
        if (!_deliveries.TryGetValue(target, out var delivery))
        {
            if (waiting.Hints.IsEmpty) return;
            delivery = Context.ActorOf(HintDeliveryActor.CreateProps(target, _options, _shards), Uri.EscapeDataString(target.Text));
            Context.WatchWith(delivery, new DeliveryEnded(target));
            _deliveries.Add(target, delivery);
        }

        delivery.Tell(new HintDeliveryActor.Update(waiting));
    }

    private sealed record DeliveryEnded(NodeName Target) : INoSerializationVerificationNeeded;
}
