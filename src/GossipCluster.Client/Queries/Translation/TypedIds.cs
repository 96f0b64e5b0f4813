using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace GossipCluster.Client.Queries;

/// <summary>Recognizes a type that only wraps one value, such as <c>record struct TicketId(Guid Value)</c>.</summary>
internal static class TypedIds
{
    private static readonly object[] Samples =
        [7, 1_000_000, 7L, 5_000_000_000L, "Sample B", " sample a", new Guid(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11)];

    /// <summary>For an id that is stored as an object: its member, if that alone decides whether two ids are equal.</summary>
    public static StoredMember? OnlyMemberOf(DocumentMember place)
    {
        var type = Nullable.GetUnderlyingType(place.Contract.Type) ?? place.Contract.Type;
        if (place.Contract is not { Kind: JsonTypeInfoKind.Object, PolymorphismOptions: null }) return null;

        var isRecord = ClassReflection.PublicMembersOf(type).OfType<MethodInfo>().Any(method =>
            method.Name == nameof(Equals) && method.GetParameters() is [var other] && other.ParameterType == type
            && method.IsDefined(typeof(CompilerGeneratedAttribute)));
        if (!isRecord || ClassReflection.FieldsOf(type).Count() != 1) return null;
        return place.Json.ClassOf(type).Members.Where(member => !member.IsComputed).ToList() is [var only] ? only : null;
    }

    /// <summary>For an id that a converter stores as its value: the contract of that value, if this is the property that has it.</summary>
    public static JsonTypeInfo? ContractOfValue(JsonTypeInfo id, MemberInfo member)
    {
        if (id.Kind != JsonTypeInfoKind.None || ClassReflection.IsOfFramework(member.DeclaringType!)) return null;
        if (member is not PropertyInfo property || PlainContracts.Of(property.PropertyType) is not { } inner) return null;

        var samples = Array.FindAll(Samples, sample => sample.GetType() == inner.Type);
        return samples.Length > 0 && Array.TrueForAll(samples, IsKept) ? inner : null;

        bool IsKept(object sample)
        {
            var json = JsonSerializer.SerializeToElement(sample, inner);
            return ClassSamples.OrNull(() => json.Deserialize(id)) is { } read
                && sample.Equals(ClassSamples.OrNull(() => property.GetValue(read)))
                && JsonElement.DeepEquals(json, JsonSerializer.SerializeToElement(read, id));
        }
    }
}
