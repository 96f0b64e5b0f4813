using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Modules;
using GossipCluster.Core.Shards.Atomic;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Profiling;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;
using GossipCluster.Redis.Atomic;

namespace GossipCluster.Redis;

/// <summary>The commands of Redis, on keys that are maps of the basic types.</summary>
public sealed class RedisModule : FeatureModule
{
    /// <inheritdoc/>
    public override IEnumerable<(byte Code, ICase<Operation> Form)> Operations =>
    [
        (RunCommands.WireCode, RunCommands.Form),
        (RunCommands.TrackedWireCode, RunCommands.TrackedForm),
        (RunInBucket.WireCode, RunInBucket.Form),
        (RunInBucket.TrackedWireCode, RunInBucket.TrackedForm),
    ];

    /// <inheritdoc/>
    public override Receipts Receipts => SessionReceipts.Replies;

    /// <summary>True in the two bucket types that hold the databases of Redis clients.</summary>
    public override bool MayBeHuge(Key key, DataType type) =>
        type == DataType.Map && (key.TypeBytes.SequenceEqual("redis"u8) || key.TypeBytes.SequenceEqual("redis-atomic"u8));

    /// <inheritdoc/>
    public override IBucketFeature AddParts(ShardContext shard, HostedReplicas replicas, SlicedWork work) => new MovesAfterWrites();

    /// <inheritdoc/>
    public override FeatureSurvey NewSurvey() => new OrderSurvey();

    /// <summary>Runs the moves that have waited for the keys which a request has changed, also one over HTTP.</summary>
    private sealed class MovesAfterWrites : IBucketFeature
    {
        public void Begin(BucketDraft bucket, HostedReplica hosted, WriteCommand write)
        {
        }

        public Sliced End(BucketDraft bucket, WriteCommand write) =>
            write.Type == DataType.Map ? WaitingMoves.Serve(DatabaseDraft.Of(bucket)) : default;
    }

    /// <summary>Measures the memory for the order of collections.</summary>
    private sealed class OrderSurvey : FeatureSurvey
    {
        public override Sliced EndReplica(Replica replica, bool isFirstPrimary, EntrySize derived, Slicer slicer)
        {
            foreach (var (key, bytes) in replica.Workspaces.Find<CommandRunner>()?.MeasureIndexes() ?? []) derived(key.Flat, bytes);
            return default;
        }
    }
}
