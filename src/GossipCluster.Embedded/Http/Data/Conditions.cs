using System.Globalization;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards;
using GossipCluster.Node.Http.Messages;
using Microsoft.Extensions.Primitives;
using Microsoft.Net.Http.Headers;

namespace GossipCluster.Node.Http.Data;

/// <summary>The headers If-Match and If-None-Match of a write (RFC 9110, section 13), as tags. Null for a missing header.</summary>
internal readonly record struct Conditions(IReadOnlyList<ulong>? IfMatch, IReadOnlyList<ulong>? IfNoneMatch)
{
    private static readonly Refusal Malformed = new(400, "bad-condition",
        $"If-Match and If-None-Match take *, or up to {Operation.Conditional.TagsMax} values of the header ETag with their quotes.");

    public static Refusal InBatch { get; } = Malformed with { Sentence = "A batch takes no conditions. Send each such write by itself." };

    public static string ETagOf(DataValue value) => string.Create(CultureInfo.InvariantCulture, $"\"{ValueTag.Of(value):x16}\"");

    public static bool AreIn(HttpRequest request) => request.Headers.IfMatch.Count + request.Headers.IfNoneMatch.Count > 0;

    public static Refusal? Parse(HttpRequest request, out Conditions conditions)
    {
        conditions = default;
        if (!TryParse(request.Headers.IfMatch, takesWeak: false, out var ifMatch)) return Malformed;
        if (!TryParse(request.Headers.IfNoneMatch, takesWeak: true, out var ifNoneMatch)) return Malformed;
        conditions = new Conditions(ifMatch, ifNoneMatch);
        return null;
    }

    /// <summary>Makes a write decide if it has conditions, or if the request or its bucket asks for that.</summary>
    public WriteCommand ApplyTo(WriteCommand write, bool decides) => !decides && IfMatch is null && IfNoneMatch is null ? write : write with
    {
        Operation = new Operation.Conditional(write.Operation) { IfMatch = IfMatch, IfNoneMatch = IfNoneMatch },
        Deciding = Deciding.Always,
    };

    /// <summary>Leaves out the tags that no value has.</summary>
    private static bool TryParse(StringValues header, bool takesWeak, out List<ulong>? tags)
    {
        tags = null;
        if (header.Count == 0) return true;
        if (!EntityTagHeaderValue.TryParseStrictList(header, out var given) || given.Count > Operation.Conditional.TagsMax) return false;
        tags = [];
        foreach (var one in given)
        {
            var isNumber = ulong.TryParse(one.Tag.AsSpan().Trim('"'), NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var tag);
            if (one.Tag == "*") tags.Add(ValueTag.Any);
            else if (isNumber && tag != ValueTag.Any && (takesWeak || !one.IsWeak)) tags.Add(tag);
        }

        return true;
    }
}
