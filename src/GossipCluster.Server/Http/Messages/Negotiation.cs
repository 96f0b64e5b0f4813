using Microsoft.Net.Http.Headers;

namespace GossipCluster.Node.Http.Messages;

/// <summary>Reads which formats a client accepts. Headers that cannot be parsed exclude nothing.</summary>
internal static class Negotiation
{
    public const string Json = "application/json";
    public const string JsonLines = "application/x-ndjson";
    public const string EventStream = "text/event-stream";
    public const string Problem = "application/problem+json";

    /// <summary>True if the Accept header allows <c>application/json</c> or is missing.</summary>
    public static bool AcceptsJson(HttpRequest request) => request.Headers.Accept is [] or ["*/*" or Json or ""] || Quality(request, Json) > 0;

    /// <summary>True if the client accepts <c>application/problem+json</c> by name.</summary>
    public static bool WantsProblem(HttpRequest request) => request.Headers.Accept.Any(value => value?.Contains(Problem, StringComparison.OrdinalIgnoreCase) == true);

    /// <summary>True if the Accept header is there and prefers the first media type to the second.</summary>
    public static bool Prefers(HttpRequest request, string mediaType, string other) => request.Headers.Accept.Count > 0 && Quality(request, mediaType) > Quality(request, other);

    /// <summary>The quality that the Accept header gives to a media type, 0 to 1. The most specific range that matches decides.</summary>
    public static double Quality(HttpRequest request, string mediaType)
    {
        var accepted = request.GetTypedHeaders().Accept;
        if (accepted.Count == 0) return 1;
        var best = accepted.Where(range => range.MatchesMediaType(mediaType)).MinBy(range => range.MatchesAllTypes ? 2 : range.MatchesAllSubTypes ? 1 : 0);
        return best is null ? 0 : best.Quality ?? 1;
    }

    /// <summary>True if the client accepts gzip.</summary>
    public static bool AcceptsGzip(HttpRequest request)
    {
        var accepted = request.GetTypedHeaders().AcceptEncoding;
        return (Find("gzip") ?? Find("*")) is { Quality: not 0.0 };

        StringWithQualityHeaderValue? Find(string name) => accepted.FirstOrDefault(encoding => encoding.Value.Equals(name, StringComparison.OrdinalIgnoreCase));
    }
}
