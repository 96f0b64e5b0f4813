namespace GossipCluster.Core.Data.Items;

/// <summary>Lets a large value in an atomic bucket change its name without moving its items.</summary>
/// <remarks>
/// An <i>alias</i> is an item with the name under which clients see its key. Keys only swap names, so the aliases form cycles. The key
/// that has the value of a name is the <i>home</i> of that name. After <c>RENAME a b</c>:
/// <code>
///   key a: alias b, the items         the home of b
///   key b: alias a                    the home of a
/// </code>
/// <para>
/// Items belong to their key, and a proposal cannot carry a copy of 1 GiB. A move as a new kind of delta would not commute with other
/// deltas: rule 3 (join). With a table of names in a hidden key, a feed or a backup could see a value before its new name.
/// </para>
/// <para>
/// The cost is that each step in an atomic bucket looks for an alias. A renamed value that expires leaves two aliases, until one of the
/// names is written again.
/// </para>
/// </remarks>
public static class Aliases
{
    /// <summary>The key as clients see it.</summary>
    public static Key NameOf(Key key, ItemTree tree)
    {
        if (tree.IsEmpty || !key.IsAtomic) return key;
        var aliases = tree.At([tree.RootByte, ItemPath.Alias]);
        return aliases.MoveNext() ? key.AtomicSibling(aliases.Current.Payload) : key;
    }

    /// <summary>The key that has the value of a name. It is the last one of the name's cycle.</summary>
    internal static Key HomeOf(Key name, Func<Key, ItemTree> treeOf) =>
        NameOf(name, treeOf(name)) == name ? name : CycleOf(name, treeOf).Last();

    /// <summary>A key, the key that its alias names, and so on. A replica that lacks changes may have only a part of the cycle.</summary>
    internal static IEnumerable<Key> CycleOf(Key first, Func<Key, ItemTree> treeOf)
    {
        HashSet<Key> seen = [];
        for (var key = first; seen.Add(key); key = NameOf(key, treeOf(key))) yield return key;
    }

    /// <summary>True if a key has an alias and nothing else.</summary>
    internal static bool IsAllOf(ItemTree tree)
    {
        var items = tree.GetEnumerator();
        return items.MoveNext() && ItemPath.IsAlias(items.Current.Path);
    }

    /// <summary>Adds to a delta what gives a key a name.</summary>
    internal static void Stage(DeltaBuilder delta, Key key, ItemTree tree, Key name)
    {
        byte[] path = [tree.IsEmpty ? ItemPath.RootOf(DataType.Map, canExpire: true) : tree.RootByte, ItemPath.Alias];
        foreach (ref readonly var alias in tree.At(path)) delta.Supersede(alias.Slot, alias.Counter);
        delta.EndGroup(path, isBelow: false);
        if (name == key) return;

        var payload = new Wire.WireWriter();
        if (ItemPath.IsTimed(path[0])) new Lifespan(Lifespan.Never, Lifespan.Never).Write(payload);
        payload.WriteBytes(name.NameBytes);
        delta.Add(path, payload.Written);
    }
}
