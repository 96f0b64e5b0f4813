using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using GossipCluster.Json.Conditions;

namespace GossipCluster.Client;

/// <summary>Reads each spelling that a query counts as a time. The serializer knows only those of ISO 8601.</summary>
/// <param name="standard">The serializer's own converter.</param>
/// <param name="ofMoment">Converts a time in UTC.</param>
internal sealed class TimeReader<T>(JsonConverter<T> standard, Func<DateTime, T> ofMoment) : JsonConverter<T>
{
    public override T? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        var isOtherSpelling = reader.TokenType == JsonTokenType.String && !reader.TryGetDateTimeOffset(out _);
        return isOtherSpelling && MomentOf(reader.GetString()!) is { } moment
            ? ofMoment(moment)
            : standard.Read(ref reader, typeToConvert, options);
    }

    public override T ReadAsPropertyName(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        standard.ReadAsPropertyName(ref reader, typeToConvert, options);

    public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) => standard.Write(writer, value, options);

    private static DateTime? MomentOf(string text)
    {
        const DateTimeStyles Universal = DateTimeStyles.AssumeUniversal | DateTimeStyles.AdjustToUniversal;
        var utf8 = Encoding.UTF8.GetBytes(text);
        var moment = TimeSpellings.MomentOf(utf8) ?? Timestamps.Normalized(utf8);
        return Timestamps.IsTimestamp(moment)
            && DateTime.TryParse(Encoding.UTF8.GetString(moment), CultureInfo.InvariantCulture, Universal, out var time)
                ? time
                : null;
    }
}
