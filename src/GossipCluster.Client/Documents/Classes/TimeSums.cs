using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace GossipCluster.Client;

/// <summary>Stores a <see cref="TimeSpan"/> with <see cref="SumAttribute"/> as seconds, because a node adds only numbers.</summary>
internal static class TimeSums
{
    public static void StoreAsSeconds(JsonTypeInfo contract)
    {
        var times = contract.Properties.Where(one => one.PropertyType == typeof(TimeSpan) || one.PropertyType == typeof(TimeSpan?));
        if (contract.Options.Converters.Any(converter => converter.CanConvert(typeof(TimeSpan)))) return;

        foreach (var time in times.Where(one => one.CustomConverter is null && ClassReflection.HasMark(one, typeof(SumAttribute))))
            time.CustomConverter = time.PropertyType == typeof(TimeSpan) ? new Seconds() : new OptionalSeconds();
    }

    /// <summary>It also reads the text that was stored before the member became a sum.</summary>
    private static TimeSpan ReadTime(ref Utf8JsonReader reader, JsonSerializerOptions options) => reader.TokenType == JsonTokenType.Number
        ? TimeSpan.FromTicks(decimal.ToInt64(reader.GetDecimal() * TimeSpan.TicksPerSecond))
        : JsonMetadataServices.TimeSpanConverter.Read(ref reader, typeof(TimeSpan), options);

    private static void WriteTime(Utf8JsonWriter writer, TimeSpan time) =>
        writer.WriteNumberValue((decimal)time.Ticks / TimeSpan.TicksPerSecond);

    private sealed class Seconds : JsonConverter<TimeSpan>
    {
        public override TimeSpan Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            ReadTime(ref reader, options);

        public override void Write(Utf8JsonWriter writer, TimeSpan value, JsonSerializerOptions options) => WriteTime(writer, value);
    }

    /// <summary>The serializer reads and writes null itself.</summary>
    private sealed class OptionalSeconds : JsonConverter<TimeSpan?>
    {
        public override TimeSpan? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            ReadTime(ref reader, options);

        public override void Write(Utf8JsonWriter writer, TimeSpan? value, JsonSerializerOptions options) =>
            WriteTime(writer, value!.Value);
    }
}
