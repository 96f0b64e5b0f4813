using System.Globalization;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Core.Data.Redis;

/// <summary>Translates for nodes of 0.4, which ask for <see cref="ReplyRoom"/> with the text of an error.</summary>
internal static class RoomAsText
{
    private const string Code = "LARGE ";

    public static IReadOnlyList<RedisReply> Write(IReadOnlyList<RedisReply> replies) =>
        replies is [.., RedisReply.RoomNeeded last] ? [.. replies.SkipLast(1), new RedisReply.Failure(TextOf(last.Bytes))] : replies;

    public static OperationError Write(OperationError error) =>
        error.RoomNeeded is { } bytes ? error with { Sentence = TextOf(bytes), RoomNeeded = null } : error;

    public static IReadOnlyList<RedisReply> Read(IReadOnlyList<RedisReply> replies) =>
        replies is [.., RedisReply.Failure last] && BytesIn(last.Text) is { } bytes
            ? [.. replies.SkipLast(1), new RedisReply.RoomNeeded(bytes)]
            : replies;

    public static OperationError Read(OperationError error) => BytesIn(error.Sentence) is { } bytes ? ReplyRoom.RefusalFor(bytes) : error;

    private static string TextOf(long bytes) => string.Create(CultureInfo.InvariantCulture, $"{Code}{bytes}");

    private static long? BytesIn(string text) => text.StartsWith(Code, StringComparison.Ordinal)
        && long.TryParse(text.AsSpan(Code.Length), NumberStyles.None, CultureInfo.InvariantCulture, out var bytes) ? bytes : null;
}
