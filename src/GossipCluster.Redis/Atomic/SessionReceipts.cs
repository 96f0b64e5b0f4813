using System.Globalization;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Redis.Atomic;

/// <summary>Keeps the replies to the last request of each session, in a hidden key that changes together with the request's keys.</summary>
/// <remarks>These are the client sessions of Raft (Ongaro, 2014, section 6.3). A node has as many as it had requests at once.</remarks>
internal static class SessionReceipts
{
    public const int ReplyBytesMax = 1 << 20;

    private static readonly RedisReply Lost = new RedisReply.Failure("UNCERTAIN The command has run, but its reply was lost.");

    // Far longer than a request can run, also with a wrong clock.
    private static readonly TimeSpan SessionTime = TimeSpan.FromHours(1);

    public static Receipts<IReadOnlyList<RedisReply>> Replies { get; } =
        new(Forms.ListOf(RedisReply.Form), replies => replies.Any(HasData));

    /// <summary>The replies of an earlier attempt; null if the request may run. None if it was stopped, or is outdated.</summary>
    public static async Sliced<IReadOnlyList<RedisReply>?> Find(DatabaseDraft bucket, RequestId id)
    {
        if (!bucket.Draft.Rules.FindsReceipts) return null;
        if (await Replies.Load(bucket.Draft, KeyOf(bucket, id)) is not { } receipt || receipt.Number < id.Number) return null;

        return receipt.Number > id.Number ? [] : receipt.Result;
    }

    public static async Sliced Keep(DatabaseDraft bucket, RequestId id, IReadOnlyList<RedisReply> replies)
    {
        var shareBytes = ReplyBytesMax / Math.Max(1, replies.Count);
        if (replies.Sum(reply => reply.Size) > ReplyBytesMax)
            replies = [.. replies.Select(reply => reply.Size <= shareBytes ? reply : Lost)];

        await Replies.Store(bucket.Draft, KeyOf(bucket, id), id.Number, replies, SessionTime);
    }

    private static bool HasData(RedisReply reply) => reply is RedisReply.Aggregate many
        ? many.Items.Any(HasData)
        : reply is not (RedisReply.Whole or RedisReply.Absent) && reply != RedisReply.Ok;

    private static Key KeyOf(DatabaseDraft bucket, RequestId id) =>
        bucket.Key.HiddenSibling(RedisText.WordOf(id.Session.ToString("x", CultureInfo.InvariantCulture)).Span);
}
