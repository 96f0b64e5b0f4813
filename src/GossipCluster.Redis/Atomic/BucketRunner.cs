using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Redis.Atomic;

/// <summary>Runs the Redis commands of one request on an atomic bucket.</summary>
/// <remarks>
/// As in Redis, an error of one command does not stop the others. A command that exceeds a limit is <em>stopped</em>: it changes nothing
/// and ends the request. A transaction is then taken back as a whole.
/// </remarks>
internal static class BucketRunner
{
    private static readonly OperationError Stopped =
        OperationError.TooLarge("The transaction has exceeded a limit of size. Nothing was changed.", DataType.Map);

    public static async Sliced<StageResult> Run(DatabaseDraft bucket, RunInBucket run)
    {
        var start = bucket.Drafts.Savepoint;
        bucket.Seed = run.Seed;
        if (run.Id is { } given && await SessionReceipts.Find(bucket, given) is { } earlier)
        {
            return earlier.Count > 0
                ? bucket.Draft.ResultSince(start, new RedisReplies(earlier), error: null)
                : bucket.Draft.ResultSince(start, result: null, Stopped);
        }

        var (replies, error) = await RunAll(bucket, run);
        var hasChanged = bucket.Drafts.Deltas.Count > start.DeltaCount;
        if (run.Id is { } id && (hasChanged || (id.IsRepeat && bucket.Rules.FencesEarlierAttempts)))
            await SessionReceipts.Keep(bucket, id, replies?.Items ?? []);
        return bucket.Draft.ResultSince(start, replies, error);
    }

    private static async Sliced<(RedisReplies? Replies, OperationError? Error)> RunAll(DatabaseDraft bucket, RunInBucket run)
    {
        var start = bucket.Drafts.Savepoint;
        var room = run.Room > 0 ? run.Room : long.MaxValue;
        var replyBytes = 0L;
        var replies = new List<RedisReply>(run.Commands.Count);
        while (replies.Count < run.Commands.Count && (run.IsTransaction || bucket.Work <= CommandRunner.PipelineWorkMax))
        {
            var before = bucket.Drafts.Savepoint;
            try
            {
                // Earlier scripts and rollbacks have added work without this check.
                bucket.Spend(0);
                bucket.Footprint?.MoveTo(replies.Count);
                var reply = await Answer(bucket, run.Commands[replies.Count], run.OnlyReads);
                replyBytes += reply.Size;
                if (replyBytes > BucketBudget.WorkMax) throw BucketBudget.TooMuchWork;
                if (reply.Size > room) throw ReplyRoom.Exceeded(reply.Size);

                room -= reply.Size;
                var isWatchFailed = ReferenceEquals(reply, KeyVersion.Changed);
                replies.AddRange(Enumerable.Repeat(reply, isWatchFailed ? run.Commands.Count - replies.Count : 1));
                if (!run.IsTransaction) await WaitingMoves.Serve(bucket);
            }
            catch (ScriptAbortedException stop)
            {
                await bucket.Draft.RollBack(run.IsTransaction ? start : before);
                return run.IsTransaction ? (null, stop.OfTransaction) : (new RedisReplies([.. replies, stop.Reply]), null);
            }
        }

        return (new RedisReplies(replies), null);
    }

    private static Sliced<RedisReply> Answer(DatabaseDraft bucket, IReadOnlyList<ReadOnlyMemory<byte>> words, bool onlyReads)
    {
        var args = new Arguments(words);
        return BucketCommand.All.TryGetValue(args.Name, out var command) && (!onlyReads || command.Use == KeyUse.Read)
            ? command.Answer(bucket, args)
            : new RedisReply.Failure($"ERR The node that has this database does not know '{args.Name}'. {KeyCommand.Upgrade}");
    }
}
