using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace GossipCluster.Client;

/// <summary>Only the elements of a collection are stored. This finds what else it has.</summary>
internal static class CollectionLosses
{
    // Ends the comparison of objects that refer to each other.
    private const int DepthMax = 4;

    private static readonly ConditionalWeakTable<Type, MemberInfo[]> OwnMembers = [];

    /// <summary>The part that would not come back, with the cure; null if nothing is lost.</summary>
    public static string? Find(object collection, JsonNode written, Type declared, DocumentJson json)
    {
        if (written is JsonObject entries && IsOrdered(declared) && !IsSorted(entries))
            return "its order, because a node sorts names. Use a list of pairs, or a Dictionary if the order does not matter.";

        var members = OwnMembers.GetOrAdd(declared, FindOwnMembers);
        if (members is [] || ClassSamples.OrNull(() => json.Read(written, declared)) is not { } copy) return null;

        return Array.Find(members, one => !AreAlike(ValueOf(one, collection), ValueOf(one, copy), depth: 0)) is { } lost
            ? $"its member {lost.Name}. Use a class that has the collection as a member, or mark {lost.Name} with [JsonIgnore]."
            : null;
    }

    private static bool IsOrdered(Type type) => ClassReflection.DefinitionOf(type) == typeof(OrderedDictionary<,>)
        || type == typeof(System.Collections.Specialized.OrderedDictionary);

    private static bool IsSorted(JsonObject entries) =>
        entries.Zip(entries.Skip(1)).All(pair => string.CompareOrdinal(pair.First.Key, pair.Second.Key) < 0);

    private static MemberInfo[] FindOwnMembers(Type type) =>
    [
        .. from member in ClassReflection.PublicMembersOf(type)
           where !ClassReflection.IsOfFramework(member.DeclaringType!) && !member.IsDefined(typeof(JsonIgnoreAttribute))
           where member is FieldInfo || (member is PropertyInfo { CanRead: true } property && HasState(property))
           select member,
    ];

    private static bool HasState(PropertyInfo property) => property.GetIndexParameters() is []
        && (ClassReflection.IsAutomatic(property) || ClassReflection.FieldNamedAfter(property) is not null);

    private static object? ValueOf(MemberInfo member, object owner) =>
        ClassSamples.OrNull(() => member is FieldInfo one ? one.GetValue(owner) : ((PropertyInfo)member).GetValue(owner));

    /// <summary>Compares by fields, because a source generator has no contracts for these members.</summary>
    private static bool AreAlike(object? one, object? other, int depth)
    {
        if (Equals(one, other) || (one ?? other) is Delegate) return true;
        if (one is null or IConvertible || one.GetType() != other?.GetType()) return false;
        if (depth == DepthMax) return true;

        var (parts, otherParts) = (PartsOf(one), PartsOf(other));
        if (parts is [] && one is ValueType and not IEnumerable) return false;
        return parts.Count == otherParts.Count && parts.Zip(otherParts).All(pair => AreAlike(pair.First, pair.Second, depth + 1));
    }

    private static List<object?> PartsOf(object value) => value is IEnumerable elements
        ? [.. elements]
        : [.. ClassReflection.FieldsOf(value.GetType()).Select(one => one.GetValue(value))];
}
