using System.Buffers;
using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace GossipCluster.Cli.Transfer.Files;

/// <summary>Turns the wrappers of MongoDB's exports, such as <c>{"$numberLong":"7"}</c>, into values that indexes can compare.</summary>
/// <remarks>It knows the canonical, relaxed and legacy forms. A wrapper stays if JSON has no such value, as for NaN.</remarks>
internal static partial class ExtendedJson
{
    public const string Note = "MongoDB's ids, dates, numbers and binary data become plain values. To prevent that, add --keep-wrappers.";

    private const int UuidBytes = 16;

    private static readonly JsonWriterOptions Relaxed = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static bool HasWrappers(JsonElement json) => json.ValueKind switch
    {
        JsonValueKind.Object => ValueOf(json) is not null || json.EnumerateObject().Any(member => HasWrappers(member.Value)),
        JsonValueKind.Array => json.EnumerateArray().Any(HasWrappers),
        _ => false,
    };

    public static JsonElement Unwrap(JsonElement json)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using var writer = new Utf8JsonWriter(buffer, Relaxed);
        Write(writer, json);
        writer.Flush();
        return JsonElement.Parse(buffer.WrittenSpan);
    }

    public static bool LeadsIntoWrapper(string index) => index.Split('/', ',', ')', '"')
        .Any(name => name is "$oid" or "$uuid" or "$date" or "$binary" || name.StartsWith("$number", StringComparison.Ordinal));

    /// <summary>The id in a cell such as <c>ObjectId(65a0…)</c>; null for other cells.</summary>
    public static string? IdInCell(string cell) => IdCell().Match(cell) is { Success: true } match ? match.Groups["id"].Value : null;

    private static void Write(Utf8JsonWriter writer, JsonElement json)
    {
        switch (json.ValueKind)
        {
            case JsonValueKind.Object when ValueOf(json) is { } plain:
                plain.WriteTo(writer);
                break;
            case JsonValueKind.Object:
                writer.WriteStartObject();
                foreach (var member in json.EnumerateObject())
                {
                    writer.WritePropertyName(member.Name);
                    Write(writer, member.Value);
                }

                writer.WriteEndObject();
                break;
            case JsonValueKind.Array:
                writer.WriteStartArray();
                foreach (var element in json.EnumerateArray()) Write(writer, element);
                writer.WriteEndArray();
                break;
            default:
                json.WriteTo(writer);
                break;
        }
    }

    /// <summary>The value inside an object; null if the object is no wrapper.</summary>
    private static JsonElement? ValueOf(JsonElement wrapper)
    {
        if (wrapper.GetPropertyCount() != 1) return BinaryOf(wrapper, "$binary", "$type");

        var member = wrapper.EnumerateObject().First();
        var value = member.Value;
        return (member.Name, value.ValueKind) switch
        {
            ("$oid" or "$uuid" or "$symbol" or "$date", JsonValueKind.String) => value,
            ("$numberInt" or "$numberLong" or "$numberDouble" or "$numberDecimal", _) => NumberOf(value.ToString()),
            ("$date", JsonValueKind.Number) => TimeOf(value),
            ("$date", JsonValueKind.Object) => TimeOf(ValueOf(value)),
            ("$binary", JsonValueKind.Object) => BinaryOf(value, "base64", "subType"),
            _ => null,
        };
    }

    private static JsonElement? NumberOf(string text) => Number().IsMatch(text) ? JsonElement.Parse(text) : null;

    private static JsonElement? TimeOf(JsonElement? json)
    {
        if (json is not { ValueKind: JsonValueKind.Number } number || !number.TryGetInt64(out var milliseconds)) return null;
        if (milliseconds < DateTimeOffset.MinValue.ToUnixTimeMilliseconds()) return null;
        if (milliseconds > DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()) return null;

        var time = DateTimeOffset.FromUnixTimeMilliseconds(milliseconds);
        return JsonSerializer.SerializeToElement(time.ToString("yyyy-MM-dd'T'HH:mm:ss.FFF'Z'", CultureInfo.InvariantCulture));
    }

    /// <summary>Subtype 0 is plain bytes, and 4 a UUID. The UUIDs of subtype 3 stay, because each driver has its own byte order.</summary>
    private static JsonElement? BinaryOf(JsonElement pair, string dataName, string subtypeName)
    {
        if (pair.GetPropertyCount() != 2 || !pair.TryGetProperty(dataName, out var data)) return null;
        if (data.ValueKind != JsonValueKind.String || !data.TryGetBytesFromBase64(out var bytes)) return null;

        return pair.TextOf(subtypeName) switch
        {
            "0" or "00" => data,
            "4" or "04" when bytes.Length == UuidBytes => JsonSerializer.SerializeToElement(new Guid(bytes, bigEndian: true)),
            _ => null,
        };
    }

    [GeneratedRegex(@"\A-?(0|[1-9][0-9]*)(\.[0-9]+)?([eE][+-]?[0-9]+)?\z", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex Number();

    [GeneratedRegex(@"\AObjectI[dD]\(""?(?<id>[0-9a-f]{24})""?\)\z", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex IdCell();
}
