using System.Runtime.InteropServices;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Documents.Data;

/// <summary>Selects the items of a small document on which some of its members depend, in one pass.</summary>
/// <param name="fields">The members of the document itself, as parts of paths.</param>
internal sealed class ExcerptItems(byte[][] fields)
{
    // In a larger document, it is faster to look the members up.
    private const int DocumentBytesMax = 4 << 10;

    [field: ThreadStatic]
    private static List<ItemView> Scratch => field ??= [];

    /// <summary>True if the documents differ only in other members, in notes about those, and in receipts.</summary>
    public bool AreSame(ItemTree one, ItemTree other)
    {
        if (Math.Max(one.ByteCount, other.ByteCount) > DocumentBytesMax) return false;

        var ones = one.GetEnumerator();
        var others = other.GetEnumerator();
        while (MoveToWanted(ref ones))
        {
            // What such a note hides depends on the items of all members.
            if (ones.Current.Path[1] == ItemPath.Unseen) return false;
            if (!MoveToWanted(ref others) || !AreEqual(ones.Current, others.Current)) return false;
        }

        // A receipt can undo another attempt of its write.
        return !MoveToWanted(ref others) && DisputedWrites.In(one) is null && DisputedWrites.In(other) is null;
    }

    /// <summary>Null unless the members have only versions outside texts, and neither a note nor a time concerns them.</summary>
    public DocumentValue? TryRead(ItemTree tree, ReplicaTable table)
    {
        var root = tree.RootByte;
        if (tree.ByteCount > DocumentBytesMax || ItemPath.IsTimed(root)) return null;

        var wanted = Scratch;
        wanted.Clear();
        for (var items = tree.GetEnumerator(); MoveToWanted(ref items);)
        {
            var path = items.Current.Path;
            if (path[0] != root || !DocumentPath.IsVersion(path) || !DocumentPath.HolderOf(path).IsEmpty) return null;
            wanted.Add(items.Current);
        }

        return SmallDocument.TryRead(CollectionsMarshal.AsSpan(wanted), table, notes: null);
    }

    private static bool AreEqual(in ItemView one, in ItemView other) =>
        one.Slot == other.Slot && one.Counter == other.Counter
        && one.Path.SequenceEqual(other.Path) && one.StoredPayload.Span.SequenceEqual(other.StoredPayload.Span);

    private bool MoveToWanted(ref ItemTree.Enumerator items)
    {
        while (items.MoveNext())
        {
            if (!IsUnrelated(items.Current.Path[1..])) return true;
        }

        return false;
    }

    /// <summary><see cref="DocumentNotes"/> has the paths of notes. The second case is a receipt.</summary>
    private bool IsUnrelated(ReadOnlySpan<byte> path) => path switch
    {
        [ItemPath.Field, ..] => IsOtherMember(path),
        [ItemPath.Removed, ItemPath.Life, ..] => true,
        [ItemPath.Removed, ItemPath.Write, .. { Length: > WriteId.ByteCount } noted] => IsOtherMember(noted[WriteId.ByteCount..]),
        [ItemPath.Removed, .. var place] => IsOtherMember(place),
        _ => false,
    };

    private bool IsOtherMember(ReadOnlySpan<byte> place)
    {
        if (place is not [ItemPath.Field, (byte)DataType.Document, < 0x80 and var length, < TextPart.FirstMark, ..]) return false;

        foreach (var field in fields)
        {
            if (field[2] == length && place.StartsWith(field)) return false;
        }

        return true;
    }
}
