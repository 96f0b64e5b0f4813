using GossipCluster.Core.Data.Documents.Atomic;
using GossipCluster.Core.Data.Indexes;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Redis.Atomic;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Consensus;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Queries;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Shards.Atomic;

/// <summary>Runs a command on a <see cref="BucketDraft"/>, and then the moves that have waited for the keys which it changed.</summary>
internal sealed class BucketDrafter(ShardContext shard, PrimaryRoom room, IndexBuilder indexes) : IBucketDrafter
{
    /// <summary>A large change may take memory that is kept free for others, because it is brief and usually deletes.</summary>
    private long FreeBytes => shard.Memory.LimitBytes - (shard.Memory.LimitBytes / 16) - shard.Memory.UsedBytes;

    public async Sliced<DraftResult> Run(HostedReplica hosted, Drafts drafts, WriteCommand write, WriteContext context, Slicer slicer)
    {
        var start = drafts.Savepoint;
        var needsFull = room.NeedsFull(hosted);
        var bucket = new BucketDraft(drafts, write.Key, context, FreeBytes, slicer)
        {
            Room = new DraftRoom(ForKey: !needsFull && !shard.Memory.IsFull, ForIndex: !shard.Memory.IsExhausted),
            RetryWindow = shard.View.RetryWindow,
            Reaches = shard.Reaches,
            Constraint = UniqueIndexesFor(hosted, write) is [_, ..] unique ? new UniqueConstraint(unique) : null,
            IndexOf = name => indexes.Find(hosted, new IndexDefinition(write.Key.Type, hosted.Address.N, name)),
        };
        var result = write.Operation is OnBucket operation ? await RunOnBucket(bucket, operation) : await RunOnKey(bucket, write);
        if (write.Type == DataType.Map) await WaitingMoves.Serve(DatabaseDraft.Of(bucket));
        if (bucket.LacksIndex) await drafts.RollBack(start, slicer);

        // If only this node lacks memory or an index, the next one can propose the request.
        return bucket.LacksIndex || (bucket.LacksMemory && !needsFull) ? new DraftResult { Refusal = RefusalReason.NotSynced } : result;
    }

    private static async Sliced<DraftResult> RunOnBucket(BucketDraft bucket, OnBucket operation)
    {
        var staged = await operation.Draft(bucket);
        var awaited = bucket.Awaited?.Select(bucket.Drafts.HomeOf).ToArray();
        return new DraftResult(staged, bucket.Drafts.Clock, State: null) { Awaited = awaited, HasNews = bucket.HasNews };
    }

    private static async Sliced<DraftResult> RunOnKey(BucketDraft bucket, WriteCommand write)
    {
        var start = bucket.Drafts.Savepoint;
        var check = bucket.Constraint is { } constraint ? await constraint.Begin(bucket, [write.Key]) : null;
        var staged = await bucket.Run(write.Type, write.Key, write.Operation, bucket.Context);
        if (check is not null && staged.Delta is not null && await check.End() is { } refusal)
        {
            await bucket.RollBack(start);
            staged = bucket.ResultSince(start, result: null, refusal);
        }

        return await DraftResult.Of(bucket.Drafts, write, staged, bucket.Now, bucket.Slicer);
    }

    private ReplicaIndex[] UniqueIndexesFor(HostedReplica hosted, WriteCommand write)
    {
        var isExempt = write.Operation.WithoutConditions()
            is null or Operation.Delete or { IsRead: true } or Operation.Replace { AllowsDuplicates: true };
        return isExempt || !shard.View.HasUniqueIndex(write.Key) ? [] : UniqueIndexesOf(hosted, write.Key.Type);
    }

    private ReplicaIndex[] UniqueIndexesOf(HostedReplica hosted, string type) =>
    [
        .. from index in shard.View.Indexes
           where index.Type == type && index.N == hosted.Address.N && IndexList.IsUnique(index.Name)
           select indexes.Find(hosted, index)!,
    ];
}
