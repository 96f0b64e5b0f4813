using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards.Requests;

/// <summary>Sends writes to the other primaries while the own disk writes them.</summary>
/// <remarks>
/// A write that cannot travel with its whole past is left to <see cref="OutgoingCopies"/>. With early copies, the client waits for one
/// fsync instead of two. If the own disk refuses the write or needs over a second, the write succeeds once W peers have it. If a peer fails
/// at the same moment, the write gets 503 but may have been applied.
/// <para>
/// After a refusal, the replica takes a new id, because peers may have dots that it lacks. A node that receives a change also cannot assume
/// that its author has stored it. So if its log drops that change, the change counts as being on two disks only once a peer reports it.
/// </para>
/// </remarks>
internal sealed class EarlyCopies(ShardContext shard, HostedReplicas replicas, RunningRequests running) : ShardPart
{
    private readonly Dictionary<Key, OfKey> _keys = [];
    private readonly List<NodeName> _peers = [];
    private readonly List<LogEntry> _pending = [];
    private readonly List<Record> _records = [];
    private readonly List<ulong> _ops = [];

    // Peers that have refused a message since their last acknowledgement. Their disks may be unable to replace the local one.
    private readonly HashSet<NodeName> _refusing = [];

    public override void AddRoutes(Routes routes)
    {
        routes.On<ReplicaEffect.Sealed>((at, batch) => Send(replicas[at.Replica], batch));
        routes.On<CoordinationMessage.NotTaken>((at, _) => _refusing.Add(at.From));
        routes.On<ReplicaEffect.Acknowledged>((_, answer) => _refusing.Remove(answer.Peer));
    }

    private void Send(HostedReplica hosted, ReplicaEffect.Sealed batch)
    {
        if (!hosted.Protocol.IsPrimary || batch.Batch.WireBytes > shard.Options.Replication.PartBytesMax) return;
        FindPeers(hosted);
        if (_peers.Count == 0) return;

        FindKeys(batch);
        foreach (var peer in _peers) SendTo(peer, hosted, batch);
        _keys.Clear();
        _pending.Clear();
    }

    private void FindPeers(HostedReplica hosted)
    {
        _peers.Clear();
        var primaries = hosted.Protocol.Role.LocalPrimaries;
        for (var i = 0; i < primaries.Count; i++)
        {
            if (shard.Reachable.Contains(primaries[i]) && !_refusing.Contains(primaries[i])) _peers.Add(primaries[i]);
        }
    }

    /// <summary>A write takes all changes of its key along, so all writes to that key must be able to go.</summary>
    private void FindKeys(ReplicaEffect.Sealed batch)
    {
        foreach (var write in batch.Writes)
        {
            ref var ofKey = ref CollectionsMarshal.GetValueRefOrAddDefault(_keys, write.Delta.Key, out _);
            ofKey.MustWait |= running[write.Op] is not RunningWrite request || !MayGo(request);
        }

        foreach (var entry in batch.Batch.LogEntries)
        {
            ref var ofKey = ref CollectionsMarshal.GetValueRefOrNullRef(_keys, entry.Key);
            if (Unsafe.IsNullRef(ref ofKey)) continue;
            ofKey.MustWait |= entry.Delta is not Delta;
            ofKey.Changes = (ofKey.Changes ?? ImmutableStack<LogEntry>.Empty).Push(entry);
        }
    }

    private void SendTo(NodeName peer, HostedReplica hosted, ReplicaEffect.Sealed batch)
    {
        foreach (var write in batch.Writes)
        {
            ref var ofKey = ref CollectionsMarshal.GetValueRefOrNullRef(_keys, write.Delta.Key);
            if (ofKey.MustWait || ofKey.Changes is null) continue;
            if (ofKey.TriedFor != peer) ofKey.IsAdded = TryAddKey(hosted, peer, ofKey.Changes);
            ofKey.TriedFor = peer;
            if (!ofKey.IsAdded) continue;

            _ops.Add(write.Op);
            ((RunningWrite)running[write.Op]!).SentEarly(peer, write);
        }

        if (_ops.Count == 0) return;
        hosted.Protocol.Commit.HasSentEarly = true;
        shard.Effects.Send(peer, hosted.Address, new PeerMessage.ReplicateAll(_ops.ToArray(), _records.ToArray(), IsWhole: true));
        _ops.Clear();
        _records.Clear();
    }

    /// <summary>
    /// <see cref="Settling"/> finds only what is durable somewhere, so a copy must have arrived or be
    /// lost before its id can be settled.
    /// </summary>
    private bool MayGo(RunningWrite write) => TypeDefinition.Of(write.Command.Type).Policy.AllowsEarlyCopies
        && write.CopiesWithoutOwnDisk <= _peers.Count
        && (write.Id is not { } id || id.MadeAt - shard.RefusedUpTo > 2 * shard.Options.MessageLifetimeMax.TotalMilliseconds);

    /// <summary>Adds the logged past of a key and its changes in the batch. Adds nothing and returns false if one is missing.</summary>
    private bool TryAddKey(HostedReplica hosted, NodeName peer, ImmutableStack<LogEntry> changes)
    {
        var start = _records.Count;
        if (!hosted.Protocol.TryPast(peer, changes.Peek().Key, null, shard.Options.Replication.PastMax, _records))
        {
            _records.RemoveRange(start, _records.Count - start);
            return false;
        }

        _pending.Clear();
        foreach (var change in changes) _pending.Add(change);
        _pending.Reverse();
        hosted.Replica.Compactions.AddUsedBy(_pending, null, _records);
        hosted.Replica.AddPending(shard.Rules.SentEarly(_pending), _records);
        return true;
    }

    /// <summary>A key that a local write of the batch changes.</summary>
    private struct OfKey
    {
        /// <summary>Its entries in the batch, the newest first.</summary>
        public ImmutableStack<LogEntry>? Changes;
        public bool MustWait;
        public NodeName? TriedFor;
        public bool IsAdded;
    }
}
