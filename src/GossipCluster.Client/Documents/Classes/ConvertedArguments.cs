using System.Reflection;
using System.Text.Json;

namespace GossipCluster.Client;

/// <summary>
/// A constructor that hashes or scales an argument would do that again on each read. The serializer gives a value to the constructor
/// or to a setter, never to both. So the read gets a copy under a second name, which goes into the field.
/// </summary>
internal static class ConvertedArguments
{
    public static bool IsConverted(StoredMember member) =>
        member is { IsParameter: true, Property.AssociatedParameter.IsMemberInitializer: false }
        && Type.GetTypeCode(Nullable.GetUnderlyingType(member.Contract.Type) ?? member.Contract.Type) != TypeCode.Object
        && member.Owner.Samples.ConvertsAgain(member.Property);

    public static string SecondNameOf(StoredMember member) => $"{member.Name} (as stored)";

    public static void Restore(StoredMember member, object owner, JsonElement stored)
    {
        var value = stored.Deserialize(member.Contract);
        var target = member.Property.AttributeProvider is PropertyInfo property
            ? ClassReflection.BackingFieldOf(property) ?? ClassReflection.FieldNamedAfter(property)
            : member.Property.AttributeProvider as FieldInfo;
        if (Equals(member.Property.Get!(owner), value)) return;

        if (target?.FieldType == member.Contract.Type) target.SetValue(owner, value);
        if (Equals(member.Property.Get(owner), value)) return;

        throw new NotSupportedException(
            $"{member} cannot be read back, because its class converts the value again. Convert it before you call the constructor.");
    }
}
