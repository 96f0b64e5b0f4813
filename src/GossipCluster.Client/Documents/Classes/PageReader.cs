using System.Buffers;
using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using GossipCluster.Client.Differences;

namespace GossipCluster.Client;

/// <summary>Reads the documents of a page as one array, because each call of the serializer allocates its own stack.</summary>
internal sealed class PageReader(JsonSerializerOptions reading)
{
    // In a larger page, the stacks are a small part, and the copy of the text would cost more.
    private const int BytesMax = 1 << 20;

    private readonly ConcurrentDictionary<Type, JsonTypeInfo> _arrays = new();

    /// <summary>Null if the page is large, or if reading any of its documents throws.</summary>
    public T[]? TryRead<T>(List<Found<JsonElement>> page)
    {
        // Ids of references count within one call, so documents would share them.
        if (reading.ReferenceHandler is not null) return null;

        var length = 1 + page.Sum(found => found.Value.Text().Length + 1L);
        if (length > BytesMax) return null;

        using var memory = MemoryPool<byte>.Shared.Rent((int)length);
        var text = memory.Memory[..(int)length];
        WriteArray(page, text.Span);
        return ClassSamples.OrNull(() => JsonSerializer.Deserialize(text.Span, ArrayOf<T>()));
    }

    private static void WriteArray(List<Found<JsonElement>> page, Span<byte> text)
    {
        var rest = text;
        foreach (var found in page)
        {
            var document = found.Value.Text();
            rest[0] = (byte)',';
            document.CopyTo(rest[1..]);
            rest = rest[(1 + document.Length)..];
        }

        text[0] = (byte)'[';
        text[^1] = (byte)']';
    }

    /// <summary>A generated context need not have the array.</summary>
    private JsonTypeInfo<T[]> ArrayOf<T>() => (JsonTypeInfo<T[]>)_arrays.GetOrAdd(
        typeof(T), static (_, options) => JsonMetadataServices.CreateArrayInfo(options, new JsonCollectionInfoValues<T[]>()), reading);
}
