using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace GossipCluster.Json.Devices;

/// <summary>64 bits as 16 lowercase hexadecimal digits. As a number, JavaScript would round them.</summary>
[JsonConverter(typeof(Converter))]
internal readonly record struct Hex(ulong Value)
{
    public override string ToString() => Value.ToString("x16", CultureInfo.InvariantCulture);

    internal sealed class Converter : JsonConverter<Hex>
    {
        public override Hex Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            reader.GetString() is { Length: 16 } digits && digits.All(char.IsAsciiHexDigitLower)
                ? new Hex(Convert.ToUInt64(digits, 16))
                : throw new JsonException();

        public override void Write(Utf8JsonWriter writer, Hex value, JsonSerializerOptions options) =>
            writer.WriteStringValue(value.ToString());
    }
}
