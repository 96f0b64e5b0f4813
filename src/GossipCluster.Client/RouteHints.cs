using System.Globalization;

namespace GossipCluster.Client;

/// <summary>Remembers which node coordinates an atomic bucket, or the writes of a key, so that no other node must forward them.</summary>
/// <remarks>
/// A hint can only save work, because every node serves every request. It names a node by a tag and never by an address. The client learns
/// the tags of its own addresses from their answers, so a hint cannot send a request or a token anywhere else.
/// </remarks>
internal sealed class RouteHints
{
    /// <summary>A request with it gets an answer with it: the tag of the node that answers, that of the coordinator, and a scope.</summary>
    public const string Header = "GossipCluster-Route";

    private const int Count = 4096;
    private const int TagLength = 8;

    // The segments of "/types/TYPE/buckets/BUCKET".
    private const int BucketSegments = 4;

    // Each has the hash of a path in its upper half, and the tag of a node in its lower half. A new hint replaces the one in its place.
    private readonly long[] _hints = new long[Count];

    /// <summary>The tag of the node that should get a request; 0 if any node will do. Reads of a plain key spread over all nodes.</summary>
    public uint For(string pathAndQuery, bool onlyReads)
    {
        var ofBucket = Find(BucketOf(pathAndQuery));
        return ofBucket != 0 || onlyReads ? ofBucket : Find(PathOf(pathAndQuery));
    }

    /// <summary>Takes the hint of an answer. Returns the tag of the node that has answered; 0 if it has sent none.</summary>
    public uint Note(string pathAndQuery, HttpResponseMessage response)
    {
        var text = response.Headers.NonValidated.TryGetValues(Header, out var values) ? values.ToString().AsSpan() : [];
        if (text.Length <= 2 * (TagLength + 1)) return 0;

        var scope = text.EndsWith(" bucket", StringComparison.Ordinal) ? BucketOf(pathAndQuery) : PathOf(pathAndQuery);
        Store(scope, TagOf(text[(TagLength + 1)..]));
        return TagOf(text);
    }

    private static uint TagOf(ReadOnlySpan<char> text) =>
        uint.TryParse(text[..TagLength], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var tag) ? tag : 0;

    private static ReadOnlySpan<char> PathOf(string pathAndQuery) =>
        pathAndQuery.IndexOf('?') is >= 0 and var end ? pathAndQuery.AsSpan(0, end) : pathAndQuery;

    private static ReadOnlySpan<char> BucketOf(string pathAndQuery)
    {
        var path = PathOf(pathAndQuery);
        var slashes = 0;
        for (var place = 0; place < path.Length; place++)
        {
            if (path[place] == '/' && ++slashes > BucketSegments) return path[..place];
        }

        return path;
    }

    private uint Find(ReadOnlySpan<char> path)
    {
        var hash = string.GetHashCode(path, StringComparison.Ordinal);
        var hint = Volatile.Read(ref _hints[(uint)hash % Count]);
        return (int)(hint >> 32) == hash ? (uint)hint : 0;
    }

    private void Store(ReadOnlySpan<char> path, uint tag)
    {
        var hash = string.GetHashCode(path, StringComparison.Ordinal);
        Volatile.Write(ref _hints[(uint)hash % Count], ((long)hash << 32) | tag);
    }
}
