using System.Text.Json;
using System.Text.Json.Serialization;

namespace GossipCluster.Json.Devices.Requests;

/// <summary>A JSON value that is passed on byte for byte. Reading notes only its place, which takes no memory.</summary>
/// <remarks>
/// Each member on the path to it must be a parameter of a constructor. The serializer reads other members with a second reader, whose
/// places are not those of the text.
/// </remarks>
[JsonConverter(typeof(Converter))]
internal readonly record struct RawJson(Range Place, ReadOnlyMemory<byte> Bytes)
{
    public bool IsAbsent => this == default;

    /// <summary>Takes the bytes from the text that was read.</summary>
    public RawJson In(ReadOnlyMemory<byte> text) => this with { Bytes = text[Place] };

    internal sealed class Converter : JsonConverter<RawJson>
    {
        public override RawJson Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            var start = (int)reader.TokenStartIndex;
            reader.Skip();
            return new RawJson(start..(int)reader.BytesConsumed, Bytes: default);
        }

        public override void Write(Utf8JsonWriter writer, RawJson value, JsonSerializerOptions options) =>
            writer.WriteRawValue(value.Bytes.Span, skipInputValidation: true);
    }
}
