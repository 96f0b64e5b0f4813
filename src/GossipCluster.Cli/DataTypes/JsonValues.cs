using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Unicode;
using GossipCluster.Redis;

namespace GossipCluster.Cli.DataTypes;

/// <summary>Reads the parts of a value. Anything else throws <see cref="InvalidDataException"/>.</summary>
internal static class JsonValues
{
    public static long Whole(JsonElement json, string what) =>
        json.ValueKind == JsonValueKind.Number && json.TryGetInt64(out var number) ? number
        : throw Wrong(json, what, "a whole number of at most 64 bits");

    public static bool Flag(JsonElement json, string what) =>
        json.ValueKind is JsonValueKind.True or JsonValueKind.False ? json.GetBoolean() : throw Wrong(json, what, "true or false");

    public static string Text(JsonElement json, string what)
    {
        try
        {
            return json.ValueKind == JsonValueKind.String ? json.GetString()! : throw Wrong(json, what, "a string");
        }
        catch (InvalidOperationException)
        {
            throw Wrong(json, what, "valid Unicode");
        }
    }

    /// <summary>Reads a string, or <c>{"base64":"/w=="}</c>.</summary>
    public static byte[] Bytes(JsonElement json, string what) =>
        json.ValueKind == JsonValueKind.String ? Encoding.UTF8.GetBytes(Text(json, what))
        : json.ValueKind == JsonValueKind.Object && json.GetPropertyCount() == 1 && json.TryGetProperty("base64", out var text)
            && text.ValueKind == JsonValueKind.String && text.TryGetBytesFromBase64(out var bytes) ? bytes
        : throw Wrong(json, what, """a string or {"base64":"…"}""");

    /// <summary>The reverse of <see cref="Bytes"/>.</summary>
    public static JsonNode Of(ReadOnlySpan<byte> bytes) =>
        Utf8.IsValid(bytes) ? Encoding.UTF8.GetString(bytes) : new JsonObject { ["base64"] = Convert.ToBase64String(bytes) };

    public static JsonElement.ArrayEnumerator Items(JsonElement json, string what) =>
        json.ValueKind == JsonValueKind.Array ? json.EnumerateArray() : throw Wrong(json, what, "an array");

    public static JsonElement.ObjectEnumerator Fields(JsonElement json, string what) =>
        json.ValueKind == JsonValueKind.Object ? json.EnumerateObject() : throw Wrong(json, what, "an object");

    /// <summary>Reads the members of a sorted set. Two scores for one member would leave it open which one counts.</summary>
    public static List<(byte[] Name, double Score)> Scores(JsonElement json, string what)
    {
        var (members, names) = (new List<(byte[], double)>(), new HashSet<string>(StringComparer.Ordinal));
        foreach (var pair in Items(json, what))
        {
            if (pair.ValueKind != JsonValueKind.Array || pair.GetArrayLength() != 2 || ScoreOf(pair[1]) is not { } score)
                throw Wrong(pair, "A member", """a name and a score, such as ["ann",1.5]""");
            var name = Bytes(pair[0], "A member");
            if (!names.Add(Encoding.Latin1.GetString(name))) throw Wrong(pair, "A member", "in the sorted set only once");
            members.Add((name, score));
        }

        return members;
    }

    private static double? ScoreOf(JsonElement json) => RedisText.RealOf(Encoding.UTF8.GetBytes(json.GetRawText().Trim('"')));

    private static InvalidDataException Wrong(JsonElement json, string what, string expected) =>
        new($"{what} must be {expected}, not {Excerpt.Quote(json.GetRawText())}.");
}
