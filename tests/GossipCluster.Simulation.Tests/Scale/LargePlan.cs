using GossipCluster.Core.Cluster.Detection;

namespace GossipCluster.Simulation.Tests.Scale;

/// <summary>The size and the settings of a <see cref="LargeCluster"/>.</summary>
internal sealed record LargePlan(int Nodes, int Partitions)
{
    public int Seed { get; init; } = 1;

    /// <summary>The number of shards for the index of a node.</summary>
    public Func<int, int> ShardCountOf { get; init; } = _ => 1;

    /// <summary>The setting <c>links.mesh-members-max</c>.</summary>
    public int MeshMembersMax { get; init; } = 10;

    /// <summary>How long the cluster runs before it is used. By then, the links of its start have lost their connections.</summary>
    public int CalmSeconds { get; init; } = 20;

    /// <summary>The processor time that a message of another node takes in a shard. Later messages wait.</summary>
    public TimeSpan MessageCost { get; init; }

    /// <summary>False for a mutant whose shards do not tell the links that they wait for answers.</summary>
    public bool ReportsRequests { get; init; } = true;

    public DetectorRules Detector { get; init; } = DetectorRules.Standard;
}
