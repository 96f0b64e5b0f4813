using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards.Requests;

/// <summary>Sends writes to the other primaries while the own disk writes them (docs/design.md#0046).</summary>
/// <remarks>A write that cannot travel with its whole past is left to <see cref="OutgoingCopies"/>.</remarks>
internal sealed class EarlyCopies(ShardContext shard, HostedReplicas replicas, RunningRequests running) : ShardPart
{
    public override void AddRoutes(Routes routes) => routes.On<ReplicaEffect.Sealed>((at, batch) => Send(replicas[at.Replica], batch));

    private void Send(HostedReplica hosted, ReplicaEffect.Sealed batch)
    {
        if (!hosted.Protocol.IsPrimary || batch.Batch.WireBytes > shard.Options.Replication.PartBytesMax) return;

        // A write takes all changes of its key along, so all writes to that key must be able to go.
        var keys = batch.Ops.Where(ofKey => ofKey.All(op => running[op] is RunningWrite write && MayGo(write))).ToList();
        var pending = batch.Batch.LogEntries.ToLookup(entry => entry.Key);
        foreach (var peer in hosted.Protocol.Role.LocalPrimaries)
        {
            if (!shard.Reachable.Contains(peer) || !shard.View.Can(peer, Capability.JoinedCopies)) continue;
            var (ops, records) = (new List<ulong>(), new List<Record>());
            foreach (var ofKey in keys)
            {
                if (!TryAddKey(hosted, peer, [.. pending[ofKey.Key]], records)) continue;
                ops.AddRange(ofKey);
                foreach (var op in ofKey) ((RunningWrite)running[op]!).SentEarly(peer);
            }

            if (ops.Count == 0) continue;
            hosted.Protocol.Commit.HasSentEarly = true;
            shard.Effects.Send(peer, hosted.Address, new PeerMessage.ReplicateAll(ops, records, IsWhole: true));
        }
    }

    /// <summary>
    /// Rights to a limit rely on rule 5. And <see cref="Settling"/> finds only what is durable somewhere, so a copy must have arrived or be
    /// lost before its id can be settled.
    /// </summary>
    private bool MayGo(RunningWrite write) => write.Command.Type != DataType.Limit
        && (write.Id is not { } id || id.MadeAt - shard.RefusedUpTo > 2 * shard.Options.MessageLifetimeMax.TotalMilliseconds);

    /// <summary>Adds the logged past of a key and its changes in the batch. Adds nothing and returns false if one is missing.</summary>
    private bool TryAddKey(HostedReplica hosted, NodeName peer, List<LogEntry> pending, List<Record> records)
    {
        var start = records.Count;
        if (!pending.TrueForAll(entry => entry.Delta is Delta)
            || !hosted.Protocol.TryPast(peer, pending[0].Key, null, shard.Options.Replication.PastMax, records))
        {
            records.RemoveRange(start, records.Count - start);
            return false;
        }

        hosted.Replica.Compactions.AddUsedBy(pending, null, records);
        records.AddRange(shard.Rules.SentEarly(pending).Select(entry => entry.Delta!.ToRecord()));
        return true;
    }
}
