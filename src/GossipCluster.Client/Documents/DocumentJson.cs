using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace GossipCluster.Client;

/// <summary>Turns the objects of an application into documents, and back.</summary>
internal sealed class DocumentJson
{
    private static readonly ConditionalWeakTable<JsonSerializerContext, DocumentJson> OfContexts = [];

    private DocumentJson(JsonSerializerOptions options)
    {
        if (JsonSerializer.IsReflectionEnabledByDefault) options.MakeReadOnly(populateMissingResolver: true);
        else if (options.TypeInfoResolver is not null) options.MakeReadOnly();
        Options = options;
    }

    /// <summary>A node orders members by name, so the discriminator of a derived type need not come first.</summary>
    public static DocumentJson Default { get; } =
        new(new JsonSerializerOptions(JsonSerializerDefaults.Web) { IncludeFields = true, AllowOutOfOrderMetadataProperties = true });

    public JsonSerializerOptions Options { get; }

    public static DocumentJson Of(JsonSerializerOptions options) =>
        new(new JsonSerializerOptions(options) { AllowOutOfOrderMetadataProperties = true });

    /// <summary>Without a naming policy, a context gets the default one. So it reads what reflection has written.</summary>
    public static DocumentJson Of(JsonSerializerContext context) => OfContexts.GetValue(context, static given =>
    {
        if (given.Options.PropertyNamingPolicy is not null) return Of(given.Options);
        return Of(new JsonSerializerOptions(given.Options)
        {
            PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
            PropertyNameCaseInsensitive = true,
        });
    });

    /// <summary>Nodes from the serializer would ignore the case of names, which the keys of a dictionary do not.</summary>
    public static JsonNode? NodeOf(object? value, JsonTypeInfo contract) =>
        JsonNode.Parse(JsonSerializer.SerializeToUtf8Bytes(value, contract));

    public JsonTypeInfo ContractOf(Type type) => Options.TypeInfoResolver is null
        ? throw new InvalidOperationException(
            $"Reflection is disabled for JSON. Call {nameof(DocumentType.With)} with a JsonSerializerContext that has {type.Name}.")
        : Options.GetTypeInfo(type);

    public JsonObject Write<T>(T document) => NodeOf(document, ContractOf(typeof(T))) as JsonObject
        ?? throw new ArgumentException($"A document must be a JSON object, and this {typeof(T).Name} is none.", nameof(document));

    /// <param name="document">The stored JSON.</param>
    /// <param name="place">Its bucket and key, for the error.</param>
    public T Read<T>(JsonElement document, string place)
    {
        var contract = (JsonTypeInfo<T>)ContractOf(typeof(T));
        try
        {
            return document.Deserialize(contract)!;
        }
        catch (Exception wrong) when (wrong is JsonException or NotSupportedException)
        {
            // The second kind says that the document of an abstract class has no discriminator.
            var message = $"The document {place} is not the JSON of a {typeof(T).Name}: {wrong.Message}";
            throw new JsonException(message, (wrong as JsonException)?.Path, lineNumber: null, bytePositionInLine: null, wrong);
        }
    }
}
