using System.Diagnostics.CodeAnalysis;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace GossipCluster.Client;

/// <summary>Stores objects in registers as JSON. A string is stored as it is, so that it means the same in every method.</summary>
internal static class ObjectJson
{
    public const string UsesReflection = "Pass a JsonTypeInfo<T> from a JsonSerializerContext instead.";

    // Overloads that take a string come first, also for types that only convert to one. Then `new() { ... }` means the options.
    public const int ReflectionPriority = -1;
    public const int TypeInfoPriority = -2;

    private static JsonSerializerOptions? _reflection;

    /// <summary>Names stay as they are declared, so a source-generated context without options reads what reflection has written.</summary>
    [RequiresUnreferencedCode(UsesReflection), RequiresDynamicCode(UsesReflection)]
    public static JsonTypeInfo<T> Reflect<T>() => (_reflection ??= new JsonSerializerOptions
    {
        PropertyNameCaseInsensitive = true,
        IncludeFields = true,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        TypeInfoResolver = new DefaultJsonTypeInfoResolver(),
    }).GetTypeInfo<T>();

    public static string Write<T>(T value, JsonTypeInfo<T> typeInfo)
    {
        ArgumentNullException.ThrowIfNull(typeInfo);
        if (typeof(T) != typeof(string)) return JsonSerializer.Serialize(value, typeInfo);
        return value as string ?? throw new ArgumentNullException(nameof(value), "A register cannot hold a string that is null.");
    }

    /// <param name="text">The text of the register.</param>
    /// <param name="typeInfo">How to read it.</param>
    /// <param name="place">The key or field, for the error.</param>
    public static T? Read<T>(string text, JsonTypeInfo<T> typeInfo, string place)
    {
        try
        {
            return typeof(T) == typeof(string) ? (T)(object)text : JsonSerializer.Deserialize(text, typeInfo);
        }
        catch (JsonException wrong)
        {
            var message = $"The value of {place} is not the JSON of a {typeof(T).Name}: {wrong.Message}";
            throw new JsonException(message, wrong.Path, wrong.LineNumber, wrong.BytePositionInLine, wrong);
        }
    }
}
