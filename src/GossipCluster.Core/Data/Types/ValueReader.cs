using System.Runtime.InteropServices;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Types;

/// <summary>Computes the value of a key from its live items, in one pass.</summary>
public static class ValueReader
{
    [field: ThreadStatic]
    private static List<ItemView> Scratch => field ??= [];

    /// <summary>Returns the value; null if the key does not exist: no item is live, or only notes about removes and repeated writes.</summary>
    /// <param name="tree">The items of the key.</param>
    /// <param name="table">The replica ids of the slots.</param>
    /// <param name="now">The time, in milliseconds since 1970 UTC; 0 if nothing shall have expired.</param>
    public static DataValue? Read(ItemTree tree, ReplicaTable table, long now)
    {
        if (tree.IsEmpty) return null;
        if (TryReadAtOnce(tree, table, now) is { } small) return small;
        if (tree.Root is not ItemTree.Branch)
            return Read(tree, table, now, ItemPath.IsTimed(tree.RootByte) ? KeyNotes.Of(tree, table, now) : null);

        var walk = new ValueWalk(tree, table, KeyNotes.Of(tree, table, now));
        walk.Run(Slicer.Unlimited).GetResult();
        return ValueOf(walk.Value);
    }

    /// <summary>True if the key exists. For the parameters see <see cref="Read(ItemTree, ReplicaTable, long)"/>.</summary>
    internal static bool Exists(ItemTree tree, ReplicaTable table, long now) => Exists(tree, KeyNotes.Of(tree, table, now));

    /// <summary>True if a key with these notes exists.</summary>
    public static bool Exists(ItemTree tree, KeyNotes? notes)
    {
        foreach (ref readonly var item in tree)
        {
            if (!ItemPath.IsOfValue(item.Path)) return false;

            if (TypeDefinition.Of(ItemPath.TypeOf(item.Path[0])).Sweeper?.CanMakeKeyExist(item.Path) == false) return false;
            if (!ItemPath.IsNote(item.Path, item.Payload) && notes?.Has(item) != true) return true;
        }

        return false;
    }

    /// <summary>When the key expires, in milliseconds since 1970 UTC; <see cref="Lifespan.Never"/> if it does not, and 0 if it has or does not exist.</summary>
    internal static long EndOf(ItemTree tree, ReplicaTable table, long now) =>
        tree.IsEmpty ? 0 : tree.CanExpire ? EndOf(tree, KeyNotes.Of(tree, table, now)!) : Lifespan.Never;

    /// <summary>The same for a key that has notes.</summary>
    public static long EndOf(ItemTree tree, KeyNotes notes)
    {
        if (notes.Life is { } life) return life.Until;
        var end = 0L;
        foreach (ref readonly var item in tree)
        {
            if (ItemPath.IsOfValue(item.Path) && !notes.Has(item)) end = Math.Max(end, notes.EndOf(item));
        }

        return end;
    }

    /// <summary>When the key expires; null if it does not, or if it does not exist.</summary>
    public static DateTimeOffset? TimeOfEnd(ItemTree tree, ReplicaTable table, long now) =>
        EndOf(tree, table, now) is > 0 and < Lifespan.Never and var end ? DateTimeOffset.FromUnixTimeMilliseconds(end) : null;

    private static DataValue? TryReadAtOnce(ItemTree tree, ReplicaTable table, long now)
    {
        var root = tree.RootByte;
        if (TypeDefinition.Of(ItemPath.TypeOf(root)).FastReader is not { } reader || tree.ByteCount > reader.BytesMax) return null;
        if (tree.Root is byte[] leaf && reader.TryReadLeaf(leaf) is { } plain) return plain;

        var items = Scratch;
        KeyNotes? notes = null;
        if (ItemPath.IsTimed(root) || !CollectUntilNotes(tree, root, notes: null, items))
        {
            notes = KeyNotes.Of(tree, table, now);
            CollectUntilNotes(tree, root, notes, items);
        }

        return reader.TryRead(CollectionsMarshal.AsSpan(items), table, notes);
    }

    /// <summary>Fills a list with the items of the value that count. Returns false if other items follow them.</summary>
    private static bool CollectUntilNotes(ItemTree tree, byte root, KeyNotes? notes, List<ItemView> items)
    {
        items.Clear();
        foreach (ref readonly var item in tree)
        {
            var path = item.Path;
            if (path[0] != root || !ItemPath.IsOfValue(path)) return false;
            if (Counts(item, notes)) items.Add(item);
        }

        return true;
    }

    private static DataValue? Read(ItemTree tree, ReplicaTable table, long now, KeyNotes? notes)
    {
        ValueBuilder? value = null;
        var root = tree.RootByte;
        foreach (ref readonly var item in tree)
        {
            // Only faulty writers give a key two types. Every replica then reads the same one of the two.
            if (item.Path[0] != root) break;

            // Notes and records come last and are rare. Only with them is a second pass necessary.
            if (!ItemPath.IsOfValue(item.Path)) return notes is null ? Read(tree, table, now, KeyNotes.Of(tree, table, now)) : ValueOf(value);
            Take(item, table, notes, ref value);
        }

        return ValueOf(value);
    }

    /// <summary>Adds an item to the value, unless it is a note or a note hides it.</summary>
    internal static void Take(in ItemView item, ReplicaTable table, KeyNotes? notes, ref ValueBuilder? value)
    {
        if (!Counts(item, notes)) return;
        value ??= TypeDefinition.Of(ItemPath.TypeOf(item.Path[0])).NewValue();
        value.Take(item.Path[1..], item, table, notes);
    }

    private static bool Counts(in ItemView item, KeyNotes? notes)
    {
        if (notes is not null && notes.Has(item)) return false;
        return !item.Payload.IsEmpty || !ItemPath.IsNote(item.Path, item.Payload) || IsOfRegister(item);
    }

    private static bool IsOfRegister(in ItemView item)
    {
        ItemPath.LastNodeOf(item.Path, out var type);
        return type == DataType.Register;
    }

    /// <summary>Null if there is no builder, or if it got only notes.</summary>
    public static DataValue? ValueOf(ValueBuilder? value) => value is { HasValue: true } ? value.ToValue() : null;
}
