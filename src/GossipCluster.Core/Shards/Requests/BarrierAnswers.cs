using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Core.Shards.Requests;

/// <summary>Answers the <see cref="ReadBarriers"/> of other coordinators with the durable clocks of this shard.</summary>
internal sealed class BarrierAnswers(ShardContext shard, HostedReplicas replicas) : ShardPart
{
    public override void AddRoutes(Routes routes)
    {
        routes.On<CoordinationMessage.BarrierRequest>(Answer);
        routes.On<BarriersRequest>((at, request) => shard.Effects.Send(at.From, at.Replica, ReplyTo(request)));
    }

    private void Answer(Arrival at, CoordinationMessage.BarrierRequest request)
    {
        var hosted = replicas[at.Replica];
        var isBehind = shard.Rules.IsBehind(hosted.Protocol, request.RingVersion);
        shard.Effects.Send(at.From, at.Replica, new CoordinationMessage.BarrierReply(request.Call, isBehind, hosted.Replica.Clock));
    }

    private BarriersReply ReplyTo(BarriersRequest request)
    {
        var isBehind = false;
        List<OtherClock> clocks = [];
        for (var place = 0; place < request.Replicas.Count; place++)
        {
            var (n, partition, hash) = request.Replicas[place];
            var address = new ReplicaAddress(n, partition);
            if (!shard.Owns(address)) return new BarriersReply(request.Call, OwnsAll: false, Behind: true, []);

            var hosted = replicas.Find(address);
            isBehind |= hosted is null || shard.Rules.IsBehind(hosted.Protocol, request.RingVersion);
            if (hosted is not null && hosted.ClockHash != hash) clocks.Add(new OtherClock(place, hosted.Replica.Clock));
        }

        return new BarriersReply(request.Call, OwnsAll: true, isBehind, clocks);
    }
}
