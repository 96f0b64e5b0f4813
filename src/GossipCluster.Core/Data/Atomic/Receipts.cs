using System.Globalization;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Redis;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Atomic;

/// <summary>Keeps the replies to the last request of each session, in a hidden key that changes together with the request's keys.</summary>
/// <remarks>These are the client sessions of Raft (Ongaro, 2014, section 6.3). A node has as many as it had requests at once.</remarks>
internal static class Receipts
{
    public const int ReplyBytesMax = 1 << 20;

    private static readonly RedisReply Lost = new RedisReply.Failure("UNCERTAIN The command has run, but its reply was lost.");

    // Far longer than a request can run, also with a wrong clock.
    private static readonly TimeSpan SessionTime = TimeSpan.FromHours(1);

    private static readonly Form<(ulong Number, IReadOnlyList<RedisReply> Replies)> Form = Forms.Versioned("a receipt", 1, Forms.Fields(
        Forms.Varint, Forms.ListOf(RedisReply.Form), (number, replies) => (Number: number, Replies: replies), receipt => receipt));

    /// <summary>The replies of an earlier attempt; null if the request may run. None if it was stopped, or is outdated.</summary>
    public static async Sliced<IReadOnlyList<RedisReply>?> Find(BucketDraft bucket, RequestId id)
    {
        if (!bucket.Rules.FindsReceipts || await Load(bucket, KeyOf(bucket, id)) is not { } receipt || receipt.Number < id.Number)
            return null;

        return receipt.Number > id.Number ? [] : receipt.Replies;
    }

    public static async Sliced Keep(BucketDraft bucket, RequestId id, IReadOnlyList<RedisReply> replies)
    {
        var shareBytes = ReplyBytesMax / Math.Max(1, replies.Count);
        if (replies.Sum(reply => reply.Size) > ReplyBytesMax)
            replies = [.. replies.Select(reply => reply.Size <= shareBytes ? reply : Lost)];

        await Store(bucket, KeyOf(bucket, id), id.Number, replies, SessionTime);
    }

    /// <summary>What <see cref="Store"/> has written; null if nothing.</summary>
    public static async Sliced<(ulong Number, IReadOnlyList<RedisReply> Replies)?> Load(BucketDraft bucket, Key key)
    {
        var read = await bucket.Run(KeyCommand.All["GET"], key, []);
        return read.Replies is [RedisReply.Bulk stored] && Form.TryRead(stored.Bytes.Span, out var receipt, out _) ? receipt : null;
    }

    /// <summary>The number of the request whose replies a key keeps, if these can contain values of clients; otherwise null.</summary>
    public static ulong? RequestWithDataIn(Replica replica, Key key)
    {
        if (!key.IsHidden || replica.Durable.TreeOf(key) is not { IsEmpty: false } tree) return null;

        var view = new KeyView(tree, replica.Table, replica.Now());
        if (view.End is null || view.ReadRegister(KeyView.PathOf(DataType.Register)) is not { } stored) return null;
        return Form.TryRead(stored.Span, out var receipt, out _) && receipt.Replies.Any(HasData) ? receipt.Number : null;

        static bool HasData(RedisReply reply) => reply is RedisReply.Aggregate many
            ? many.Items.Any(HasData)
            : reply is not (RedisReply.Whole or RedisReply.Absent) && reply != RedisReply.Ok;
    }

    /// <summary>Returns false if the replies are too large for one value.</summary>
    public static async Sliced<bool> Store(BucketDraft bucket, Key key, ulong number, IReadOnlyList<RedisReply> replies, TimeSpan time)
    {
        var receipt = new WireWriter();
        Form.Write(receipt, (number, replies));
        ReadOnlyMemory<byte>[] args = [receipt.ToArray(), RedisText.WordOf("EX"), RedisText.WordOf((long)time.TotalSeconds)];
        return (await bucket.Run(KeyCommand.All["SET"], key, args)).Error is null;
    }

    private static Key KeyOf(BucketDraft bucket, RequestId id) =>
        bucket.Key.HiddenSibling(RedisText.WordOf(id.Session.ToString("x", CultureInfo.InvariantCulture)).Span);
}
