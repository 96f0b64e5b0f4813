using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards;

/// <summary>Limits the rate at which repairs arrive: this node requests the next part only when the rate permits it.</summary>
internal sealed class RepairPacing(ShardContext shard)
{
    /// <summary>How long a client waits for a pull.</summary>
    public static readonly TimeSpan PullTimeout = TimeSpan.FromSeconds(1);

    private readonly Queue<(HostedReplica Hosted, NodeName Peer)> _waiting = new();

    /// <summary>The rate, which falls when clients have to wait.</summary>
    public RepairPace Pace { get; } = new(shard.Options.Repair.PaceOf(shard.Count), TimeSpan.Zero);

    /// <summary>Requests that are held back.</summary>
    public int WaitingCount => _waiting.Count;

    /// <summary>Bytes that repairs received, since the start.</summary>
    public long ReceivedBytes { get; private set; }

    /// <inheritdoc cref="HostedReplica.Pull"/>
    public void Pull(HostedReplica hosted, NodeName node)
    {
        hosted.PeerOf(node).AwaitedUntil = shard.Now + PullTimeout;
        hosted.Protocol.Sync.StartNow(node);
    }

    /// <inheritdoc cref="IReplicaHost.MayRequest"/>
    public bool MayRequest(HostedReplica hosted, NodeName node, bool isTransfer)
    {
        var peer = hosted.PeerOf(node);
        if (IsAwaited(peer)) return true;
        peer.WantsChunk = isTransfer || (peer.Waits && peer.WantsChunk);
        if (peer.Waits) return false;
        peer.Waits = !Pace.HasRoom(shard.Now);
        if (peer.Waits) _waiting.Enqueue((hosted, node));
        else Reserve(peer);
        return !peer.Waits;
    }

    /// <summary>Sends the requests that the rate now permits.</summary>
    public void Tick()
    {
        while (_waiting.Count > 0 && Pace.HasRoom(shard.Now))
        {
            var (hosted, node) = _waiting.Dequeue();
            if (!shard.Rules.IsMadeLater) continue;
            var (protocol, peer) = (hosted.Protocol, hosted.PeerOf(node));
            peer.Waits = false;
            if (!(peer.WantsChunk ? protocol.Transfers.AcceptsFrom(node) : protocol.Role.AcceptsData)) continue;
            Reserve(peer);

            // The peer was not silent while its request was held back. Otherwise a slow transfer would start again and again.
            peer.ReceivedAt = shard.Now;
            if (peer.WantsChunk) protocol.Transfers.RequestNow(node);
            else protocol.Sync.StartNow(node);
        }
    }

    /// <summary>Counts the bytes that arrived, in place of those that were reserved for them.</summary>
    public void Received(HostedReplica hosted, NodeName from, PeerMessage message, int bytes)
    {
        if (message is not (PeerMessage.SyncPart or PeerMessage.TransferPart or PeerMessage.TransferNeeded)) return;
        var peer = hosted.PeerOf(from);
        peer.ReceivedAt = shard.Now;
        Refund(peer);
        ReceivedBytes += bytes;

        // A pull can bring what the rate permits in minutes. All other repairs would stop until that debt is paid.
        if (!IsAwaited(peer)) Pace.Spend(bytes);
    }

    /// <summary>Returns the bytes of a reservation for data that will not arrive.</summary>
    public void Refund(PeerSync peer)
    {
        Pace.Spend(-peer.Reserved);
        peer.Reserved = 0;
    }

    private bool IsAwaited(PeerSync peer) => shard.Now < peer.AwaitedUntil;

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
