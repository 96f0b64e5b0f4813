using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Json.Conditions;

namespace GossipCluster.Client.Queries;

/// <summary>Compares the values that a class writes as a node does. An undefined element stands for a missing member.</summary>
internal static class Scalars
{
    public static JsonElement Null { get; } = JsonElement.Parse("null");

    public static JsonElement Of(JsonNode? value) => value is null ? Null : JsonElement.Parse(value.ToJsonString());

    /// <summary>Empty for a missing member.</summary>
    public static ReadOnlySpan<byte> TextOf(JsonElement value) =>
        value.ValueKind == JsonValueKind.Undefined ? [] : JsonMarshal.GetRawUtf8Value(value);

    /// <summary>Null if the values are of different kinds, or no scalars.</summary>
    public static int? Compare(JsonElement one, JsonElement other)
    {
        var first = Operand.OfElement.ValueOf(TextOf(one));
        var second = Operand.OfElement.ValueOf(TextOf(other));
        return first[0] == second[0] && first[0] >= IndexValue.Null ? first.SequenceCompareTo(second) : null;
    }
}
