using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Paxos;

/// <summary>What one replica knows of the voters of its partition, of the ring, and of the other nodes.</summary>
internal interface IVoterReader
{
    NodeName Self { get; }

    /// <summary>The stored state, including what is still being written.</summary>
    VoterState State { get; }

    /// <summary>The version of the ring that this node sees.</summary>
    long Ring { get; }

    /// <summary>The nodes that should vote on a subject in that ring.</summary>
    NodeName[] PrimariesOf(string subject);

    /// <summary>What <see cref="Configuration.Homes"/> should be for a subject.</summary>
    ulong HomesOf(string subject);

    /// <summary>What the failure detector believes. The order of decisions does not depend on it.</summary>
    bool Reaches(NodeName node);

    /// <summary>True if a past primary may have plain writes that this replica lacks, and must fetch.</summary>
    bool MustSyncWith(NodeName node);

    /// <summary>True if a node was removed from the ring. If it is unreachable too, it counts as a lost disk.</summary>
    bool IsRemoved(NodeName node);

    /// <summary>The disk that a node has reported since the configuration last changed; null if it has not.</summary>
    ulong? DiskOf(NodeName node);

    /// <summary>What a node has reported since the ring last changed; null if it has not.</summary>
    Readiness? ReadinessOf(NodeName node);
}
