using System.Collections;

namespace GossipCluster.Client;

/// <summary>The elements that a read has found for a collection. A setter can add to them, for example to keep a history.</summary>
internal sealed class StoredElements(StoredMember member, MemberReader reader, object collection)
{
    private readonly List<object?[]> _items = ItemsOf(collection);

    /// <summary>True if the collection's own setter has logic. It may sort, filter or copy the elements, but must add none.</summary>
    public bool MayBeNormalized { get; init; }

    /// <exception cref="NotSupportedException">The collection cannot get its stored elements back.</exception>
    public void Restore(object owner)
    {
        if (member.Holder(owner) is not { } holder || AreIn(holder)) return;

        var filled = CollectionAccess.Refill(holder, _items) ?? collection;
        if (!ReferenceEquals(filled, holder)) reader.Assign(owner, filled);
        if (member.Holder(owner) is { } restored && AreIn(restored)) return;

        throw new NotSupportedException($"{member} cannot be read back, because a setter adds to it. Add the elements in a method.");
    }

    /// <summary>In the form and order in which a collection is filled.</summary>
    private static List<object?[]> ItemsOf(object collection)
    {
        List<object?[]> items = collection is IDictionary entries
            ? [.. entries.Keys.Cast<object>().Select(key => new[] { key, entries[key] })]
            : [.. (collection as IEnumerable)?.Cast<object?>().Select(element => new[] { element }) ?? []];
        if (CollectionAccess.IsStack(collection.GetType())) items.Reverse();
        return items;
    }

    private bool AreIn(object holder)
    {
        var present = ItemsOf(holder);
        if (MayBeNormalized) return present.Count <= _items.Count;
        return present.SelectMany(item => item).SequenceEqual(_items.SelectMany(item => item));
    }
}
