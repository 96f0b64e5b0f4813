using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace GossipCluster.Json.Devices;

/// <summary>32 bits as 8 lowercase hexadecimal digits: the identity of a document.</summary>
[JsonConverter(typeof(Converter))]
internal readonly record struct ShortHex(uint Value)
{
    public override string ToString() => Value.ToString("x8", CultureInfo.InvariantCulture);

    internal sealed class Converter : JsonConverter<ShortHex>
    {
        public override ShortHex Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            reader.GetString() is { Length: 8 } digits && digits.All(char.IsAsciiHexDigitLower)
                ? new ShortHex(Convert.ToUInt32(digits, 16))
                : throw new JsonException();

        public override void Write(Utf8JsonWriter writer, ShortHex value, JsonSerializerOptions options) =>
            writer.WriteStringValue(value.ToString());
    }
}
