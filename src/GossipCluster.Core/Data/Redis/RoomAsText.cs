using System.Globalization;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Core.Data.Redis;

/// <summary>A node of 0.5 asks for <see cref="ReplyRoom"/> with the text of an error, until it knows the version of its peer.</summary>
internal static class RoomAsText
{
    private const string Code = "LARGE ";

    public static IReadOnlyList<RedisReply> Read(IReadOnlyList<RedisReply> replies) =>
        replies is [.., RedisReply.Failure last] && BytesIn(last.Text) is { } bytes
            ? [.. replies.SkipLast(1), new RedisReply.RoomNeeded(bytes)]
            : replies;

    public static OperationError Read(OperationError error) => BytesIn(error.Sentence) is { } bytes ? ReplyRoom.RefusalFor(bytes) : error;

    private static long? BytesIn(string text) => text.StartsWith(Code, StringComparison.Ordinal)
        && long.TryParse(text.AsSpan(Code.Length), NumberStyles.None, CultureInfo.InvariantCulture, out var bytes) ? bytes : null;
}
