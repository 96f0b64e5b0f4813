using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace GossipCluster.Client;

/// <summary>Only the elements of a collection are stored. This finds what else it has.</summary>
internal static class CollectionLosses
{
    private static readonly ConditionalWeakTable<Type, PropertyInfo[]> OwnProperties = [];

    /// <summary>What would not come back, with the cure; null if nothing is lost.</summary>
    public static string? Find(object collection, JsonNode written, Type declared, DocumentJson json)
    {
        if (written is JsonObject entries && IsOrdered(declared) && !IsSorted(entries))
            return "its order, because a node sorts names. Use a list of pairs, or a Dictionary if the order does not matter.";

        var properties = OwnProperties.GetOrAdd(declared, FindOwnProperties);
        if (properties is [] || ClassSamples.OrNull(() => json.Read(written, declared)) is not { } copy) return null;

        return Array.Find(properties, one => !Equals(one.GetValue(collection), one.GetValue(copy))) is { } lost
            ? $"its member {lost.Name}. Use a class that has the collection as a member, or mark {lost.Name} with [JsonIgnore]."
            : null;
    }

    private static bool IsOrdered(Type type) => ClassReflection.DefinitionOf(type) == typeof(OrderedDictionary<,>)
        || type == typeof(System.Collections.Specialized.OrderedDictionary);

    private static bool IsSorted(JsonObject entries) =>
        entries.Zip(entries.Skip(1)).All(pair => string.CompareOrdinal(pair.First.Key, pair.Second.Key) < 0);

    private static PropertyInfo[] FindOwnProperties(Type type) =>
    [
        .. from property in ClassReflection.PublicMembersOf(type).OfType<PropertyInfo>()
           where !ClassReflection.IsOfFramework(property.DeclaringType!) && !property.IsDefined(typeof(JsonIgnoreAttribute))
           where property is { CanRead: true, SetMethod.IsPublic: true }
           where ClassReflection.IsAutomatic(property) && ClassReflection.IsScalar(property.PropertyType)
           select property,
    ];
}
