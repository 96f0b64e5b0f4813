using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards;

/// <summary>Limits the rate at which repairs arrive: this node requests the next part only when the rate permits it.</summary>
internal sealed class RepairPacing(ShardContext shard, HostedReplicas replicas)
{
    private readonly Queue<(HostedReplica Hosted, NodeName Peer, bool IsTransfer)> _waiting = new();

    /// <summary>The rate, which falls when clients have to wait.</summary>
    public RepairPace Pace { get; } = new(shard.Options.Repair.PaceOf(shard.Count), TimeSpan.Zero);

    /// <summary>Requests that are held back.</summary>
    public int WaitingCount => _waiting.Count;

    /// <summary>Bytes that repairs received, since the start.</summary>
    public long ReceivedBytes { get; private set; }

    /// <summary>True while a client waits for what is requested. Then no request is held back.</summary>
    public bool IsUrgent { get; set; }

    /// <summary>True if a request has to wait. It is sent when the rate permits it.</summary>
    public bool HoldsBack(HostedReplica hosted, ReplicaEffect.Send send)
    {
        if (IsUrgent || send.Message is not (PeerMessage.SyncRequest or PeerMessage.TransferRequest)) return false;
        var peer = hosted.PeerOf(send.To);
        if (peer.Waits) return true;
        if (Pace.HasRoom(shard.Now))
        {
            Reserve(peer);
            return false;
        }

        peer.Waits = true;
        _waiting.Enqueue((hosted, send.To, send.Message is PeerMessage.TransferRequest));
        return true;
    }

    /// <summary>Sends the requests that the rate now permits.</summary>
    public void Tick()
    {
        for (var left = _waiting.Count; left > 0 && Pace.HasRoom(shard.Now); left--)
        {
            var (hosted, peer, isTransfer) = _waiting.Dequeue();
            if (!shard.Rules.IsMadeLater) continue;
            hosted.PeerOf(peer).Waits = false;
            var effects = replicas.Rent();
            if (isTransfer) hosted.Protocol.Transfers.ContinueFrom(peer, effects);
            else hosted.Protocol.Sync.Start(peer, effects);
            replicas.Carry(hosted, effects);
        }
    }

    /// <summary>Counts the bytes that arrived, in place of those that were reserved for them.</summary>
    public void Received(HostedReplica hosted, NodeName from, PeerMessage message, int bytes)
    {
        if (message is not (PeerMessage.SyncPart or PeerMessage.TransferPart or PeerMessage.TransferNeeded)) return;
        var peer = hosted.PeerOf(from);
        peer.ReceivedAt = shard.Now;
        Refund(peer);
        Pace.Spend(bytes);
        ReceivedBytes += bytes;
    }

    /// <summary>Returns the bytes of a reservation for data that will not arrive.</summary>
    public void Refund(PeerSync peer)
    {
        Pace.Spend(-peer.Reserved);
        peer.Reserved = 0;
    }

    /// <summary>
    /// Reserves bytes for an answer. The first answer of a sync is usually small; each further one is a part of the full size.
    /// </summary>
    private void Reserve(PeerSync peer)
    {
        if (peer.Reserved > 0 || peer.ReceivedAt == peer.RequestedAt) return;
        peer.Reserved = shard.Options.Replication.PartBytesMax;
        Pace.Spend(peer.Reserved);
    }
}
