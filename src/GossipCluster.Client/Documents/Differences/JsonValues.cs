using System.Buffers;
using System.Runtime.InteropServices;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace GossipCluster.Client.Differences;

/// <summary>Compares JSON as a node does: 1.0 equals 1, and the order of members does not count. An undefined value is missing.</summary>
internal static class JsonValues
{
    // A node drops unnecessary escapes too, so most equal values have equal texts.
    private static readonly JsonWriterOptions Readable = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static IEqualityComparer<JsonElement> Comparer { get; } = EqualityComparer<JsonElement>.Create(IsSame, HashOf);

    public static bool IsMissing(this JsonElement value) => value.ValueKind == JsonValueKind.Undefined;

    public static ReadOnlySpan<byte> Text(this JsonElement value) => value.IsMissing() ? [] : JsonMarshal.GetRawUtf8Value(value);

    public static bool IsSame(this JsonElement one, JsonElement other) =>
        one.ValueKind == other.ValueKind && (one.Text().SequenceEqual(other.Text()) || JsonElement.DeepEquals(one, other));

    /// <summary>A member of an object; missing if there is no such member, or no object.</summary>
    public static JsonElement Member(this JsonElement value, string name) =>
        value.ValueKind == JsonValueKind.Object && value.TryGetProperty(name, out var member) ? member : default;

    public static JsonNode? ToNode(this JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object => JsonObject.Create(value),
        JsonValueKind.Array => JsonArray.Create(value),
        _ => JsonValue.Create(value),
    };

    public static JsonElement ToElement(this JsonNode? value)
    {
        if (value is null) return JsonElement.Parse("null"u8);

        var text = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(text, Readable)) value.WriteTo(writer);
        return JsonElement.Parse(text.WrittenSpan);
    }

    private static int HashOf(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object =>
            value.EnumerateObject().Aggregate(0, (hash, member) => hash ^ HashCode.Combine(member.Name, HashOf(member.Value))),
        JsonValueKind.Array => value.EnumerateArray().Aggregate(1, (hash, element) => HashCode.Combine(hash, HashOf(element))),
        JsonValueKind.String => StringComparer.Ordinal.GetHashCode(value.GetString()!),
        JsonValueKind.Number when value.TryGetDecimal(out var exact) && exact != 0 => exact.GetHashCode(),
        JsonValueKind.Number when value.TryGetDouble(out var rounded) => rounded.GetHashCode(),
        _ => (int)value.ValueKind,
    };
}
