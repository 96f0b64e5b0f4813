using System.Globalization;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Documents.Data;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Http.Server;
using Microsoft.Extensions.Primitives;
using Microsoft.Net.Http.Headers;

namespace GossipCluster.Node.Http.Data;

/// <summary>The headers If-Match and If-None-Match of a write (RFC 9110, section 13), as tags. Null for a missing header.</summary>
internal readonly record struct Conditions(IReadOnlyList<ulong>? IfMatch, IReadOnlyList<ulong>? IfNoneMatch)
{
    private static readonly Refusal Malformed = new(400, "bad-condition",
        $"If-Match and If-None-Match take *, or up to {Operation.Conditional.TagsMax} values of the header ETag with their quotes.");

    private static readonly Refusal NeverMatches = new(412, "condition-failed",
        "The condition failed: If-Match has no tag that a node returns. Send the header ETag of a read.");

    private static readonly Refusal OnlyWeak = NeverMatches with
    {
        Sentence = "The condition failed: a weak tag never matches. A proxy that compresses answers adds W/ to the ETag. Remove it.",
    };

    private static readonly Refusal NotHere = Malformed with
    {
        Sentence = "Nothing was changed: this resource takes no If-Match or If-None-Match. Only writes and deletes of one key do.",
    };

    public static Refusal InBatch { get; } =
        Malformed with { Sentence = "A batch takes no conditions. Send each such write by itself, or use an atomic batch." };

    public static string ETagOf(DataValue value) => string.Create(CultureInfo.InvariantCulture, $"\"{ValueTag.Of(value):x16}\"");

    public static bool AreIn(HttpRequest request) => request.Headers.IfMatch.Count + request.Headers.IfNoneMatch.Count > 0;

    /// <summary>A middleware that refuses a change with conditions, unless its endpoint has declared that it checks them.</summary>
    public static Task RefuseUncheckedAsync(HttpContext http, RequestDelegate next)
    {
        var request = http.Request;
        if (!AreIn(request) || HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method)) return next(http);
        if (http.GetEndpoint() is not RouteEndpoint route || route.TakesConditions()) return next(http);
        return (route.RoutePattern.RawText == "/batch" ? InBatch : NotHere).ExecuteAsync(http);
    }

    public static Refusal? Parse(HttpRequest request, out Conditions conditions) =>
        Parse(request.Headers.IfMatch, request.Headers.IfNoneMatch, out conditions);

    public static Refusal? Parse(StringValues ifMatchTags, StringValues ifNoneMatchTags, out Conditions conditions)
    {
        conditions = default;
        if (!TryParse(ifMatchTags, takesWeak: false, out var ifMatch)) return Malformed;
        if (!TryParse(ifNoneMatchTags, takesWeak: true, out var ifNoneMatch)) return Malformed;

        // "The key has changed" would send the client into a loop of reads and writes.
        if (ifMatch is []) return ifMatchTags.ToString().Contains("W/\"", StringComparison.Ordinal) ? OnlyWeak : NeverMatches;
        conditions = new Conditions(ifMatch, ifNoneMatch);
        return null;
    }

    /// <summary>Makes a write decide if it has conditions or guards, or if the request or its bucket asks for that.</summary>
    public WriteCommand ApplyTo(WriteCommand write, bool decides)
    {
        var hasGuards = write.Operation is EditDocument { MustDecide: true };
        if (!decides && !hasGuards && IfMatch is null && IfNoneMatch is null) return write;

        var conditional = new Operation.Conditional(write.Operation) { IfMatch = IfMatch, IfNoneMatch = IfNoneMatch };
        return write with { Operation = conditional, Deciding = Deciding.Always };
    }

    /// <summary>Leaves out the tags that no value has.</summary>
    private static bool TryParse(StringValues header, bool takesWeak, out List<ulong>? tags)
    {
        tags = null;
        if (header.Count == 0) return true;
        if (!EntityTagHeaderValue.TryParseStrictList(header, out var given)) return false;
        if (given.Count is 0 or > Operation.Conditional.TagsMax) return false;
        tags = [];
        foreach (var one in given)
        {
            // Some proxies append the encoding when they compress an answer, as in "1f-gzip". The value is the same.
            var text = one.Tag.AsSpan().Trim('"');
            if (text.IndexOf('-') is > 0 and var end) text = text[..end];
            var isNumber = ulong.TryParse(text, NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var tag);
            if (one.Tag == "*") tags.Add(ValueTag.Any);
            else if (isNumber && tag != ValueTag.Any && (takesWeak || !one.IsWeak)) tags.Add(tag);
        }

        return true;
    }
}
