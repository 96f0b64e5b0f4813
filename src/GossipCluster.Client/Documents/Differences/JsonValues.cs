using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace GossipCluster.Client.Differences;

/// <summary>Compares JSON as a node does: 1.0 equals 1, and the order of members does not count. An undefined value is missing.</summary>
internal static class JsonValues
{
    // Each member is searched among all others.
    private const int SearchedMembersMax = 24;

    public static IEqualityComparer<JsonElement> Comparer { get; } = EqualityComparer<JsonElement>.Create(IsSame, HashOf);

    public static bool IsMissing(this JsonElement value) => value.ValueKind == JsonValueKind.Undefined;

    public static ReadOnlySpan<byte> Text(this JsonElement value) => value.IsMissing() ? [] : JsonMarshal.GetRawUtf8Value(value);

    public static bool IsSame(this JsonElement one, JsonElement other) =>
        one.ValueKind == other.ValueKind && (one.Text().SequenceEqual(other.Text()) || HasSameContent(one, other));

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

        using var scratch = JsonScratch.Take();
        value.WriteTo(scratch.Writer);
        return scratch.Finish();
    }

    /// <summary>Null if the serializer refuses the value, for example because it is nested too deeply.</summary>
    public static JsonElement? TryWrite(object? value, JsonTypeInfo contract)
    {
        try
        {
            using var scratch = JsonScratch.Take();
            JsonSerializer.Serialize(scratch.Writer, value, contract);
            return scratch.Finish();
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>A node sorts members. For another order, <see cref="JsonElement.DeepEquals"/> would build a dictionary.</summary>
    private static bool HasSameContent(JsonElement one, JsonElement other)
    {
        if (one.ValueKind != JsonValueKind.Object || one.GetPropertyCount() > SearchedMembersMax) return JsonElement.DeepEquals(one, other);
        if (one.GetPropertyCount() != other.GetPropertyCount()) return false;

        // Only a converter can write a name twice. The other object then has a name that this one lacks.
        return HasNamesOf(one, other, comparesValues: false) && HasNamesOf(other, one, comparesValues: true);
    }

    private static bool HasNamesOf(JsonElement searched, JsonElement named, bool comparesValues)
    {
        foreach (var member in named.EnumerateObject())
        {
            var name = JsonMarshal.GetRawUtf8PropertyName(member);
            var isEscaped = name.Contains((byte)'\\');
            var isFound = isEscaped ? searched.TryGetProperty(member.Name, out var twin) : searched.TryGetProperty(name, out twin);
            if (!isFound || (comparesValues && !member.Value.IsSame(twin))) return false;
        }

        return true;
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
