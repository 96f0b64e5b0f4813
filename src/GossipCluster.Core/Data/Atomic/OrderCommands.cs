using GossipCluster.Core.Data.Redis;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using static GossipCluster.Core.Data.Redis.RedisReply;

namespace GossipCluster.Core.Data.Atomic;

/// <summary>The commands of a <see cref="MoveOrder"/>. Its result is a receipt, so an order that has one never runs again.</summary>
internal static class OrderCommands
{
    public const string Place = "ORDER.PLACE";
    public const string Ask = "ORDER.ASK";
    public const string Withdraw = "ORDER.WITHDRAW";

    private static readonly RedisReply NoResult = Many([]);

    public static BucketCommand[] All =>
    [
        OfOrder(Place, -8, KeyUse.Edit, MoveOrWait),
        OfOrder(Ask, 3, KeyUse.Read, (bucket, id, _) => AwaitResult(bucket, id)),
        OfOrder(Withdraw, 3, KeyUse.Edit, (bucket, id, _) => End(bucket, id, Pop.Nothing)),
    ];

    private static BucketCommand OfOrder(string name, int arity, KeyUse use, Func<BucketDraft, RequestId, Arguments, Sliced<RedisReply>> run)
    {
        return new(name, arity, use, RunUnlessEnded);

        async Sliced<RedisReply> RunUnlessEnded(BucketDraft bucket, Arguments args)
        {
            var id = new RequestId((ulong)args.NextInteger(), (ulong)args.NextInteger(), IsRepeat: false);
            return await Receipts.Find(bucket, id) is { } result ? Many(result) : await run(bucket, id, args);
        }
    }

    /// <summary>As in Redis, a client that waits already gets no error when its key takes another type.</summary>
    private static async Sliced<RedisReply> MoveOrWait(BucketDraft bucket, RequestId id, Arguments args)
    {
        var order = new WaitingMove(id, Node: args.Next(), Words: args.Rest());
        var isWaiting = await WaitingMoves.Find(bucket, id.Session) is not null;
        var mayRun = !isWaiting || await WaitingMoves.IsList(bucket, bucket.KeyOf(order.Source));
        if (mayRun && await order.Run(bucket) is not Absent and var result) return await End(bucket, id, result);

        await WaitingMoves.Keep(bucket, order, isNew: !isWaiting);
        return NoResult;
    }

    private static async Sliced<RedisReply> AwaitResult(BucketDraft bucket, RequestId id)
    {
        if (await WaitingMoves.Find(bucket, id.Session) is not null) bucket.Awaited = [WaitingMoves.KeyOf(bucket, id.Session)];
        return NoResult;
    }

    private static async Sliced<RedisReply> End(BucketDraft bucket, RequestId id, RedisReply result)
    {
        await WaitingMoves.Remove(bucket, id.Session);
        if (result is not Absent || bucket.Rules.FencesEarlierAttempts) await Receipts.Keep(bucket, id, [result]);
        return Many([result]);
    }
}
