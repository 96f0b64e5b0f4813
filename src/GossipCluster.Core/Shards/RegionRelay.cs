using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards;

/// <summary>Sends the writes of a turn to one primary of each other region, which passes them on (docs/design.md#0047).</summary>
/// <remarks>Nobody answers or waits. <see cref="RegionSync"/> brings what is lost.</remarks>
internal sealed class RegionRelay(ShardContext shard) : ITurnEnd
{
    // The earlier writes of a key have been relayed already.
    private static readonly PastLimit NoPast = new(0, 0);

    private readonly Dictionary<(ReplicaAddress Replica, NodeName Gateway), (List<Record> Records, int Bytes)> _waiting = [];

    /// <summary>Adds a write that is durable here.</summary>
    public void Add(HostedReplica hosted, Delta delta)
    {
        if (!shard.Rules.Relays) return;
        foreach (var region in hosted.Regions.AsSpan(1))
        {
            if (region.FirstReachablePrimary is not { } gateway) continue;
            if (_waiting.Count == 0) shard.AtEndOfTurn.Enqueue(this);
            var (records, bytes) = _waiting.GetValueOrDefault((hosted.Address, gateway));
            if (bytes >= shard.Options.Replication.PartBytesMax)
            {
                shard.Effects.Send(gateway, hosted.Address, new PeerMessage.Relay(records));
                (records, bytes) = (null, 0);
            }

            // The gateway passes the same records on, so they must explain their names to every primary.
            records ??= [];
            hosted.Replica.TryPast(delta, hosted.Protocol.Watermarks.KnownToAll() ?? DotSet.Empty, records, joins: false, NoPast);
            records.Add(delta.ToRecord());
            _waiting[(hosted.Address, gateway)] = (records, bytes + delta.Bytes.Length);
        }
    }

    public void EndTurn()
    {
        foreach (var ((replica, gateway), (records, _)) in _waiting) shard.Effects.Send(gateway, replica, new PeerMessage.Relay(records));
        _waiting.Clear();
    }
}
