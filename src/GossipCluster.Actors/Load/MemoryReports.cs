using System.Collections.Immutable;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Operations;

namespace GossipCluster.Actors.Load;

/// <summary>The last <see cref="MemoryReport"/> of each node. The load actor writes them, and every thread may read them.</summary>
public sealed class MemoryReports
{
    private volatile ImmutableDictionary<NodeName, MemoryReport> _current = ImmutableDictionary<NodeName, MemoryReport>.Empty;

    /// <summary>The reports by node, this node included.</summary>
    public ImmutableDictionary<NodeName, MemoryReport> Current => _current;

    /// <summary>The report of a node with this heap and these replicas. See <see cref="MemoryReport.DiskRoomBytes"/>.</summary>
    internal static MemoryReport Of(MemoryUse heap, NodeEntropy node, long? diskRoomBytes)
    {
        // Queues grow while a member is away. A node that needs their memory shortens them.
        var spare = Math.Max(0, node.Replicas.Sum(replica => replica.QueuedBytes) - heap.QueueBytesMin) + node.RowCacheBytes;
        var fixedBytes = Math.Max(0, heap.UsedBytes - spare - node.Replicas.Sum(replica => replica.KeyBytes));
        if (diskRoomBytes is not null) fixedBytes += heap.ValueBytesMin;
        return new MemoryReport(heap.LimitBytes, heap.UsedBytes, fixedBytes, [.. node.Replicas.Select(SizeOf)])
        {
            DiskRoomBytes = diskRoomBytes,
        };
    }

    internal void Keep(NodeName node, MemoryReport report) => _current = _current.SetItem(node, report);

    private static ReplicaSize SizeOf(ReplicaEntropy replica) =>
        new(replica.N, replica.Partition, replica.IsPrimary && replica.HasSynced, Math.Max(0, replica.KeyBytes - replica.WarmBytes))
        {
            EvictableBytes = replica.EvictableBytes,
            DiskBytes = replica.ColdBytes + replica.WarmBytes,
        };
}
