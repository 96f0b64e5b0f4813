using System.Diagnostics;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Modules;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Items;

/// <summary>What a data type declares about its items: which are valid, which notes it has, and how they are packed and split.</summary>
public abstract class ItemLayout(DataType type, ItemShape shape)
{
    /// <summary>Its stored number.</summary>
    public DataType Type => type;

    internal ItemShape Shape => shape;

    /// <summary>Null unless the type has <see cref="OwnNotes"/>.</summary>
    internal IOwnNotesReader? NotesReader { get; private protected set; }

    internal bool HasOwnNotes => NotesReader is not null;

    /// <summary>For a number that is no data type, returns a layout without valid items.</summary>
    public static ItemLayout Of(DataType type) => Catalog.LayoutOf(type);

    /// <summary>The layout of the key that has this path.</summary>
    internal static ItemLayout OfKey(ReadOnlySpan<byte> path) => Of(ItemPath.TypeOf(path[0]));

    /// <summary>True if a replica of this version can have written such an item. Anything else is kept out of a replica's state.</summary>
    /// <param name="node">What the item is to its key or field, see <see cref="ItemPath"/>.</param>
    /// <param name="payload">The item's payload.</param>
    internal bool CanHave(byte node, ReadOnlySpan<byte> payload) => node switch
    {
        ItemPath.Life => payload.Length <= 1,
        ItemPath.Alias => payload.Length is > 0 and <= Key.NameBytesMax && payload[0] != byte.MaxValue,
        ItemPath.Cover => DotSet.TryRead(payload, out _, out _),
        ItemPath.Removed when ResetNote.IsValid(payload) => true,
        ItemPath.Removed => payload.Length > 1 && payload.Length % WriteId.ByteCount == 1 && payload[0] <= 1,
        ItemPath.Unseen => payload.Length > 1 && payload[0] <= 1 && DotSet.TryRead(payload[1..], out _, out _),
        ItemPath.Write when payload.IsEmpty => true,
        _ => IsContent(node, payload),
    };

    /// <summary>True if a value of this type can have a field of the other one.</summary>
    public virtual bool CanContain(ItemLayout field) => false;

    /// <summary>The id of the write in the payload of a valid item; empty if it has none.</summary>
    public abstract ReadOnlySpan<byte> IdIn(byte node, ReadOnlySpan<byte> payload);

    /// <summary>Like <see cref="CanHave"/>, for the items that make the value.</summary>
    protected abstract bool IsContent(byte node, ReadOnlySpan<byte> payload);

    private protected static bool IsEmptyOrId(ReadOnlySpan<byte> payload) => payload.Length is 0 or WriteId.ByteCount;

    /// <summary>The id in a payload that may begin with 0 and an id.</summary>
    protected static ReadOnlySpan<byte> LeadingId(ReadOnlySpan<byte> payload) =>
        payload[0] == 0 ? payload.Slice(1, WriteId.ByteCount) : default;

    /// <summary>The length of the varint at the start; -1 if there is none.</summary>
    private protected static int SignedSize(ReadOnlySpan<byte> payload)
    {
        var reader = new WireReader(payload);
        reader.ReadSigned();
        return reader.Failed ? -1 : reader.Position;
    }

    /// <summary>The layout of a number that is no data type.</summary>
    internal sealed class Unknown(DataType type) : ItemLayout(type, new ItemShape())
    {
        public override ReadOnlySpan<byte> IdIn(byte node, ReadOnlySpan<byte> payload) =>
            throw new UnreachableException($"No ids for type {Type}.");

        protected override bool IsContent(byte node, ReadOnlySpan<byte> payload) => false;
    }
}
