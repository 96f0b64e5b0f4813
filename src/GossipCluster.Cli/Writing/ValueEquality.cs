using System.Text.Json;

namespace GossipCluster.Cli.Writing;

/// <summary>Says whether a key has a value already, so that it need not be written.</summary>
internal static class ValueEquality
{
    /// <summary>A document keeps the text of its numbers, so 1.5 differs from 1.50 there.</summary>
    public static bool Holds(string? datatype, JsonElement one, JsonElement other) =>
        datatype == "document" ? HaveSameText(one, other) : JsonElement.DeepEquals(one, other);

    private static bool HaveSameText(JsonElement one, JsonElement other) => one.ValueKind == other.ValueKind && one.ValueKind switch
    {
        JsonValueKind.Object => one.GetPropertyCount() == other.GetPropertyCount()
            && ByName(one).Zip(ByName(other)).All(pair => HaveSameText(pair.First, pair.Second)),
        JsonValueKind.Array => one.GetArrayLength() == other.GetArrayLength()
            && one.EnumerateArray().Zip(other.EnumerateArray()).All(pair => HaveSameText(pair.First, pair.Second)),
        JsonValueKind.Number => one.GetRawText() == other.GetRawText(),
        _ => JsonElement.DeepEquals(one, other),
    };

    private static bool HaveSameText(JsonProperty one, JsonProperty other) =>
        one.NameEquals(other.Name) && HaveSameText(one.Value, other.Value);

    private static IEnumerable<JsonProperty> ByName(JsonElement json) =>
        json.EnumerateObject().OrderBy(member => member.Name, StringComparer.Ordinal);
}
