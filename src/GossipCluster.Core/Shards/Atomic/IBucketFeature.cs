using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Shards.Atomic;

/// <summary>What a feature does around each request on an atomic bucket, on the proposer.</summary>
public interface IBucketFeature
{
    /// <summary>Runs before the request. It can give the draft a constraint, and what the feature's operations need.</summary>
    void Begin(BucketDraft bucket, HostedReplica hosted, WriteCommand write);

    /// <summary>Runs after the request. Its changes are decided together with those of the request.</summary>
    Sliced End(BucketDraft bucket, WriteCommand write);
}
