using System.Collections.Immutable;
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

    /// <summary>The report of a node with this heap and these replicas.</summary>
    internal static MemoryReport Of(MemoryUse heap, ImmutableArray<ReplicaEntropy> replicas)
    {
        // Queues grow while a member is away. A node that needs their memory shortens them.
        var spare = Math.Max(0, replicas.Sum(replica => replica.QueuedBytes) - heap.QueueBytesMin);
        var fixedBytes = heap.UsedBytes - spare - replicas.Sum(replica => replica.KeyBytes);
        var sizes = replicas.Select(replica => new ReplicaSize(
            replica.N, replica.Partition, replica.IsPrimary && replica.HasSynced, replica.KeyBytes, replica.EvictableBytes));
        return new MemoryReport(heap.LimitBytes, heap.UsedBytes, Math.Max(0, fixedBytes), [.. sizes]);
    }

    internal void Keep(NodeName node, MemoryReport report) => _current = _current.SetItem(node, report);
}
