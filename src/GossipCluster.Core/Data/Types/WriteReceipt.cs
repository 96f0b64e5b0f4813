using System.IO.Hashing;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Types;

/// <summary>Tells a retry that its write was done. It has the id, and a hash that shows whether the id is used for another write.</summary>
/// <remarks>A receipt is a note about a place without items. It outlasts deletes and expiry until its id is settled.</remarks>
public sealed class WriteReceipt
{
    /// <summary>The length of its path. The data type can add details behind that.</summary>
    public const int PathBytes = PrefixBytes + WriteId.ByteCount + sizeof(ulong);

    private const int PrefixBytes = 3;

    private readonly byte[] _bytes = new byte[WriteId.ByteCount + sizeof(ulong)];

    /// <summary>Creates the receipt for a change that has this id.</summary>
    public WriteReceipt(WriteId id, Operation change)
    {
        var form = new WireWriter();
        OperationWire.Write(form, (change as IEdit)?.ForReceipt ?? change);
        id.CopyTo(_bytes);
        XxHash3.Hash(form.Written, _bytes.AsSpan(WriteId.ByteCount));
    }

    /// <summary>What the paths of all receipts of a key begin with. The id follows.</summary>
    public static byte[] PrefixOf(byte root) => [root, ItemPath.Removed, ItemPath.Life];

    /// <summary>The id of the write, from the path of its receipt.</summary>
    public static UInt128 IdOf(ReadOnlySpan<byte> path) => WriteId.NumberOf(path[PrefixBytes..]);

    /// <summary>The ids of the writes that have a receipt in a key, and can still be repeated.</summary>
    public static List<UInt128> UnsettledIn(ItemTree tree, SettledItems settled)
    {
        List<UInt128> ids = [];
        foreach (ref readonly var note in tree.Below(PrefixOf(tree.RootByte)))
        {
            if (note.Path is [_, _, _, .. { Length: > WriteId.ByteCount } id] && !settled.IsSettled(id)) ids.Add(WriteId.NumberOf(id));
        }

        return ids;
    }

    /// <summary>True if the key has a receipt with this id, for whatever change.</summary>
    public bool IsIdIn(KeyCursor cursor) => Has(cursor, _bytes.AsSpan(0, WriteId.ByteCount));

    /// <summary>For a key that has the id: an error if that was another write.</summary>
    public OperationError? RefuseOther(OperationStager stager) => Has(stager.Cursor, _bytes) ? null : OperationError.IdReused(stager.Type);

    /// <summary>Stores the receipt in the key, with anything that a retry must know.</summary>
    public void Add(OperationStager stager, ReadOnlySpan<byte> details = default)
    {
        using var place = stager.Cursor.Enter(ItemPath.Life, details.IsEmpty ? _bytes : [.. _bytes, .. details]);
        IdStaging.WriteRemoved(stager.Writer.Payload, isBelow: false, [WriteId.NumberOf(_bytes)]);
        stager.Writer.AddNote(ItemPath.Removed);
    }

    private static bool Has(KeyCursor cursor, ReadOnlySpan<byte> receipt) =>
        cursor.Tree.Below([cursor.Root, ItemPath.Removed, ItemPath.Life, .. receipt]).MoveNext();
}
