using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Atomic;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Core.Slicing;
using GossipCluster.Documents.Atomic;
using GossipCluster.Documents.Indexes;

namespace GossipCluster.Documents.Shards;

/// <summary>Gives the draft of an atomic bucket its indexes, and makes the unique ones its constraint.</summary>
internal sealed class IndexedBuckets(ShardContext shard, IndexBuilder indexes, ScanAnswers scans) : IBucketFeature
{
    public void Begin(BucketDraft bucket, HostedReplica hosted, WriteCommand write)
    {
        if (UniqueIndexesFor(hosted, write) is [_, ..] unique) bucket.Constraint = new UniqueConstraint(unique);
        if (write.Operation is OnBucket { Type: DataType.Document }) bucket.Features = bucket.Features.With(FinderFor(hosted, write.Key));
        if (write.Operation is TakeMoment) bucket.Features = bucket.Features.With(TakerFor(hosted));
    }

    public Sliced End(BucketDraft bucket, WriteCommand write) => default;

    private MomentTaker TakerFor(HostedReplica hosted) => bucket => scans.Keep(bucket, hosted.Address.Partition);

    private IndexFinder FinderFor(HostedReplica hosted, Key bucket) =>
        name => indexes.Find(hosted, new IndexDefinition(bucket.Type, hosted.Address.N, name));

    private ReplicaIndex[] UniqueIndexesFor(HostedReplica hosted, WriteCommand write)
    {
        var isExempt = write.Operation.WithoutConditions()
            is null or Operation.Delete or { IsRead: true } or Operation.Replace { AllowsDuplicates: true };
        return isExempt || !shard.View.HasUniqueIndex(write.Key) ? [] : UniqueIndexesOf(hosted, write.Key.Type);
    }

    private ReplicaIndex[] UniqueIndexesOf(HostedReplica hosted, string type) =>
    [
        .. from index in shard.View.Indexes
           where index.Type == type && index.N == hosted.Address.N && IndexDefinition.IsUnique(index.Name)
           select indexes.Find(hosted, index)!,
    ];
}
