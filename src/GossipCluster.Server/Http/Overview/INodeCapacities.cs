using GossipCluster.Core.Shards.Profiling;

namespace GossipCluster.Node.Http.Overview;

/// <summary>Measures the capacities that belong to no bucket.</summary>
internal interface INodeCapacities
{
    IEnumerable<CapacityUse> Measure();
}
