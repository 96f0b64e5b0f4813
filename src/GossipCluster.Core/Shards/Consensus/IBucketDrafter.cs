using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Shards.Consensus;

/// <summary>Drafts the commands for atomic buckets. Each may read and change any keys of its bucket.</summary>
internal interface IBucketDrafter
{
    Sliced<DraftResult> Run(HostedReplica hosted, Drafts drafts, WriteCommand write, WriteContext context, Slicer slicer);
}
