using System.Text.Json;
using GossipCluster.Json;
using GossipCluster.Json.Edits;

namespace GossipCluster.Extensions.Devices;

/// <summary>Takes the matches out of a pointer, so that a rule can compare the rest with a constant.</summary>
internal static class ElementPath
{
    /// <summary>The pointer with a star for each match.</summary>
    /// <exception cref="JsonException">A match is malformed.</exception>
    public static string Of(string pointer)
    {
        if (!ElementMatch.IsIn(pointer)) return pointer;

        StepChecks.Require(pointer.AsSpan().Count('/') <= StepChecks.DepthMax, pointer, "is deeper than any document");
        _ = MatchesIn(pointer);
        return string.Join('/', pointer.Split('/').Select(token => ElementMatch.IsToken(token) ? "*" : token));
    }

    public static JsonElement[] MatchesIn(string pointer) =>
        [.. JsonPointer.TokensOf(pointer).Where(token => ElementMatch.IsToken(token)).Select(PatternOf)];

    public static JsonElement PatternOf(string token)
    {
        var match = ElementMatch.Parse(token) ?? throw StepChecks.Malformed(token, """is no match, such as ~={"id":7}""");
        return JsonElement.Parse(match.Pattern?.ToJsonString() ?? "null");
    }
}
