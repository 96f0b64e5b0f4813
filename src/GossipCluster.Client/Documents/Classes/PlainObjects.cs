using System.Collections;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace GossipCluster.Client;

/// <summary>Recognizes objects for which <see cref="WrittenObjects"/> would add nothing and refuse nothing, without their JSON.</summary>
/// <remarks>That comparison needs a tree of nodes, which takes several times the memory of the object.</remarks>
internal static class PlainObjects
{
    // A deeper object may be a cycle.
    private const int DepthMax = 12;

    /// <summary>True if the serializer writes all members of a class, and a read gives all of them back.</summary>
    public static bool IsPlainClass(StoredClass stored) =>
        stored is { Discriminators: [], Doubtful: [], Contract: { PolymorphismOptions: null, OnSerializing: null, OnSerialized: null } }
        && stored.Contract.Options is
        {
            DefaultIgnoreCondition: JsonIgnoreCondition.Never, IgnoreReadOnlyFields: false, IgnoreReadOnlyProperties: false,
            ReferenceHandler: null,
        }
        && !stored.Contract.Properties.Any(property => property.IsExtensionData)
        && Array.TrueForAll(stored.Members, member => member is { Access: not MemberAccess.Unreachable, Property.ShouldSerialize: null });

    public static bool IsPlain(object? value, JsonTypeInfo contract, DocumentJson json, int depth = 0)
    {
        if (value is null || IsScalar(contract)) return true;
        if (depth == DepthMax || contract.PolymorphismOptions is not null) return false;

        return contract.Kind switch
        {
            JsonTypeInfoKind.Object => value.GetType() == contract.Type && HasPlainMembers(value, json, depth),
            JsonTypeInfoKind.Enumerable => value is IList list && HasPlainElements(list, contract, json, depth),
            _ => false,
        };
    }

    private static bool IsScalar(JsonTypeInfo contract) => contract.Kind == JsonTypeInfoKind.None && contract.Type != typeof(object);

    private static bool HasPlainMembers(object value, DocumentJson json, int depth)
    {
        var stored = json.ClassOf(value.GetType());
        if (!stored.IsPlain) return false;

        foreach (var member in stored.Members)
        {
            if (member.IsComputed || IsScalar(member.Contract)) continue;
            if (!IsPlain(member.Property.Get!(value), member.Contract, json, depth + 1)) return false;
        }

        return true;
    }

    private static bool HasPlainElements(IList list, JsonTypeInfo contract, DocumentJson json, int depth)
    {
        var hasOnlyElements = contract.Type.IsSZArray || (!contract.Type.IsValueType && ClassReflection.IsOfFramework(contract.Type));
        if (!hasOnlyElements) return false;

        var element = contract.Options.GetTypeInfo(contract.ElementType!);
        if (IsScalar(element)) return true;

        for (var place = 0; place < list.Count; place++)
        {
            if (!IsPlain(list[place], element, json, depth + 1)) return false;
        }

        return true;
    }
}
