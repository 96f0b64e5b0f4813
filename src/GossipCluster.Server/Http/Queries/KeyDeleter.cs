using GossipCluster.Actors.Store;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Documents.Shards;
using GossipCluster.Node.Http.Data;
using GossipCluster.Node.Http.Messages;

namespace GossipCluster.Node.Http.Queries;

/// <summary>Deletes keys of one bucket as single deletes would, and counts them. It passes over those that are gone or changed.</summary>
internal sealed class KeyDeleter(IStore store, BucketType type, Query bucket, WriteQuorum quorum, bool decides, CancellationToken cancel)
{
    private const int KeysAtOnce = 250;

    private readonly TimeToLive? _timeToLive = StoreGateway.TimeToLiveOf(type, renewed: null);

    public long Count { get; private set; }

    public async Task<Refusal?> DeleteAsync(IReadOnlyList<DoomedKey> keys)
    {
        foreach (var key in keys)
        {
            if (!type.TryKey(bucket.Bucket.Bucket, key.Name, out _, out var error)) return Refusal.BadKey(error);
        }

        foreach (var some in keys.Chunk(KeysAtOnce))
        {
            cancel.ThrowIfCancellationRequested();
            if ((type.IsAtomic ? await DeleteTogetherAsync(some) : await DeleteEachAsync(some)) is { } refusal) return refusal;
        }

        return null;
    }

    private static bool IsPassedOver(WriteReply reply) =>
        reply is WriteReply.Refused { Error.Problem: OperationProblem.NotPresent or OperationProblem.ConditionFailed };

    private async Task<Refusal?> DeleteEachAsync(DoomedKey[] keys)
    {
        var commands = Array.ConvertAll(keys, CommandFor);
        var replies = await store.WriteAllAsync(commands);
        Count += replies.Count(reply => reply is WriteReply.Written);
        var refusals = replies.Zip(commands, (reply, command) => IsPassedOver(reply) ? null : Refusal.Of(reply, command));
        return refusals.FirstOrDefault(refusal => refusal is not null);
    }

    /// <summary>One key that has changed, or that is very large, refuses a whole batch. So each half is then tried by itself.</summary>
    private async Task<Refusal?> DeleteTogetherAsync(DoomedKey[] keys)
    {
        if (keys.Length == 1) return await DeleteEachAsync(keys);

        var batch = new AtomicBatch(type.DataType, Array.ConvertAll(keys, StepFor));
        var command = new WriteCommand(Key.OfAtomicBucket(type.Name, bucket.Bucket.Bucket), type.DataType, batch, quorum)
        {
            Timeout = bucket.Timeout,
            TimeToLive = null,
            Deciding = Deciding.Always,
            Source = bucket.Source,
        };
        var reply = await store.WriteAsync(command);
        if (reply is WriteReply.Written) Count += keys.Length;
        if (reply is not WriteReply.Refused) return Refusal.Of(reply, command);

        var half = keys.Length / 2;
        return await DeleteTogetherAsync(keys[..half]) ?? await DeleteTogetherAsync(keys[half..]);
    }

    private BatchStep StepFor(DoomedKey key)
    {
        var delete = new Operation.Conditional(Operation.Delete.Instance) { IfMatch = [key.Tag ?? ValueTag.Any] };
        return new BatchStep(key.Name, delete, _timeToLive, ReturnsValue: false);
    }

    private WriteCommand CommandFor(DoomedKey doomed)
    {
        _ = type.TryKey(bucket.Bucket.Bucket, doomed.Name, out var key, out _);
        var command = new WriteCommand(key, type.DataType, Operation.Delete.Instance, quorum)
        {
            Timeout = bucket.Timeout,
            TimeToLive = _timeToLive,
            Source = bucket.Source,
        };
        return new Conditions(IfMatch: doomed.Tag is { } tag ? [tag] : null, IfNoneMatch: null).ApplyTo(command, decides);
    }
}
