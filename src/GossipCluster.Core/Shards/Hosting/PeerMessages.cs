using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards.Hosting;

/// <summary>Passes the messages of peers to their replicas, and refuses copies that this node cannot keep.</summary>
internal sealed class PeerMessages(ShardContext shard, HostedReplicas replicas, HintRoom hintRoom) : ShardPart
{
    public override void AddRoutes(Routes routes) => routes.On<PeerMessage>(Receive);

    private void Receive(Arrival at, PeerMessage message)
    {
        if (message is PeerMessage.Copies copies && ReasonToRefuseCopy(at) is { } reason)
        {
            foreach (var op in copies.Ops) shard.Effects.Send(at.From, at.Replica, new CoordinationMessage.NotTaken(op, reason));
            return;
        }

        replicas[at.Replica].Protocol.Receive(at.From, message);
    }

    /// <summary>A node that left the ring accepts no copies, because it may stop as soon as it has handed off its own data.</summary>
    private RefusalReason? ReasonToRefuseCopy(Arrival at) =>
        shard.View.HasLeft ? RefusalReason.NotAPrimary
        : !shard.DiskTakesWrites ? RefusalReason.StorageUnavailable
        : hintRoom.Refuses(replicas[at.Replica], at.Bytes) ? RefusalReason.HintsFull
        : null;
}
