using System.Collections;
using System.Collections.ObjectModel;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json.Serialization.Metadata;

namespace GossipCluster.Client;

/// <summary>Reaches a private collection through its view, if its field has another name or Native AOT hides it.</summary>
internal static class PrivateCollections
{
    private const int DepthMax = 4;

    /// <summary>True if a getter always shows the same collection of its object, and no other member stores that.</summary>
    public static bool IsViewOfOne(StoredMember member)
    {
        var owner = member.Owner;
        if (!member.IsCollection || owner.Samples.Create() is not { } sample) return false;

        // Before the getter runs, because it may fill a cache.
        var fields = ClassReflection.FieldsOf(sample.GetType()).Select(one => one.GetValue(sample)).ToList();
        if (Shown(sample) is not ({ } and not Array and var collection) || !ReferenceEquals(collection, Shown(sample))) return false;
        if (collection is not (IList or IDictionary) && !CollectionAccess.IsSet(collection.GetType())) return false;
        if (CollectionAccess.IsImmutable(collection.GetType()) || ReferenceEquals(collection, Shown(owner.Samples.Create()))) return false;

        var isInField = fields.Exists(value => ReferenceEquals(value, collection));
        return (isInField || !ClassReflection.IsComplete) && !Stores(sample, owner.Contract, DepthMax);

        object? Shown(object? one) => ClassSamples.OrNull(() => Unwrap(member.Property.Get!(one!)));

        bool Stores(object? value, JsonTypeInfo contract, int depth) => ReferenceEquals(value, collection)
            || (value is not null && depth > 0 && contract.Properties
                .Where(other => other != member.Property && IsState(other))
                .Any(other => Stores(ClassSamples.OrNull(() => other.Get!(value)), PropertyContract.Of(other, contract), depth - 1)));
    }

    /// <summary>The collection behind the result of <c>AsReadOnly</c>. Any other value stays as it is.</summary>
    [DynamicDependency("Items", typeof(ReadOnlyCollection<>)), DynamicDependency("Dictionary", typeof(ReadOnlyDictionary<,>))]
    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = ClassReflection.MayBeTrimmed)]
    public static object? Unwrap(object? view)
    {
        if (view is not (IList { IsReadOnly: true } or IDictionary { IsReadOnly: true })) return view;

        var inner = view.GetType().GetProperty(view is IList ? "Items" : "Dictionary", BindingFlags.Instance | BindingFlags.NonPublic);
        return inner?.GetValue(view) ?? view;
    }

    private static bool IsState(JsonPropertyInfo member) => member.Set is not null || member.AssociatedParameter is not null
        || member.AttributeProvider is not PropertyInfo property
        || ClassReflection.IsAutomatic(property) || ClassReflection.FieldNamedAfter(property) is not null;
}
