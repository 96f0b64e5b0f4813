using System.Text;
using System.Text.Unicode;

namespace GossipCluster.Node.Http.Messages;

/// <summary>The decoded names in the path of a request. Routing sees placeholders in their place.</summary>
/// <remarks>
/// The path is split at '/' before it is decoded, so that a name may contain any character, even '/'. Empty segments are dropped, '+' means a space, and '..' is an ordinary
/// name. The server's decoded path cannot be used: it does not distinguish %2F from %252F, and its dot segments are removed.
/// </remarks>
internal sealed class RequestPath
{
    /// <summary>The path of one datum, as routing sees it.</summary>
    public const string Datum = "/types/-/buckets/-/datatypes/-";

    /// <summary>The same for a document as bare JSON.</summary>
    public const string Document = "/types/-/buckets/-/documents/-";

    /// <summary>The same for a batch in an atomic bucket.</summary>
    public const string AtomicBatch = "/types/-/buckets/-/batch";

    /// <summary>The same for a query.</summary>
    public const string Query = "/types/-/buckets/-/query";

    private const string Unknown = "/-";

    /// <summary>The bucket type; empty if the path has none.</summary>
    public string Type { get; private init; } = string.Empty;

    /// <summary>The bucket; empty if the path has none.</summary>
    public string Bucket { get; private init; } = string.Empty;

    /// <summary>The key; empty if the path has none.</summary>
    public string Key { get; private init; } = string.Empty;

    /// <summary>The names in the path of a request.</summary>
    public static RequestPath Of(HttpContext http) => http.Features.Get<RequestPath>()!;

    /// <summary>Splits the target of a request.</summary>
    /// <param name="target">The target as the client sent it.</param>
    /// <param name="names">The names; null for a path without names.</param>
    /// <param name="routed">The path for routing; null to use the path as the server decoded it.</param>
    /// <returns>Null, or the error.</returns>
    public static Refusal? Split(string target, out RequestPath? names, out PathString? routed)
    {
        (names, routed) = (null, null);
        var path = PathPart(target);
        if (IsPlain(path)) return null;

        Span<string?> segments = [null, null, null, null, null, null, null];
        var count = 0;
        var isEncodedSlash = false;
        StringBuilder? all = null;
        var isOurs = false;
        foreach (var range in path.Split('/'))
        {
            var raw = path[range];
            if (raw.IsEmpty) continue;
            if (Decode(raw) is not { } segment) return new Refusal(400, "bad-path", "The path contains an invalid percent escape or is not UTF-8.");
            if (count == 0) isOurs = segment == "types";

            // Routing ignores case, but names follow here.
            if (count == 0 && !isOurs && segment.Equals("types", StringComparison.OrdinalIgnoreCase))
            {
                routed = Unknown;
                return null;
            }

            if (count < segments.Length) segments[count] = segment;
            if (!isOurs)
            {
                isEncodedSlash |= segment.Contains('/', StringComparison.Ordinal);
                (all ??= new StringBuilder()).Append('/').Append(segment);
            }

            count++;
        }

        if (!isOurs)
        {
            routed = new PathString(isEncodedSlash ? Unknown : all?.ToString() ?? "/");
            return null;
        }

        routed = new PathString(Shape(segments, count));
        names = new RequestPath
        {
            Type = segments[1] ?? string.Empty,
            Bucket = segments[3] ?? string.Empty,
            Key = segments[5] ?? string.Empty,
        };
        return null;
    }

    private static string Shape(ReadOnlySpan<string?> segments, int count) => (count, segments[2], segments[4]) switch
    {
        (1, _, _) => "/types",
        (2, _, _) => "/types/-",
        (3, "props", _) => "/types/-/props",
        (3, "watch", _) => "/types/-/watch",
        (3, "duplicates", _) => "/types/-/duplicates",
        (3, "buckets", _) => "/types/-/buckets",
        (5, "buckets", "props") => "/types/-/buckets/-/props",
        (5, "buckets", "keys") => "/types/-/buckets/-/keys",
        (6, "buckets", "keys") => "/types/-/buckets/-/keys/-",
        (5, "buckets", "query") => Query,
        (5, "buckets", "deletions") => "/types/-/buckets/-/deletions",
        (5, "buckets", "duplicates") => "/types/-/buckets/-/duplicates",
        (5, "buckets", "batch") => AtomicBatch,
        (5, "buckets", "snapshot") => "/types/-/buckets/-/snapshot",
        (5, "buckets", "sync") => "/types/-/buckets/-/sync",
        (5, "buckets", "devices") => "/types/-/buckets/-/devices",
        (5, "buckets", "restores") => "/types/-/buckets/-/restores",
        (5, "buckets", "migrations") => "/types/-/buckets/-/migrations",
        (5, "buckets", "resolutions") => "/types/-/buckets/-/resolutions",
        (5, "buckets", "watch") => "/types/-/buckets/-/watch",
        (7, "buckets", "keys") when segments[6] == "watch" => "/types/-/buckets/-/keys/-/watch",
        (7, "buckets", "keys") when segments[6] == "replicas" => "/types/-/buckets/-/keys/-/replicas",
        (5, "buckets", "datatypes") => "/types/-/buckets/-/datatypes",
        (6, "buckets", "datatypes") => Datum,
        (6, "buckets", "documents") => Document,
        _ => Unknown,
    };

    /// <summary>The path of a target. Proxies send targets in absolute form, with scheme and host.</summary>
    private static ReadOnlySpan<char> PathPart(string target)
    {
        var path = target.AsSpan();
        if (path.IndexOfAny('?', '#') is >= 0 and var end) path = path[..end];
        if (path.StartsWith('/')) return path;
        var authority = path.IndexOf("://", StringComparison.Ordinal);
        if (authority < 0) return path;
        path = path[(authority + 3)..];
        return path.IndexOf('/') is >= 0 and var start ? path[start..] : "/";
    }

    /// <summary>True if the path contains no names and nothing that the server decodes differently.</summary>
    private static bool IsPlain(ReadOnlySpan<char> path) =>
        !path.StartsWith("/types", StringComparison.OrdinalIgnoreCase) && path.IndexOfAny('%', '+') < 0
        && path.IndexOf("//", StringComparison.Ordinal) < 0 && path.IndexOf("/.", StringComparison.Ordinal) < 0;

    /// <summary>Decodes a segment. Returns null if an escape is invalid or the result is not UTF-8.</summary>
    private static string? Decode(ReadOnlySpan<char> raw)
    {
        if (raw.IndexOfAny('%', '+') < 0 && Ascii.IsValid(raw)) return raw switch { "types" => "types", "buckets" => "buckets", "datatypes" => "datatypes", _ => raw.ToString() };
        var bytes = raw.Length <= 512 ? stackalloc byte[512] : new byte[raw.Length];
        var length = 0;
        for (var i = 0; i < raw.Length; i++)
        {
            var c = raw[i];
            if (c == '%')
            {
                if (i + 2 >= raw.Length || !char.IsAsciiHexDigit(raw[i + 1]) || !char.IsAsciiHexDigit(raw[i + 2])) return null;
                Convert.FromHexString(raw.Slice(i + 1, 2), bytes[length++..], out _, out _);
                i += 2;
            }
            else if (char.IsAscii(c))
            {
                bytes[length++] = c == '+' ? (byte)' ' : (byte)c;
            }
            else
            {
                return null;
            }
        }

        return Utf8.IsValid(bytes[..length]) ? Encoding.UTF8.GetString(bytes[..length]) : null;
    }
}
