using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Consensus;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Shards.Atomic;

/// <summary>Runs a command on a <see cref="BucketDraft"/>, between the steps of each <see cref="IBucketFeature"/>.</summary>
internal sealed class BucketDrafter(ShardContext shard, PrimaryRoom room, IBucketFeature[] features) : IBucketDrafter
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
        };
        foreach (var feature in features) feature.Begin(bucket, hosted, write);
        var result = write.Operation is OnBucket operation ? await RunOnBucket(bucket, operation) : await RunOnKey(bucket, write);
        foreach (var feature in features) await feature.End(bucket, write);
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
}
