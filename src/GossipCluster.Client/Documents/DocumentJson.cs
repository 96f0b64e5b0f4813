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

    public static DocumentJson Default { get; } = Of(new JsonSerializerOptions(JsonSerializerDefaults.Web) { IncludeFields = true });

    public JsonSerializerOptions Options { get; }

    public static DocumentJson Of(JsonSerializerOptions options) => new(new JsonSerializerOptions(options)
    {
        // A node orders members by name, so the discriminator of a derived type need not come first.
        AllowOutOfOrderMetadataProperties = true,

        // Of "Stock" and "stock", one would silently hide the other.
        AllowDuplicateProperties = false,
    });

    /// <summary>A context gets the settings of <see cref="Default"/>, so that it reads what reflection has written.</summary>
    public static DocumentJson Of(JsonSerializerContext context) =>
        OfContexts.GetValue(context, static given => Of(new JsonSerializerOptions(given.Options)
        {
            PropertyNamingPolicy = given.Options.PropertyNamingPolicy ?? JsonNamingPolicy.CamelCase,
            PropertyNameCaseInsensitive = true,
            IncludeFields = true,
            NumberHandling = given.Options.NumberHandling | JsonNumberHandling.AllowReadingFromString,
        }));

    /// <summary>Nodes from the serializer would ignore the case of names, which the keys of a dictionary do not.</summary>
    public static JsonNode? NodeOf(object? value, JsonTypeInfo contract) =>
        JsonNode.Parse(JsonSerializer.SerializeToUtf8Bytes(value, contract));

    public JsonTypeInfo ContractOf(Type type) => Options.TypeInfoResolver is null
        ? throw new InvalidOperationException(
            $"Reflection is disabled for JSON. Call {nameof(DocumentType.With)} with a JsonSerializerContext that has {type.Name}.")
        : Options.GetTypeInfo(type);

    /// <summary>An object of a derived class is written with all its members.</summary>
    public JsonObject Write<T>(T document)
    {
        var contract = ContractOf(typeof(T));
        if (document is not null && contract is { Kind: JsonTypeInfoKind.Object, PolymorphismOptions: null })
            contract = ContractOf(document.GetType());
        return NodeOf(document, contract) as JsonObject
            ?? throw new ArgumentException($"This {typeof(T).Name} is not serialized as a JSON object.", nameof(document));
    }

    /// <param name="document">The stored JSON.</param>
    /// <param name="place">Its bucket and key, for the error.</param>
    public T Read<T>(JsonElement document, string place)
    {
        // The serializer's nodes ignore the case of names, so they cannot hold every document.
        if (typeof(T) == typeof(JsonObject) || typeof(T) == typeof(JsonNode)) return (T)(object)JsonObject.Create(document.Clone())!;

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
