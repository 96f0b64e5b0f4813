using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Data.Types;

/// <summary>What a reader of whole values gets for a key that is too large for one message: a map with a single flag.</summary>
/// <remarks>
/// It has the dot of one of the key's items. It is no state of a replica, and must not be stored. Only Redis keys may become too large for
/// a message, because only their commands read parts of a key. An audit cannot repair such a key.
/// </remarks>
public static class Placeholder
{
    /// <summary>The name of the flag.</summary>
    public const string FlagName = "gossipcluster:too-large";

    private static readonly FieldName Flag = FieldName.Of(DataType.Flag, FlagName);
    private static readonly byte[] Path = PathOfFlag();

    /// <summary>The placeholder as a value.</summary>
    public static DataValue Value { get; } = new DataValue.Map([KeyValuePair.Create(Flag, (DataValue)new DataValue.Flag(true))]);

    /// <summary>True if a value is the placeholder.</summary>
    public static bool Is(DataValue? value) => value is DataValue.Map { Fields: [var only] } && only.Key.Equals(Flag);

    /// <summary>False for a register. A client could not tell its value from the placeholder.</summary>
    internal static bool CanStandFor(DataType type) => type != DataType.Register;

    internal static bool Is(ItemTree tree) => tree.Root is byte[] && tree.AnyAt(Path) && tree.Count() == 1;

    /// <summary>The items for a reader of the whole value: those of the key, unless it is huge.</summary>
    /// <remarks>Of a huge key that has expired, the reader gets only the records that show this.</remarks>
    internal static ItemTree OrItems(ItemTree tree, OperationLimits limits, ReplicaTable table, long now) =>
        limits.IsHuge(tree) ? For(tree, table, now) : tree;

    /// <summary>What a reader gets in place of these items.</summary>
    internal static ItemTree For(ItemTree tree, ReplicaTable table, long now)
    {
        var notes = KeyNotes.Of(tree, table, now);
        var editor = new KeyEditor().Start(ItemTree.Empty, Slicing.Slicer.Unlimited);
        if (ValueReader.Exists(tree, notes))
        {
            var first = tree.GetEnumerator();
            first.MoveNext();
            editor.Add(ItemEdit.Add(Path, first.Current.Slot, first.Current.Counter, payload: default));
        }
        else
        {
            foreach (ref readonly var record in tree.At([tree.RootByte, ItemPath.Life])) editor.Add(ItemEdit.Add(record));
        }

        return editor.Apply();
    }

    private static byte[] PathOfFlag()
    {
        var path = new ItemPath.Builder();
        path.Start(ItemPath.RootOf(DataType.Map, canExpire: false));
        path.EnterField(Flag);
        path.Append(ItemPath.Value);
        return path.Bytes.ToArray();
    }
}
