using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace GossipCluster.Client;

/// <summary>Spells the key of a dictionary. Only its converter knows how: as a value, the same key can look different.</summary>
internal static class DictionaryKeys
{
    /// <summary>Null if the serializer cannot write this key.</summary>
    [DynamicDependency(nameof(JsonConverter<>.WriteAsPropertyName), typeof(JsonConverter<>))]
    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = ClassReflection.MayBeTrimmed)]
    public static string? NameOf(object key, JsonTypeInfo dictionary)
    {
        var options = dictionary.Options;
        var converter = options.GetTypeInfo(dictionary.KeyType!).Converter;
        var declaring = ClassReflection.LineOf(converter.GetType()).First(type => type.BaseType == typeof(JsonConverter));
        if (declaring.GetMethod(nameof(JsonConverter<>.WriteAsPropertyName)) is not { } write) return null;

        return ClassSamples.OrNull(() =>
        {
            var text = new ArrayBufferWriter<byte>();
            using (var writer = new Utf8JsonWriter(text))
            {
                writer.WriteStartObject();
                ClassReflection.Call(write, converter, writer, key, options);
                writer.WriteNullValue();
                writer.WriteEndObject();
            }

            return JsonElement.Parse(text.WrittenSpan).EnumerateObject().Single().Name;
        });
    }
}
