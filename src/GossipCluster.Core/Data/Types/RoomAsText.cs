using System.Globalization;

namespace GossipCluster.Core.Data.Types;

/// <summary>A node of 0.5 asks for room for a result with the text of an error, until it knows the version of its peer.</summary>
internal static class RoomAsText
{
    private const string Code = "LARGE ";

    public static OperationError Read(OperationError error) =>
        BytesIn(error.Sentence) is { } bytes ? OperationError.NeedsRoom(bytes) : error;

    public static long? BytesIn(string text) => text.StartsWith(Code, StringComparison.Ordinal)
        && long.TryParse(text.AsSpan(Code.Length), NumberStyles.None, CultureInfo.InvariantCulture, out var bytes) ? bytes : null;
}
