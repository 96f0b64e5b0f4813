using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Collections.ObjectModel;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace GossipCluster.Client;

/// <summary>Reads the collections that the serializer can only write, such as <see cref="IReadOnlySet{T}"/>.</summary>
[UnconditionalSuppressMessage("Trimming", "IL2026", Justification = ClassReflection.MayBeTrimmed)]
[UnconditionalSuppressMessage("Trimming", "IL2055", Justification = ClassReflection.MayBeTrimmed)]
[UnconditionalSuppressMessage("Trimming", "IL2060", Justification = ClassReflection.MayBeTrimmed)]
[UnconditionalSuppressMessage("Trimming", "IL2067", Justification = ClassReflection.MayBeTrimmed)]
[UnconditionalSuppressMessage("Trimming", "IL2072", Justification = ClassReflection.MayBeTrimmed)]
[UnconditionalSuppressMessage("AOT", "IL3050", Justification = ClassReflection.MayBeTrimmed)]
internal sealed class CollectionReader(JsonSerializerOptions writing) : JsonConverterFactory
{
    private static readonly Dictionary<Type, Type> MutableForms = new()
    {
        [typeof(IReadOnlySet<>)] = typeof(HashSet<>),
        [typeof(ReadOnlySet<>)] = typeof(HashSet<>),
        [typeof(FrozenSet<>)] = typeof(HashSet<>),
        [typeof(ReadOnlyCollection<>)] = typeof(List<>),
        [typeof(ConcurrentBag<>)] = typeof(List<>),
        [typeof(ReadOnlyDictionary<,>)] = typeof(Dictionary<,>),
        [typeof(FrozenDictionary<,>)] = typeof(Dictionary<,>),
    };

    public override bool CanConvert(Type typeToConvert) =>
        ClassReflection.DefinitionOf(typeToConvert) is { } open && MutableForms.ContainsKey(open);

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        new Converter(writing.GetTypeInfo(typeToConvert));

    /// <summary>The stored items, as <see cref="CollectionAccess.Refill(object, List{object?[]})"/> takes them.</summary>
    public static List<object?[]> ItemsOf(JsonElement stored, JsonTypeInfo collection, JsonSerializerOptions reading)
    {
        var element = reading.GetTypeInfo(collection.ElementType!);
        var isObject = stored.ValueKind == JsonValueKind.Object;
        if (collection.KeyType is null)
        {
            if (isObject && stored.TryGetProperty(StoredReferences.Values, out var values)) stored = values;
            if (stored.ValueKind != JsonValueKind.Array) throw new JsonException("The stored value is not an array.");
            return [.. stored.EnumerateArray().Select(value => new[] { value.Deserialize(element) })];
        }

        if (isObject && collection.KeyType == typeof(string) && reading.ReferenceHandler is null)
            return [.. stored.EnumerateObject().Select(entry => new[] { entry.Name, entry.Value.Deserialize(element) })];

        var entries = (IDictionary)stored.Deserialize(reading.GetTypeInfo(MutableFormOf(collection.Type)))!;
        return [.. entries.Keys.Cast<object>().Select(key => new[] { key, entries[key] })];
    }

    /// <summary>A new collection of a type that has a constructor without parameters, or is read by this converter.</summary>
    [DynamicDependency("#ctor", typeof(HashSet<>)), DynamicDependency("#ctor", typeof(List<>))]
    [DynamicDependency("#ctor", typeof(Dictionary<,>))]
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(ReadOnlyCollection<>))]
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(ReadOnlyDictionary<,>))]
    public static object Create(Type type, List<object?[]> items)
    {
        try
        {
            var empty = type.IsArray
                ? Array.CreateInstanceFromArrayType(type, items.Count)
                : Activator.CreateInstance(MutableFormOf(type))!;
            var filled = CollectionAccess.Refill(empty, items) ?? throw new MissingMethodException(type.Name, "Add");
            if (type.IsInstanceOfType(filled)) return filled;
            return type.IsAbstract ? Freeze(filled) : Activator.CreateInstance(type, filled)!;
        }
        catch (Exception missing) when (missing is MissingMethodException or NotSupportedException)
        {
            throw new NotSupportedException($"A {type} cannot be created. Declare the member as a List, HashSet or Dictionary.", missing);
        }
    }

    private static Type MutableFormOf(Type type) => MutableForms.TryGetValue(ClassReflection.DefinitionOf(type) ?? type, out var mutable)
        ? mutable.MakeGenericType(type.GenericTypeArguments)
        : type;

    private static object Freeze(object filled)
    {
        var methods = filled is IDictionary ? typeof(FrozenDictionary).GetMethods() : typeof(FrozenSet).GetMethods();
        var freeze = methods.First(one => one.Name.StartsWith("ToFrozen", StringComparison.Ordinal) && one.GetParameters().Length == 2);
        return freeze.MakeGenericMethod(filled.GetType().GenericTypeArguments).Invoke(null, [filled, null])!;
    }

    private sealed class Converter(JsonTypeInfo collection) : JsonConverter<object>
    {
        public override bool CanConvert(Type typeToConvert) => typeToConvert == collection.Type;

        public override object Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            Create(collection.Type, ItemsOf(JsonElement.ParseValue(ref reader), collection, options));

        public override void Write(Utf8JsonWriter writer, object value, JsonSerializerOptions options) =>
            JsonSerializer.Serialize(writer, value, collection);
    }
}
