using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards.Upkeep;

/// <summary>Asks the other primaries for the keys whose rows are lost, until one of them can replace each.</summary>
internal sealed class RowRepairs(ShardContext shard, HostedReplicas replicas) : ShardPart
{
    private const int KeysPerCheck = 64;

    /// <summary>The keys that still need a repair.</summary>
    public IEnumerable<Key> Keys => replicas.All.SelectMany(hosted => hosted.Replica.LostRows.Find());

    public override void Check()
    {
        foreach (var hosted in replicas.All.Where(hosted => hosted.Replica.LostRows.HasAny))
        {
            var peers = hosted.Protocol.Role.Primaries.Where(CanAnswer).ToList();
            foreach (var key in peers.Count == 0 ? [] : hosted.Replica.LostRows.Find().OrderBy(_ => shard.Random()).Take(KeysPerCheck))
            {
                var peer = peers[(int)(shard.Random() % (ulong)peers.Count)];
                shard.Effects.Send(peer, hosted.Address, new PeerMessage.RowRequest(key, hosted.Replica.Clock));
            }
        }
    }

    public override ShardCounts AddTo(ShardCounts counts) => counts with { LostRows = Keys.Count() };

    private bool CanAnswer(NodeName peer) =>
        peer != shard.Self && shard.Reachable.Contains(peer) && shard.View.Can(peer, Capability.ValuesOnDisk);
}
