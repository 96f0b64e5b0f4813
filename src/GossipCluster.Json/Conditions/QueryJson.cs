using System.Text;
using System.Text.Json;

namespace GossipCluster.Json.Conditions;

/// <summary>Reads the JSON in a query. Every fault becomes a <see cref="FormatException"/>.</summary>
internal static class QueryJson
{
    public const int BytesMax = 64 << 10;

    private const int DepthMax = 48;

    public static T Read<T>(string text, Func<JsonElement, T> read)
    {
        if (Encoding.UTF8.GetByteCount(text) > BytesMax) throw new FormatException($"it has more than {BytesMax} bytes");

        var utf8 = Encoding.UTF8.GetBytes(text);
        Check(utf8);
        return read(JsonElement.Parse(utf8));
    }

    public static JsonElement.ObjectEnumerator MembersOf(JsonElement json, string what) =>
        json.ValueKind == JsonValueKind.Object ? json.EnumerateObject() : throw new FormatException($"{what} must be a JSON object");

    public static JsonElement.ArrayEnumerator ElementsOf(JsonProperty member) =>
        member.Value.ValueKind == JsonValueKind.Array
            ? member.Value.EnumerateArray()
            : throw new FormatException($"'{member.Name}' must be an array");

    /// <summary>Half of a surrogate pair shows only when its string is read.</summary>
    private static void Check(byte[] utf8)
    {
        try
        {
            var json = new Utf8JsonReader(utf8, new JsonReaderOptions { MaxDepth = DepthMax });
            while (json.Read())
            {
                if (json.ValueIsEscaped) _ = json.GetString();
            }
        }
        catch (Exception invalid) when (invalid is JsonException or InvalidOperationException)
        {
            throw new FormatException($"it is no valid JSON. {invalid.Message.TrimEnd('.')}", invalid);
        }
    }
}
