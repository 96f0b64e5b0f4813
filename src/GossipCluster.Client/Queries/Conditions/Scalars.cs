using System.Text.Json;
using System.Text.Json.Nodes;

namespace GossipCluster.Client.Queries;

/// <summary>Compares the values that a class writes as a node does. An undefined element stands for a missing member.</summary>
internal static class Scalars
{
    public static JsonElement Null { get; } = JsonElement.Parse("null");

    public static JsonElement Of(JsonNode? value) => value is null ? Null : JsonElement.Parse(value.ToJsonString());

    public static string Fold(string text, bool ignoresCase) => ignoresCase ? text.ToUpperInvariant().ToLowerInvariant() : text;

    /// <summary>Null if the values are of different kinds, or no scalars.</summary>
    public static int? Compare(JsonElement one, JsonElement other, bool ignoresCase = false) => (one.ValueKind, other.ValueKind) switch
    {
        (JsonValueKind.Null, JsonValueKind.Null) => 0,
        (JsonValueKind.True or JsonValueKind.False, JsonValueKind.True or JsonValueKind.False) =>
            one.GetBoolean().CompareTo(other.GetBoolean()),
        (JsonValueKind.Number, JsonValueKind.Number) => CompareNumbers(one, other),
        (JsonValueKind.String, JsonValueKind.String) when MomentOf(one) is { } first && MomentOf(other) is { } second =>
            first.CompareTo(second),
        (JsonValueKind.String, JsonValueKind.String) =>
            string.CompareOrdinal(Fold(one.GetString()!, ignoresCase), Fold(other.GetString()!, ignoresCase)),
        _ => null,
    };

    /// <summary>A double has the greater range, and a decimal has more digits.</summary>
    private static int CompareNumbers(JsonElement one, JsonElement other)
    {
        var rough = one.GetDouble().CompareTo(other.GetDouble());
        return rough == 0 && one.TryGetDecimal(out var first) && other.TryGetDecimal(out var second) ? first.CompareTo(second) : rough;
    }

    private static DateTime? MomentOf(JsonElement text)
    {
        if (text.TryGetDateTime(out var time) && time.Kind != DateTimeKind.Local) return time;
        return text.TryGetDateTimeOffset(out var moment) ? moment.UtcDateTime : null;
    }
}
