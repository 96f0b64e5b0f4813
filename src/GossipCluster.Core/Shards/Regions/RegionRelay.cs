using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards.Regions;

/// <summary>
/// Where a write leaves its region: sends this node's durable changes to one primary of each other region, which passes them on
/// (docs/design.md#anti-entropy).
/// </summary>
/// <remarks>
/// Nobody answers or waits. <see cref="RegionSync"/> brings what is lost. A request uses the preference list of one region. But trimming
/// logs, deleting hints, settling ids and granting rights involve the primaries of all regions. Changes cross without their past, in frames
/// that are compressed with Brotli.
/// </remarks>
internal sealed class RegionRelay(ShardContext shard) : ShardPart, ITurnEnd
{
    private readonly List<(HostedReplica Hosted, List<Delta> Deltas)> _batches = [];
    private readonly HashSet<Delta> _leftOut = new(ReferenceEqualityComparer.Instance);

    public override void Durable(HostedReplica hosted, Batch batch)
    {
        if (!shard.View.HasRing || hosted.Regions.Length == 1 || !shard.Rules.Relays) return;
        List<Delta> own = [.. batch.LogEntries.Select(entry => entry.Delta).OfType<Delta>().Where(delta => IsOwn(hosted.Replica, delta))];
        if (own.Count == 0) return;

        if (_batches.Count == 0) shard.AtEndOfTurn.Enqueue(this);
        _batches.Add((hosted, own));
    }

    /// <summary>A change that has just become durable needs no relay, because its writer sends it to all primaries.</summary>
    public void LeaveOut(Delta? delta)
    {
        if (delta is not null && _batches.Count > 0) _leftOut.Add(delta);
    }

    public void EndTurn()
    {
        foreach (var (hosted, deltas) in _batches)
        {
            deltas.RemoveAll(_leftOut.Contains);
            foreach (var records in MessagesOf(hosted, deltas)) Send(hosted, records);
        }

        _batches.Clear();
        _leftOut.Clear();
    }

    private static bool IsOwn(Replica replica, Delta delta)
    {
        var writer = replica.Table[delta.WriterSlot];
        return writer == replica.Self || replica.Ballots.Proposers.ContainsKey(writer);
    }

    private IEnumerable<List<Record>> MessagesOf(HostedReplica hosted, List<Delta> deltas)
    {
        var records = new List<Record>();
        var bytes = 0;
        foreach (var delta in deltas)
        {
            // The earlier writes of the key have been relayed already.
            hosted.Replica.Compactions.AddUsedBy([delta], records);
            records.Add(delta.ToRecord());
            bytes += delta.Bytes.Length;
            if (bytes < shard.Options.Replication.PartBytesMax) continue;

            yield return records;
            records = [];
            bytes = 0;
        }

        if (records.Count > 0) yield return records;
    }

    private void Send(HostedReplica hosted, List<Record> records)
    {
        foreach (var region in hosted.Regions.AsSpan(1))
        {
            if (region.FirstReachablePrimary is { } gateway) shard.Effects.Send(gateway, hosted.Address, new PeerMessage.Relay(records));
        }
    }
}
