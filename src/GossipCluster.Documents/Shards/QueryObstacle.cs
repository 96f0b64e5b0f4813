namespace GossipCluster.Documents.Shards;

/// <summary>What has kept a query from its result, if another attempt can get past that.</summary>
internal enum QueryObstacle
{
    /// <summary>The reply is final.</summary>
    None,

    /// <summary>The replicas that were asked have not answered in time.</summary>
    SlowReplicas,

    /// <summary>The replicas cannot search for the page. Candidates need no logs, and are read in small steps.</summary>
    NeedsCandidates,

    /// <summary>A replica has stopped or lost its index.</summary>
    ReplicaLost,

    /// <summary>The proposer of an atomic bucket has not built the index.</summary>
    ProposerBuilding,
}
