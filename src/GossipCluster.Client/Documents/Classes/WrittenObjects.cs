using System.Collections;
using System.Collections.Immutable;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace GossipCluster.Client;

/// <summary>Compares objects with the JSON that the serializer has written. It adds what a read needs, and refuses what is lost.</summary>
internal sealed class WrittenObjects(DocumentJson json, string root)
{
    /// <exception cref="NotSupportedException">A part of the value would not come back.</exception>
    public void Complete(object? value, JsonNode? written, JsonTypeInfo contract)
    {
        if (value is null || written is null or JsonValue) return;

        var isBoxed = contract.Type == typeof(object) || (contract.Kind != JsonTypeInfoKind.None && contract.Type.IsValueType);
        if (isBoxed && contract.Options.TryGetTypeInfo(value.GetType(), out var actual)) contract = actual;

        if (contract.Kind == JsonTypeInfoKind.Object && written is JsonObject members) CompleteObject(value, members, contract);
        else if (contract.Kind != JsonTypeInfoKind.None) CompleteItems(value, written, contract);
    }

    /// <summary>The serializer's own error for an <see cref="ImmutableArray{T}"/> without a value does not name the member.</summary>
    public static void RefuseUnsetArrays(JsonTypeInfo contract)
    {
        if (contract.Options.DefaultIgnoreCondition == JsonIgnoreCondition.WhenWritingDefault) return;

        foreach (var property in contract.Properties.Where(one => one is { Get: not null, ShouldSerialize: null, CustomConverter: null }))
        {
            var type = property.PropertyType;
            if (ClassReflection.DefinitionOf(type) != typeof(ImmutableArray<>)) continue;
            if (contract.Options.Converters.Any(converter => converter.CanConvert(type))) continue;

            var unset = ClassReflection.DefaultOf(type);
            var message = $"The member '{property.Name}' of {contract.Type.Name} is an ImmutableArray without a value. Give it [].";
            property.ShouldSerialize = (_, value) => Equals(value, unset) ? throw new InvalidOperationException(message) : true;
        }
    }

    private static bool IsTuple(object value) =>
        value is ITuple || ClassReflection.DefinitionOf(value.GetType()) == typeof(KeyValuePair<,>);

    private static bool IsScalar(JsonTypeInfo contract) => contract.Kind == JsonTypeInfoKind.None && contract.Type != typeof(object);

    /// <summary>True if an ignore condition has dropped a default value, and a read would give another.</summary>
    private static bool IsNeeded(StoredMember member, object? value)
    {
        if (!Equals(value, ClassReflection.DefaultOf(member.Contract.Type))) return false;
        return !IsInitial(member, DocumentJson.NodeOf(value, member.Contract));
    }

    private static bool IsInitial(StoredMember member, JsonNode? value) =>
        member.Owner.Constants.TryGetValue(member.Name, out var initial) && JsonNode.DeepEquals(initial, value);

    private void CompleteItems(object collection, JsonNode written, JsonTypeInfo contract)
    {
        if (CollectionLosses.Find(collection, written, contract.Type, json) is { } loss)
            throw new NotSupportedException($"The {contract.Type.Name} at {PlaceOf(written)} would lose {loss}");

        var element = contract.Options.GetTypeInfo(contract.ElementType!);
        if (IsScalar(element)) return;

        var pairs = (collection, written) switch
        {
            (IDictionary entries, JsonObject members) => entries.Values.Cast<object?>().Zip(members.Select(member => member.Value)),
            (IEnumerable items, JsonArray elements) => items.Cast<object?>().Zip(elements),
            _ => [],
        };
        foreach (var (item, node) in pairs) Complete(item, node, element);
    }

    private void CompleteObject(object value, JsonObject written, JsonTypeInfo declared)
    {
        var type = Hierarchies.ContractFor(written, declared).Type;
        if (!type.IsInstanceOfType(value)) return;

        var stored = json.ClassOf(type);
        try
        {
            if (value.GetType() != type && declared.PolymorphismOptions is null) RequireNothingDropped(value.GetType(), stored, written);
            CompleteMembers(value, written, stored);
        }
        catch (NotSupportedException lost) when (ClassReflection.IsOfFramework(type) && !IsTuple(value))
        {
            throw new NotSupportedException($"The value at {PlaceOf(written)} cannot be read back. {stored.ConverterCure}", lost);
        }
    }

    private void CompleteMembers(object value, JsonObject written, StoredClass stored)
    {
        foreach (var (name, discriminator) in stored.Discriminators)
        {
            if (!written.ContainsKey(name)) written.Insert(0, name, discriminator.DeepClone());
        }

        foreach (var member in stored.Members)
        {
            if (!member.IsComputed) CompleteMember(value, written, member);
        }

        if (stored.Doubtful.Length > 0) RequireReturn(value, written, stored);
    }

    private void CompleteMember(object owner, JsonObject written, StoredMember member)
    {
        var isWritten = written.TryGetPropertyValue(member.Name, out var node);
        if (isWritten && member.Access == MemberAccess.Unreachable && !IsInitial(member, node)) throw member.Unreadable();
        if (isWritten && IsScalar(member.Contract)) return;

        var value = member.Property.Get!(owner);
        if (!isWritten && IsNeeded(member, value))
        {
            node = DocumentJson.NodeOf(value, member.Contract);
            written[member.Name] = node;
        }

        // The class creates such a part again, such as a command or a comparer.
        var isOwnPart = member.Access is not (MemberAccess.Serializer or MemberAccess.Setter)
            && member.Contract is { Kind: JsonTypeInfoKind.Object, Type.IsAbstract: true, PolymorphismOptions: null }
            && member.Owner.Samples.TryGetInitial(member.Holder, out var initial)
            && JsonNode.DeepEquals(DocumentJson.NodeOf(initial, member.Contract), node);
        if (!isOwnPart) Complete(value, node, member.Contract);
    }

    /// <summary>A proxy loses nothing. Nor does an implementation that has only the members of its interface.</summary>
    private void RequireNothingDropped(Type actual, StoredClass declared, JsonNode written)
    {
        var type = declared.Contract.Type;
        if (actual.Assembly.IsDynamic && (type.IsInterface || actual.BaseType == type)) return;

        var added = ClassReflection.PublicMembersOf(actual).Where(member => !member.DeclaringType!.IsAssignableFrom(type));
        var known = declared.Contract.Properties.Select(property => (property.AttributeProvider as MemberInfo)?.Name);
        var dropped = added.Where(member => member is PropertyInfo or FieldInfo)
            .FirstOrDefault(member => !known.Contains(member.Name, StringComparer.Ordinal));
        var isKept = type.IsAbstract ? dropped is null && declared.Members.Length > 0 : !added.Any();
        if (isKept && ClassReflection.IsComplete) return;

        var loss = dropped is null ? string.Empty : $", without its member {dropped.Name}";
        throw new NotSupportedException(
            $"The {actual.Name} at {PlaceOf(written)} would be stored as a {type.Name}{loss}. "
            + $"Add [JsonDerivedType(typeof({actual.Name}), \"{actual.Name}\")] to {type.Name}, or mark the member with [JsonIgnore].");
    }

    private void RequireReturn(object value, JsonObject written, StoredClass stored)
    {
        // An application may only write this class. If it reads it too, the read says what is wrong.
        if (ClassSamples.OrNull(() => json.Read(written, stored.Contract.Type)) is not { } copy) return;

        foreach (var member in stored.Doubtful.Where(one => written.ContainsKey(one.Name)))
        {
            // A member that changes by itself, such as an age, cannot be compared.
            var original = TextOf(value);
            if (TextOf(copy) != original && TextOf(value) == original) throw member.Unreadable();

            string? TextOf(object owner) =>
                ClassSamples.OrNull(() => DocumentJson.NodeOf(member.Property.Get!(owner), member.Contract)?.ToJsonString());
        }
    }

    private string PlaceOf(JsonNode written) =>
        root + StoredObjects.PointerOf(written) is { Length: > 0 } pointer ? $"'{pointer}'" : "the top";
}
