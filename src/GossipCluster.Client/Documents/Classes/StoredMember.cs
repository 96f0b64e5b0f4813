using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace GossipCluster.Client;

/// <summary>How a stored value gets back into its object.</summary>
internal enum MemberAccess
{
    /// <summary>The serializer does it, with a setter or the constructor.</summary>
    Serializer,

    /// <summary>Through a setter that the serializer does not call.</summary>
    Setter,

    /// <summary>Into a readonly field, or a get-only auto-property.</summary>
    Field,

    /// <summary>Into the private field or collection that the property shows.</summary>
    View,

    /// <summary>Into the members of the object that the initializer has made, because Native AOT hides its field.</summary>
    Populated,

    /// <summary>Native AOT hides its field, so it can have only its initial value.</summary>
    Unreachable,

    /// <summary>Not at all, because the constructor computes it, or its getter computes and caches it.</summary>
    Derived,

    /// <summary>Not at all, because its getter computes it.</summary>
    Computed,
}

/// <summary>A property or field that is stored.</summary>
internal sealed class StoredMember
{
    private readonly Lazy<object?> _comparer;

    public StoredMember(StoredClass owner, JsonPropertyInfo property)
    {
        Owner = owner;
        Property = property;
        Contract = PropertyContract.Of(property, owner.Contract);
        _comparer = new Lazy<object?>(FindComparer);
        (Access, Field) = FindAccess();
        var isFinal = Field is { IsInitOnly: true } || Access == MemberAccess.Unreachable;
        if (isFinal && IsImmutable(Field?.FieldType ?? Contract.Type) && owner.Samples.FollowsFromArguments(property))
            Access = MemberAccess.Derived;
    }

    public StoredClass Owner { get; }

    public JsonPropertyInfo Property { get; }

    /// <summary>How its value is written.</summary>
    public JsonTypeInfo Contract { get; }

    public MemberAccess Access { get; }

    /// <summary>The field that takes the value of a member without a setter, if reflection shows it.</summary>
    public FieldInfo? Field { get; }

    public string Name => Property.Name;

    public bool IsComputed => Access is MemberAccess.Computed or MemberAccess.Derived;

    public bool IsCollection => Contract.Kind is JsonTypeInfoKind.Enumerable or JsonTypeInfoKind.Dictionary;

    /// <summary>True for a get-only collection of an interface, such as pending events. Version 0.5 stored it, but never read it.</summary>
    public bool HasUnreadableElements => Access is MemberAccess.Field or MemberAccess.View
        && Contract.ElementType is { IsAbstract: true } element
        && Contract.Options.GetTypeInfo(element) is { Kind: JsonTypeInfoKind.Object, PolymorphismOptions: null, CreateObject: null };

    public bool HasSetterLogic =>
        Property.AttributeProvider is PropertyInfo { SetMethod: { } setter } && !setter.IsDefined(typeof(CompilerGeneratedAttribute));

    public bool IsParameter => Property.AssociatedParameter is not null && Owner.BetterConstructor is null;

    /// <summary>The comparer that the initializer gives to a set or dictionary; null for the default one.</summary>
    public object? Comparer => _comparer.Value;

    /// <summary>True if the application has told the serializer to fill the existing value.</summary>
    public bool IsPopulated => JsonObjectCreationHandling.Populate == (Property.ObjectCreationHandling
        ?? Owner.Contract.PreferredPropertyObjectCreationHandling
        ?? Contract.Options.PreferredObjectCreationHandling);

    /// <summary>The holder of the value. For a view, that is the private collection.</summary>
    public object? Holder(object owner)
    {
        if (Field is not null) return Field.GetValue(owner);
        return Access == MemberAccess.View ? PrivateCollections.Unwrap(Property.Get!(owner)) : Property.Get!(owner);
    }

    /// <summary>The error for a value that cannot get back into this member.</summary>
    public NotSupportedException Unreadable()
    {
        if (HasUnreadableElements)
        {
            return new NotSupportedException(
                $"{this} cannot be read back. Give {Contract.ElementType!.Name} a [JsonDerivedType] for each class, "
                + "or mark the member with [JsonIgnore].");
        }

        var assembly = Owner.Contract.Type.Assembly.GetName().Name;
        var trimming = ClassReflection.IsComplete ? null : $" Or keep its field with <TrimmerRootAssembly Include=\"{assembly}\" />.";
        return new NotSupportedException(
            $"{this} cannot be read back, because its value comes from a private field. Give it a setter, which can be private."
            + $"{trimming} If it need not be stored, mark it with [JsonIgnore].");
    }

    public bool Is(MemberInfo declared) => declared.Equals(Property.AttributeProvider);

    public override string ToString() => $"{Owner.Contract.Type.Name}.{(Property.AttributeProvider as MemberInfo)?.Name ?? Name}";

    private (MemberAccess, FieldInfo?) FindAccess()
    {
        if (IsParameter) return (MemberAccess.Serializer, null);

        var declared = Property.AttributeProvider as PropertyInfo;
        if (declared?.SetMethod is { } setter && (!setter.IsPublic || Property.AssociatedParameter is not null))
            return (MemberAccess.Setter, null);
        if (Property.Set is not null) return (MemberAccess.Serializer, null);
        if (Property.AttributeProvider is FieldInfo { IsInitOnly: true } own) return (MemberAccess.Field, own);
        if (declared is not { SetMethod: null }) return (MemberAccess.Computed, null);

        var named = ClassReflection.FieldNamedAfter(declared);
        var backing = ClassReflection.BackingFieldOf(declared);
        if ((backing ?? named) is { } candidate && IsCache(candidate)) return (MemberAccess.Derived, null);
        if (named is not null && IsViewOf(named)) return (MemberAccess.View, named);
        if (backing is not null) return (MemberAccess.Field, backing);
        if (IsPopulated && Contract.Kind == JsonTypeInfoKind.Object) return (MemberAccess.Serializer, null);
        if (PrivateCollections.IsViewOfOne(this)) return (MemberAccess.View, null);
        if (!ClassReflection.IsAutomatic(declared)) return (MemberAccess.Computed, null);

        if (IsCollection && CollectionAccess.IsMutable(Contract.Type)) return (MemberAccess.Field, null);
        return (CanPopulate() ? MemberAccess.Populated : MemberAccess.Unreachable, null);
    }

    private bool CanPopulate() => Contract is { Kind: JsonTypeInfoKind.Object, CreateObject: not null, Type.IsValueType: false }
        && Contract.PolymorphismOptions is null
        && Owner.Contract is { CreateObject: not null, PolymorphismOptions: null, Options.ReferenceHandler: null }
        && Owner.Samples.TryGetInitial(Holder, out var initial)
        && !ReferenceEquals(initial, Holder(Owner.Contract.CreateObject()));

    private object? FindComparer() => CollectionAccess.CanHaveComparer(Contract) && Owner.Samples.TryGetInitial(Holder, out var initial)
        ? CollectionAccess.OwnComparerOf(initial)
        : null;

    private bool IsViewOf(FieldInfo candidate)
    {
        var fits = IsCollection ? CollectionAccess.HaveSameItems(candidate.FieldType, Contract.Type) : candidate.FieldType == Contract.Type;
        return fits && !Owner.Contract.Properties.Any(other => MayWrite(other, candidate));
    }

    /// <summary>If another member stores the field, an outdated view must not overwrite it.</summary>
    private static bool MayWrite(JsonPropertyInfo other, FieldInfo candidate) => other.AttributeProvider switch
    {
        _ when other is { Set: null, AssociatedParameter: null } => false,
        PropertyInfo property => !ClassReflection.IsAutomatic(property) && ClassReflection.FieldNamedAfter(property) is null,
        var member => candidate.Equals(member),
    };

    /// <summary>True if the getter fills the field from other members. An id or a list that is created on demand is state.</summary>
    private bool IsCache(FieldInfo candidate)
    {
        if (ClassReflection.DefinitionOf(candidate.FieldType) == typeof(Lazy<>)) return true;
        if (candidate.IsInitOnly || (IsCollection ? CollectionAccess.IsMutable(Contract.Type) : !IsValue(Contract.Type))) return false;
        if (Owner.Samples.Create() is not { } sample) return false;

        var before = candidate.GetValue(sample);
        var hasRun = ClassSamples.OrNull(() => Property.Get!(sample) ?? sample) is not null;
        return (!hasRun || !Equals(before, candidate.GetValue(sample)))
            && Owner.Samples.IsRepeatable(Property)
            && Owner.Samples.FollowsFromStored(Property, stored => stored.Deserialize(Owner.Contract));
    }

    private bool IsImmutable(Type type) => IsCollection
        ? !CollectionAccess.IsMutable(type) && IsValue(Contract.ElementType!)
        : IsValue(type);

    private static bool IsValue(Type type) => ClassReflection.IsScalar(type)
        || (!type.IsAbstract && ClassReflection.FieldsOf(type).All(one => one.IsInitOnly && ClassReflection.IsScalar(one.FieldType)));
}
