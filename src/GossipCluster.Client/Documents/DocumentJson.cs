using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using GossipCluster.Client.Differences;

namespace GossipCluster.Client;

/// <summary>Turns the objects of an application into documents, and back.</summary>
internal sealed class DocumentJson
{
    private const int CycleDepthMin = 16;

    private static readonly ConditionalWeakTable<JsonSerializerContext, DocumentJson> OfContexts = [];

    private readonly ConcurrentDictionary<Type, StoredClass> _classes = new();
    private readonly JsonSerializerOptions _given;
    private readonly StoredObjects _stored;
    private readonly JsonSerializerOptions _reading;
    private readonly JsonSerializerOptions? _withReferences;
    private readonly PageReader _pages;

    private DocumentJson(JsonSerializerOptions given)
    {
        if (JsonSerializer.IsReflectionEnabledByDefault) given.MakeReadOnly(populateMissingResolver: true);
        _given = given;
        _stored = new StoredObjects(this);
        Options = new JsonSerializerOptions(given) { IncludeFields = true };
        _reading = new JsonSerializerOptions(Options) { TypeInfoResolver = new ReadingContracts(this) };
        _reading.Converters.Add(new CollectionReader(Options));
        _reading.Converters.Add(new TimeReader<DateTime>(JsonMetadataServices.DateTimeConverter, moment => moment));
        _reading.Converters.Add(new TimeReader<DateTimeOffset>(JsonMetadataServices.DateTimeOffsetConverter, moment => new(moment)));
        _reading.MakeReadOnly();
        _pages = new PageReader(_reading);
        if (given.TypeInfoResolver is null) return;

        var resolver = given.IncludeFields ? given.TypeInfoResolver : given.TypeInfoResolver.WithAddedModifier(LeaveOutFields);
        resolver = resolver.WithAddedModifier(WrittenObjects.RefuseUnsetArrays).WithAddedModifier(TimeSums.StoreAsSeconds);
        Options.TypeInfoResolver = new Hierarchies(resolver);
        if (given.ReferenceHandler is { } handler && handler != ReferenceHandler.IgnoreCycles)
        {
            _withReferences = new JsonSerializerOptions(Options);
            _withReferences.MakeReadOnly();
            Options.ReferenceHandler = null;
        }

        Options.MakeReadOnly();
    }

    public static DocumentJson Default { get; } = Of(new JsonSerializerOptions(JsonSerializerDefaults.Web) { IncludeFields = true });

    /// <summary>They describe and write objects. Reading has its own contracts, so use <see cref="Read(JsonNode?, Type)"/>.</summary>
    public JsonSerializerOptions Options { get; }

    /// <summary>True if an edit replaces each record or struct that its callback has assigned.</summary>
    public bool KeepsRecordsWhole { get; private init; }

    public DocumentJson WithWholeRecords => field ??= KeepsRecordsWhole ? this : new DocumentJson(_given) { KeepsRecordsWhole = true };

    public bool PreservesReferences => _withReferences is not null;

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

    public JsonTypeInfo ContractFor<T>(T document) => ContractFor(document, ContractOf(typeof(T)));

    public JsonTypeInfo ContractFor(object? document, JsonTypeInfo declared)
    {
        var isPlain = declared is { Kind: JsonTypeInfoKind.Object, PolymorphismOptions: null };
        return document is not null && isPlain ? ContractOf(document.GetType()) : declared;
    }

    public StoredClass ClassOf(Type type) => _classes.GetOrAdd(
        Nullable.GetUnderlyingType(type) ?? type,
        static (one, json) => new StoredClass(json.ContractOf(one), (Hierarchies)json.Options.TypeInfoResolver!, json),
        this);

    /// <summary>True if a member is stored, but follows from other members and is never read back.</summary>
    public bool IsComputed(JsonTypeInfo owner, JsonPropertyInfo property) =>
        Array.Exists(ClassOf(owner.Type).Recomputed, member => member.Name == property.Name);

    /// <inheritdoc cref="StoredClass.Constants"/>
    public IReadOnlyDictionary<string, JsonNode?> ConstantsOf(Type type) => ClassOf(type).Constants;

    /// <summary>The name of the member that tells the classes of a hierarchy apart; null if the type is in none.</summary>
    public string? DiscriminatorOf(Type type) =>
        ContractOf(type).PolymorphismOptions?.TypeDiscriminatorPropertyName ?? ClassOf(type).Discriminators.FirstOrDefault().Key;

    /// <summary>Writes a whole document. An object of a derived class is written with all its members.</summary>
    /// <exception cref="NotSupportedException">A member would not come back.</exception>
    public JsonObject Write<T>(T document)
    {
        var contract = ContractFor(document);
        if (WithReferences(document, contract) is not JsonObject linked || StoredReferences.FirstIn(linked) is not { } reference)
            return WriteForEdit(document);

        foreach (var (name, discriminator) in ClassOf(contract.Type).Discriminators) linked.TryAdd(name, discriminator.DeepClone());
        if (ClassSamples.OrNull(() => Read(StoredReferences.InStoredOrder(linked), contract.Type)) is not null) return linked;
        throw new NotSupportedException(
            $"'{StoredObjects.PointerOf(reference)}' refers to another object of the document, and could not be read back. With "
            + "ReferenceHandler.Preserve, use setters and constructors without parameters. Or store an id or a copy in that member.");
    }

    /// <summary>Writes a whole document, if its class allows this key.</summary>
    public JsonObject WriteAt<T>(string key, T document)
    {
        KeyPrefixAttribute.Require(key, document);
        return Write(document);
    }

    /// <summary>Writes a document whose parts can be changed one by one.</summary>
    public JsonObject WriteForEdit<T>(T document) => Write(document, ContractFor(document), string.Empty) as JsonObject
        ?? throw new ArgumentException($"This {typeof(T).Name} is not serialized as a JSON object.", nameof(document));

    /// <summary>Like <see cref="WriteForEdit"/>. Most objects need no nodes for this.</summary>
    public JsonElement WriteElement<T>(T document)
    {
        var contract = ContractFor(document);
        var isPlain = document is not null && contract.Kind == JsonTypeInfoKind.Object && !PreservesReferences
            && PlainObjects.IsPlain(document, contract, this);
        return (isPlain ? JsonValues.TryWrite(document, contract) : null) ?? WriteForEdit(document).ToElement();
    }

    /// <summary>Writes a part of a document. Errors name the <paramref name="pointer"/>.</summary>
    public JsonNode? Write(object? value, JsonTypeInfo contract, string pointer)
    {
        StoredReferences.RequireNone(WithReferences(value, contract), pointer);
        try
        {
            var written = NodeOf(value, contract);
            if (!PlainObjects.IsPlain(value, contract, this)) new WrittenObjects(this, pointer).Complete(value, written, contract);
            return written;
        }
        catch (JsonException deep) when (deep.Path?.Split('.') is { Length: > CycleDepthMin } names)
        {
            var cycle = string.Join('.', names.Skip(1).Distinct(StringComparer.Ordinal));
            throw new JsonException(
                $"{contract.Type.Name}.{cycle} is a cycle, or is nested too deeply. "
                + "Mark the member that leads back with [JsonIgnore], or store an id in it.", deep);
        }
    }

    /// <param name="document">The stored JSON.</param>
    /// <param name="place">Its bucket and key, for the error.</param>
    public T Read<T>(JsonElement document, string place)
    {
        if (IsNode(typeof(T))) return (T)(object)JsonObject.Create(document.Clone())!;

        var contract = ContractOf(typeof(T));
        try
        {
            return NeedsPreparing(typeof(T))
                ? (T)Read(JsonNode.Parse(document.GetRawText()), typeof(T))!
                : document.Deserialize(_reading.GetTypeInfo<T>())!;
        }
        catch (Exception wrong) when (wrong is JsonException or NotSupportedException or InvalidOperationException)
        {
            var cure = ClassSamples.OrNull(() => _stored.Explain(JsonObject.Create(document), contract));
            if (cure is null && wrong is InvalidOperationException) throw;

            // Concurrent increments can take a number out of the range of its type together.
            if (wrong.InnerException is FormatException) cure ??= "Correct that value with EditAsync<JsonObject> or a PATCH.";

            var message = $"The document {place} is not the JSON of a {typeof(T).Name}: {wrong.Message} {cure}".TrimEnd();
            throw new JsonException(message, (wrong as JsonException)?.Path, lineNumber: null, bytePositionInLine: null, wrong);
        }
    }

    /// <summary>Null if the documents must be read one by one, for example to find the one that does not fit.</summary>
    public T[]? TryReadAll<T>(List<Found<JsonElement>> page) =>
        page.Count < 2 || IsNode(typeof(T)) || NeedsPreparing(typeof(T)) ? null : _pages.TryRead<T>(page);

    /// <summary>Reads a document or a part of one, and leaves the JSON as it is.</summary>
    public object? Read(JsonNode? value, Type type)
    {
        var contract = ContractOf(type);
        if (NeedsPreparing(type))
        {
            value = PreservesReferences ? StoredReferences.InReadingOrder(value) : value?.DeepClone();
            _stored.Prepare(value, contract);
        }

        return value.Deserialize(_reading.GetTypeInfo(type));
    }

    /// <summary>The serializer's nodes ignore the case of names, so they cannot hold every document.</summary>
    private static bool IsNode(Type type) => type == typeof(JsonObject) || type == typeof(JsonNode);

    /// <summary>For options without fields. A tuple, or another type that has nothing else, still needs them.</summary>
    private static void LeaveOutFields(JsonTypeInfo contract)
    {
        var fields = contract.Properties
            .Where(member => member.AttributeProvider is FieldInfo one && !one.IsDefined(typeof(JsonIncludeAttribute)))
            .ToList();
        if (contract.Type.IsValueType || fields.Count == contract.Properties.Count) return;

        foreach (var member in fields.Where(one => one.AssociatedParameter is null)) contract.Properties.Remove(member);
    }

    private bool NeedsPreparing(Type type) =>
        PreservesReferences ? ContractOf(type).Kind != JsonTypeInfoKind.None : _stored.NeedsPreparing(type);

    private JsonNode? WithReferences(object? value, JsonTypeInfo contract) =>
        _withReferences is null || contract.Kind == JsonTypeInfoKind.None
            ? null
            : NodeOf(value, _withReferences.GetTypeInfo(contract.Type));
}
