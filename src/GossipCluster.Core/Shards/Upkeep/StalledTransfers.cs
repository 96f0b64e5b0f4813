using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Core.Shards.Upkeep;

/// <summary>Gives up full transfers that make no progress while memory is short. They start again when there is room.</summary>
/// <remarks>The receiver keeps the chunks, and the sender a frozen state. No delete frees either, so both nodes would stay full.</remarks>
internal sealed class StalledTransfers(ShardContext shard, HostedReplicas replicas) : ShardPart
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);

    private readonly Dictionary<HostedReplica, (ulong Transfer, int NextKey)> _progress = [];
    private TimeSpan _looksAt;

    public override void Check()
    {
        if (shard.Memory.ExcessBytes <= 0 || shard.Now < _looksAt) return;

        _looksAt = shard.Now + Patience;
        foreach (var hosted in replicas.All)
        {
            hosted.Protocol.Transfers.EndIdle();
            var isStalled = _progress.Remove(hosted, out var before) && before == hosted.Replica.Incoming;
            if (hosted.Replica.Incoming is { } progress) _progress[hosted] = progress;
            if (isStalled && shard.Memory.IsShort && shard.DiskTakesWrites) hosted.Protocol.Transfers.DiscardIncoming();
        }
    }
}
