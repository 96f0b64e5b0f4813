using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace GossipCluster.Client;

/// <summary>Puts a stored value into a member that has no public setter, or whose collection must keep its comparer.</summary>
internal sealed class MemberReader(StoredMember member, JsonSerializerOptions reading)
{
    /// <summary>False if it is enough to assign what the serializer has read.</summary>
    public bool NeedsJson => !HasSetter || (member.IsCollection && (member.IsPopulated || member.Comparer is not null));

    private bool HasSetter => member.Access is MemberAccess.Serializer or MemberAccess.Setter;

    private MethodInfo OwnSetter => ((PropertyInfo)member.Property.AttributeProvider!).SetMethod!;

    private JsonTypeInfo Contract => field ??= PropertyContract.In(reading, member.Property, member.Owner.Contract);

    public void Read(object owner, JsonElement stored)
    {
        try
        {
            if (member.Access == MemberAccess.Unreachable) RequireInitial(owner, stored);
            else if (member.IsCollection) ReadCollection(owner, stored);
            else ReadValue(owner, stored);
        }
        catch (JsonException wrong)
        {
            throw new JsonException($"{member}: {wrong.Message}", wrong);
        }
    }

    public void Assign(object owner, object? value)
    {
        if (member.Field is { } target) target.SetValue(owner, value);
        else if (member.Access == MemberAccess.Setter) ClassReflection.Call(OwnSetter, owner, value);
        else if (member.Property.Set is { } setter) setter(owner, value);
        else throw member.Unreadable();
    }

    private void RequireInitial(object owner, JsonElement stored)
    {
        var initial = JsonSerializer.SerializeToElement(member.Holder(owner), member.Contract);
        if (!JsonElement.DeepEquals(initial, stored)) throw member.Unreadable();
    }

    private void ReadValue(object owner, JsonElement stored)
    {
        var initial = member.Holder(owner);
        if (IsAlias(owner, initial)) return;
        if (initial is not null && stored.ValueKind == JsonValueKind.Null && !member.Property.IsGetNullable) return;

        try
        {
            var value = stored.Deserialize(Contract);
            Assign(owner, value);

            // The getter converts the field, so the stored value does not belong into it.
            if (member.Access == MemberAccess.View && !Equals(member.Property.Get!(owner), value)) Assign(owner, initial);
        }
        catch (Exception unreadable) when (initial is not null
            && unreadable is NotSupportedException or InvalidOperationException or NotImplementedException)
        {
            // Only the class can create this part of itself, such as a command or a comparer.
        }
    }

    private void ReadCollection(object owner, JsonElement stored)
    {
        if (stored.ValueKind == JsonValueKind.Null)
        {
            if (HasSetter) Assign(owner, value: null);
            return;
        }

        var initial = member.Holder(owner);
        if (member.HasUnreadableElements || (!HasSetter && IsAlias(owner, initial))) return;

        // Views and event handlers refer to the collection that the constructor has made.
        var filled = initial is not null && CanRefill(owner, initial) ? CollectionAccess.Refill(initial, ItemsOf(stored)) : null;
        if (filled is null) Assign(owner, NewCollection(stored));
        else if (!ReferenceEquals(filled, member.Holder(owner))) Assign(owner, filled);
    }

    private object? NewCollection(JsonElement stored) => member.Field?.FieldType is { IsInterface: false } type && type != Contract.Type
        ? NewCollection(stored, type)
        : stored.Deserialize(Contract);

    private object? NewCollection(JsonElement stored, Type type) =>
        Contract.Options.TryGetTypeInfo(type, out var known) ? stored.Deserialize(known) : CollectionReader.Create(type, ItemsOf(stored));

    private List<object?[]> ItemsOf(JsonElement stored)
    {
        var items = CollectionReader.ItemsOf(stored, member.Contract, Contract.Options);
        var isHiddenStack = member.Field is not null && CollectionAccess.IsStack(member.Field.FieldType);
        if (isHiddenStack && !CollectionAccess.IsStack(Contract.Type)) items.Reverse();
        return items;
    }

    /// <summary>An initializer can give the same static collection to all objects.</summary>
    private bool CanRefill(object owner, object initial)
    {
        if (CollectionAccess.IsImmutable(initial.GetType())) return true;
        if (member.Owner.Samples.TryGetInitial(member.Holder, out var other) && ReferenceEquals(initial, other)) return false;
        return !HasSetter || !IsAlias(owner, initial);
    }

    /// <summary>True if the constructor has got this object as another member.</summary>
    private bool IsAlias(object owner, object? value) => value is not (null or string or ValueType or Array { Length: 0 })
        && !CollectionAccess.IsImmutable(value.GetType())
        && Array.Exists(member.Owner.Members, other => other.IsParameter && ReferenceEquals(other.Holder(owner), value));
}
