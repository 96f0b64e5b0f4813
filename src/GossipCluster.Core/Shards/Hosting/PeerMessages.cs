using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards.Hosting;

/// <summary>Passes the messages of peers to their replicas, and refuses copies that this node cannot keep.</summary>
internal sealed class PeerMessages(ShardContext shard, HostedReplicas replicas, HintRoom hintRoom, PrimaryRoom room) : ShardPart
{
    public override void AddRoutes(Routes routes) => routes.On<PeerMessage>(Receive);

    private void Receive(Arrival at, PeerMessage message)
    {
        if (message is PeerMessage.Copies copies && ReasonToRefuseCopy(at) is { } reason)
        {
            Refuse(at, copies, reason);
            return;
        }

        var hosted = replicas[at.Replica];
        if ((shard.Memory.IsFull ? WithoutGrowth(at, hosted, message) : message) is { } taken) hosted.Protocol.Receive(at.From, taken);
    }

    /// <summary>What a node with full memory takes of a message; null for nothing. Sync brings the rest when there is room.</summary>
    private PeerMessage? WithoutGrowth(Arrival at, HostedReplica hosted, PeerMessage message)
    {
        switch (message)
        {
            case PeerMessage.Copies copies:
                var removals = Removals.In(copies.Records, hosted.Replica.Table);
                if (removals.Count == copies.Records.Count) return copies;
                Refuse(at, copies, RefusalReason.Busy);
                return new PeerMessage.Relay(removals, ToGateway: false);
            case PeerMessage.Relay relay:
                return relay with { Records = Removals.In(relay.Records, hosted.Replica.Table) };
            case PeerMessage.SyncPart part when hosted.Protocol.Sync.Accepts(part):
                room.NoteAhead(hosted, part.Stamp.Clock);
                return room.UsesReserve(hosted) ? part : WithoutGrowth(at, hosted, part);
            case PeerMessage.TransferNeeded:
                room.NoteFarBehind(hosted);
                return message;
            case PeerMessage.TransferPart or PeerMessage.Repair:
                return null;
            default:
                return message;
        }
    }

    /// <summary>A part that is taken only in part ends the sync, which would otherwise bring the rest again at once.</summary>
    private static PeerMessage WithoutGrowth(Arrival at, HostedReplica hosted, PeerMessage.SyncPart part)
    {
        var removals = Removals.In(part.Records, hosted.Replica.Table);
        if (removals.Count == part.Records.Count) return part;

        hosted.Protocol.Receive(at.From, new PeerMessage.Know(part.Stamp));
        return new PeerMessage.Relay(removals, ToGateway: false);
    }

    private void Refuse(Arrival at, PeerMessage.Copies copies, RefusalReason reason)
    {
        foreach (var op in copies.Ops) shard.Effects.Send(at.From, at.Replica, new CoordinationMessage.NotTaken(op, reason));
    }

    /// <summary>A node that left the ring accepts no copies, because it may stop as soon as it has handed off its own data.</summary>
    private RefusalReason? ReasonToRefuseCopy(Arrival at) =>
        shard.View.HasLeft ? RefusalReason.NotAPrimary
        : !shard.DiskTakesWrites ? RefusalReason.StorageUnavailable
        : hintRoom.Refuses(replicas[at.Replica], at.Bytes) ? RefusalReason.HintsFull
        : null;
}
