using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json.Serialization.Metadata;

namespace GossipCluster.Client;

/// <summary>Works with collections whose type arguments are known only at run time.</summary>
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = ClassReflection.MayBeTrimmed)]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = ClassReflection.MayBeTrimmed)]
internal static class CollectionAccess
{
    private static readonly Type?[] Stacks =
        [typeof(Stack<>), typeof(ConcurrentStack<>), typeof(ImmutableStack<>), typeof(IImmutableStack<>)];

    private static readonly Type?[] Sets = [typeof(ISet<>), typeof(IReadOnlySet<>), typeof(IImmutableSet<>)];
    private static readonly string[] AddingNames = ["Enqueue", "Push", "Add"];

    public static bool IsStack(Type type) => ClassReflection.LineOf(type).Any(one => Stacks.Contains(ClassReflection.DefinitionOf(one)));

    public static bool IsSet(Type type) => Sets.Any(set => InterfaceOf(type, set!) is not null);

    public static bool CanHaveComparer(JsonTypeInfo contract) =>
        contract.Kind == JsonTypeInfoKind.Dictionary || (contract.Kind == JsonTypeInfoKind.Enumerable && IsSet(contract.Type));

    public static bool HaveSameItems(Type one, Type other) =>
        InterfaceOf(one, typeof(IEnumerable<>)) == InterfaceOf(other, typeof(IEnumerable<>));

    /// <summary>True if users of this declared type can change the collection.</summary>
    public static bool IsMutable(Type type) => type.IsInterface
        ? InterfaceOf(type, typeof(ICollection<>)) is not null
        : !IsImmutable(type) && !type.Name.StartsWith("ReadOnly", StringComparison.Ordinal);

    public static bool IsImmutable(Type type) => type.Assembly == typeof(ImmutableArray).Assembly;

    /// <summary>The comparer of a set or dictionary; null if it has the default one.</summary>
    [DynamicDependency("Comparer", typeof(HashSet<>)), DynamicDependency("Comparer", typeof(SortedSet<>))]
    [DynamicDependency("Comparer", typeof(Dictionary<,>)), DynamicDependency("Comparer", typeof(SortedDictionary<,>))]
    [DynamicDependency("Comparer", typeof(ConcurrentDictionary<,>)), DynamicDependency("Comparer", typeof(SortedList<,>))]
    [DynamicDependency("KeyComparer", typeof(ImmutableHashSet<>)), DynamicDependency("KeyComparer", typeof(ImmutableSortedSet<>))]
    [DynamicDependency("KeyComparer", typeof(ImmutableDictionary<,>))]
    [DynamicDependency("KeyComparer", typeof(ImmutableSortedDictionary<,>))]
    [DynamicDependency("Default", typeof(EqualityComparer<>)), DynamicDependency("Default", typeof(Comparer<>))]
    public static object? OwnComparerOf(object? collection)
    {
        var property = collection?.GetType().GetProperty("Comparer") ?? collection?.GetType().GetProperty("KeyComparer");
        if (property?.GetValue(collection) is not { } comparer) return null;

        var standard = comparer.GetType().GetProperty("Default", BindingFlags.Public | BindingFlags.Static | BindingFlags.FlattenHierarchy);
        var isStandard = standard?.DeclaringType!.Assembly == typeof(object).Assembly && comparer.Equals(standard.GetValue(null));
        return isStandard ? null : comparer;
    }

    /// <summary>Replaces the content of a collection, and returns the result. That is a new one if the collection is immutable.</summary>
    /// <param name="collection">It keeps its comparer.</param>
    /// <param name="items">Each is one element, or a key and a value.</param>
    /// <returns>Null if that is not possible.</returns>
    [DynamicDependency("Add", typeof(ICollection<>)), DynamicDependency("Clear", typeof(ICollection<>))]
    [DynamicDependency("Enqueue", typeof(Queue<>)), DynamicDependency("Clear", typeof(Queue<>))]
    [DynamicDependency("Push", typeof(Stack<>)), DynamicDependency("Clear", typeof(Stack<>))]
    [DynamicDependency("Add", typeof(IImmutableSet<>)), DynamicDependency("Clear", typeof(IImmutableSet<>))]
    [DynamicDependency("SetItem", typeof(IImmutableDictionary<,>)), DynamicDependency("Clear", typeof(IImmutableDictionary<,>))]
    public static object? Refill(object collection, List<object?[]> items)
    {
        var type = collection.GetType();
        switch (collection)
        {
            case Array array when array.Length == items.Count:
                for (var i = 0; i < items.Count; i++) array.SetValue(items[i][0], i);
                return array;
            case IDictionary { IsReadOnly: false } dictionary:
                dictionary.Clear();
                foreach (var item in items) dictionary[item[0]!] = item[1];
                return dictionary;
            case IList { IsReadOnly: false, IsFixedSize: false } list:
                list.Clear();
                foreach (var item in items) list.Add(item[0]);
                return list;
            case var _ when InterfaceOf(type, typeof(IImmutableSet<>)) is { } set:
                return Refill(collection, items, set, set.GetMethod("Add"));
            case var _ when InterfaceOf(type, typeof(IImmutableDictionary<,>)) is { } map:
                return Refill(collection, items, map, map.GetMethod("SetItem"));
            case not (IList or IDictionary) when IsMutable(type) && items.TrueForAll(item => item.Length == 1):
                var owner = InterfaceOf(type, typeof(ICollection<>)) ?? type;
                var add = AddingNames.Select(name => owner.GetMethod(name)).FirstOrDefault(found => found is not null);
                return Refill(collection, items, owner, add);
            default:
                return null;
        }
    }

    private static object? Refill(object collection, List<object?[]> items, Type owner, MethodInfo? add)
    {
        if (add is null || owner.GetMethod("Clear") is not { } clear) return null;

        collection = ClassReflection.Call(clear, collection) ?? collection;
        foreach (var item in items) collection = ClassReflection.Call(add, collection, item) ?? collection;
        return collection;
    }

    private static Type? InterfaceOf(Type type, Type definition) =>
        type.GetInterfaces().Prepend(type).FirstOrDefault(one => ClassReflection.DefinitionOf(one) == definition);
}
