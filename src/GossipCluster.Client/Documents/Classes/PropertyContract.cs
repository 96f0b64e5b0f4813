using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace GossipCluster.Client;

/// <summary>Attributes of a property are no part of the contract of its type, so they get options of their own.</summary>
internal static class PropertyContract
{
    private static readonly ConditionalWeakTable<JsonPropertyInfo, JsonTypeInfo> Known = [];

    public static JsonTypeInfo Of(JsonPropertyInfo property, JsonTypeInfo owner) =>
        Known.GetOrAdd(property, static (one, declaring) => In(declaring.Options, one, declaring), owner);

    public static JsonTypeInfo In(JsonSerializerOptions given, JsonPropertyInfo property, JsonTypeInfo owner)
    {
        var numbers = property.NumberHandling ?? owner.NumberHandling;
        if (property.CustomConverter is null && numbers is null) return given.GetTypeInfo(property.PropertyType);

        var options = new JsonSerializerOptions(given) { NumberHandling = numbers ?? given.NumberHandling };
        if (property.CustomConverter is { } converter) options.Converters.Insert(0, converter);
        options.MakeReadOnly();
        return options.GetTypeInfo(property.PropertyType);
    }
}
