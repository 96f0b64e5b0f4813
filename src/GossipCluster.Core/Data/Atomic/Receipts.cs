using System.Globalization;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Redis;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Atomic;

/// <summary>Keeps the replies to the last request of each session, in a hidden key that changes together with the request's keys.</summary>
/// <remarks>These are the client sessions of Raft (Ongaro, 2014, section 6.3). A node has as many as it had requests at once.</remarks>
internal static class Receipts
{
    private const int ReplyBytesMax = 1 << 20;

    private static readonly RedisReply Lost = new RedisReply.Failure("UNCERTAIN The command has run, but its reply was lost.");

    // An hour: far longer than a request can run, also with a wrong clock.
    private static readonly ReadOnlyMemory<byte>[] Expiry = [RedisText.WordOf("EX"), RedisText.WordOf(3600)];

    private static readonly Form<(ulong Number, IReadOnlyList<RedisReply> Replies)> Form = Forms.Versioned("a receipt", 1, Forms.Fields(
        Forms.Varint, Forms.ListOf(RedisReply.Form), (number, replies) => (Number: number, Replies: replies), receipt => receipt));

    /// <summary>The replies of an earlier attempt; null if the request may run. There are none if a later request has ended it.</summary>
    public static async Sliced<IReadOnlyList<RedisReply>?> Find(BucketDraft bucket, RequestId id)
    {
        var read = await bucket.Run(KeyCommand.All["GET"], KeyOf(bucket, id), []);
        if (!bucket.Rules.FindsReceipts || read.Replies is not [RedisReply.Bulk stored]) return null;
        if (!Form.TryRead(stored.Bytes.Span, out var receipt, out _) || receipt.Number < id.Number) return null;
        return receipt.Number == id.Number ? receipt.Replies : [];
    }

    public static async Sliced Keep(BucketDraft bucket, RequestId id, IReadOnlyList<RedisReply> replies)
    {
        if (replies.Sum(reply => reply.Size) > ReplyBytesMax) replies = [.. replies.Select(Shorten)];

        var receipt = new WireWriter();
        Form.Write(receipt, (id.Number, replies));
        await bucket.Run(KeyCommand.All["SET"], KeyOf(bucket, id), [receipt.ToArray(), .. Expiry]);

        RedisReply Shorten(RedisReply reply) => reply.Size <= ReplyBytesMax / replies.Count || reply is RedisReply.Failure ? reply : Lost;
    }

    private static Key KeyOf(BucketDraft bucket, RequestId id) =>
        bucket.Key.HiddenSibling(RedisText.WordOf(id.Session.ToString("x", CultureInfo.InvariantCulture)).Span);
}
