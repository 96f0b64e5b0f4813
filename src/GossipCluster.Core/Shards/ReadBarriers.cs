using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Coordination;

namespace GossipCluster.Core.Shards;

/// <summary>Sends and answers the messages of each <see cref="ReadBarrier"/>.</summary>
/// <param name="shard">The shard.</param>
/// <param name="passed">Continues a write whose <see cref="RunningWrite.Observed"/> now is the clock of the quorum.</param>
internal sealed class ReadBarriers(ShardContext shard, Action<RunningWrite> passed)
{
    /// <summary>True if this replica may lack whole keys, and another primary can run commands instead.</summary>
    public bool HasBetterCoordinator(HostedReplica hosted) =>
        hosted.Protocol.Role is not { IsPrimary: true, HasSynced: true } && hosted.Protocol.Watermarks.OtherPrimaries.Any(shard.Reachable.Contains);

    public void Begin(RunningWrite write, int r, TimeSpan hedgeDelay)
    {
        var protocol = write.Hosted.Protocol;
        var needed = shard.Rules.IsBehind(protocol, write.RingVersion) ? r : r - 1;
        var endsAt = shard.Now + WriteOptions.PatienceOf(write.EndsAt - shard.Now);
        write.Barrier = new ReadBarrier([.. protocol.Watermarks.OtherPrimaries.Where(shard.Reachable.Contains)], needed, shard.Now + hedgeDelay, endsAt);
        Continue(write);
    }

    /// <summary>A peer has answered. The reply is null if it refused or became unreachable.</summary>
    public void Receive(RunningWrite write, NodeName from, CoordinationMessage.BarrierReply? reply)
    {
        write.Barrier?.Receive(from, reply?.Clock ?? DotSet.Empty, reply is { Behind: false });
        Continue(write);
    }

    public void Continue(RunningWrite write)
    {
        if (write.Barrier is not { } barrier) return;
        if (barrier.IsPassed(shard.Now))
        {
            (write.Barrier, write.Observed) = (null, shard.Rules.ClockBeforeCommands(barrier.Clock));
            passed(write);
            return;
        }

        while (barrier.NextPeer(shard.Now) is { } peer) shard.Effects.Send(peer, write.Hosted.Address, new CoordinationMessage.BarrierRequest(write.Number, write.RingVersion));
    }

    public void Answer(NodeName from, HostedReplica hosted, CoordinationMessage.BarrierRequest request) => shard.Effects.Send(
        from, hosted.Address, new CoordinationMessage.BarrierReply(request.Call, shard.Rules.IsBehind(hosted.Protocol, request.RingVersion), hosted.Replica.Clock));
}
