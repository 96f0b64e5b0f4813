using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Redis.Atomic;

/// <summary>The commands of a <see cref="PendingMove"/>. The result is a receipt, so a move that has one never runs again.</summary>
internal static class PendingMoveCommands
{
    public const string Place = "PENDING.PLACE";
    public const string Ask = "PENDING.ASK";
    public const string Withdraw = "PENDING.WITHDRAW";

    private static readonly RedisReply NoResult = Many([]);

    private delegate Sliced<RedisReply> WithId(DatabaseDraft bucket, RequestId id, Arguments args);

    public static BucketCommand[] All =>
    [
        CommandOf(Place, -8, KeyUse.Edit, MoveOrWait),
        CommandOf(Ask, 3, KeyUse.Read, (bucket, id, _) => AwaitResult(bucket, id)),
        CommandOf(Withdraw, 3, KeyUse.Edit, (bucket, id, _) => End(bucket, id, Pop.Nothing)),
    ];

    private static BucketCommand CommandOf(string name, int arity, KeyUse use, WithId run)
    {
        return new(name, arity, use, RunUnlessEnded);

        async Sliced<RedisReply> RunUnlessEnded(DatabaseDraft bucket, Arguments args)
        {
            var id = new RequestId((ulong)args.NextInteger(), (ulong)args.NextInteger(), IsRepeat: false);
            if (await SessionReceipts.Find(bucket, id) is { } result) return Many(result);

            return await run(bucket, id, args);
        }
    }

    /// <summary>As in Redis, a client that waits already gets no error when its key takes another type.</summary>
    private static async Sliced<RedisReply> MoveOrWait(DatabaseDraft bucket, RequestId id, Arguments args)
    {
        var move = new WaitingMove(id, Node: args.Next(), Words: args.Rest());
        var source = bucket.KeyOf(move.Source);
        _ = bucket.KeyOf(move.Target); // A name that is too long is refused before the wait.

        var isNew = await WaitingMoves.Find(bucket, id.Session) is null;
        if (isNew || await WaitingMoves.IsList(bucket, source))
        {
            var result = await move.Run(bucket);
            if (result is not Absent) return await End(bucket, id, result);
        }

        await WaitingMoves.Keep(bucket, move, isNew);
        return NoResult;
    }

    private static async Sliced<RedisReply> AwaitResult(DatabaseDraft bucket, RequestId id)
    {
        if (await WaitingMoves.Find(bucket, id.Session) is not null) bucket.Draft.Awaited = [WaitingMoves.KeyOf(bucket, id.Session)];
        return NoResult;
    }

    private static async Sliced<RedisReply> End(DatabaseDraft bucket, RequestId id, RedisReply result)
    {
        await WaitingMoves.Remove(bucket, id.Session);
        if (result is not Absent || bucket.Rules.FencesEarlierAttempts) await SessionReceipts.Keep(bucket, id, [result]);
        return Many([result]);
    }
}
