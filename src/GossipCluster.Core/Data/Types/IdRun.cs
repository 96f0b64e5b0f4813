using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Data.Types;

/// <summary>The increments with ids of one counter, from one item to the last. All of them count.</summary>
/// <remarks>None has expired, no note hides one, and no subtotal includes one.</remarks>
/// <param name="First">The first item.</param>
/// <param name="End">The least path behind the increments.</param>
/// <param name="Sum">What they add up to.</param>
/// <param name="CountsUntil">None of them expires before this time, in milliseconds since 1970 UTC.</param>
public sealed record IdRun(ItemView First, byte[] End, IdSum Sum, long CountsUntil)
{
    /// <summary>Returns the run that begins with the first item of a path, in O(log n); null if items must be read one by one.</summary>
    internal static IdRun? From(in ItemView first, ItemTree tree, ReplicaTable table, KeyNotes? notes)
    {
        var node = ItemPath.LastNodeOf(first.Path, out var type);
        if (type != DataType.Counter || first.Path[node] != ItemPath.Write || first.Payload.IsEmpty) return null;
        if (MayBeFolded(first, first.Path[..node], tree) || (notes is not null && MayBeRemoved(first, tree))) return null;
        if (TypeDefinition.Of(tree.Type).OwnRemoves?.MayShareIncrements(tree, first.Path) == true) return null;

        byte[] end = [.. first.Path[..node], ItemPath.Write + 1];
        var tally = IdTally.Of(tree, first.Path, end, table);
        if (notes is null) return new IdRun(first, end, tally.Sum, Lifespan.Never);

        if (first.HasLifespan && notes.Covers is not null) return null;
        var countsUntil = first.HasLifespan ? FirstEndOf(tally.Earliest, tree, notes) : FirstEndOf(notes.Covers);
        return countsUntil > notes.Now ? new IdRun(first, end, tally.Sum, countsUntil) : null;
    }

    /// <summary>True if a subtotal may include this increment or a later one.</summary>
    private static bool MayBeFolded(in ItemView first, ReadOnlySpan<byte> counter, ItemTree tree)
    {
        var id = WriteId.NumberOf(first.Path[^WriteId.ByteCount..]);
        foreach (ref readonly var item in tree.At([.. counter, ItemPath.Value]))
        {
            if (Subtotal.Is(item.Payload) && id <= Subtotal.Of(item.Payload).UpTo) return true;
        }

        return false;
    }

    /// <summary>True if a note may name this increment or a later one.</summary>
    private static bool MayBeRemoved(in ItemView first, ItemTree tree)
    {
        foreach (ref readonly var note in tree.From([first.Path[0], ItemPath.Removed]))
        {
            if (!ItemPath.IsAboutRemoves(note.Path)) break;

            // Receipts and the own notes of a type name no increments.
            if (ItemLayout.OfKey(note.Path).HasOwnNotes && note.Path is [_, _, >= ItemPath.Write, ..]) break;
            var isAbove = first.Path[1..].StartsWith(note.Path[2..]);
            if (!isAbove && !note.Path[2..].StartsWith(first.Path[1..^WriteId.ByteCount])) continue;
            if (note.Path[1] == ItemPath.Unseen) return true;

            // The ids of a note are in order.
            if (note.Payload[^WriteId.ByteCount..].SequenceCompareTo(first.Path[^WriteId.ByteCount..]) >= 0) return true;
        }

        return false;
    }

    /// <summary>No item expires before the result. It is 0 if one may have expired.</summary>
    private static long FirstEndOf(Covers? covers) => covers is null ? Lifespan.Never : covers.Expired.IsEmpty ? covers.NextEnd : 0;

    /// <summary>The same for items with lifespans. Each ends with the record in whose time it was written, or else by itself.</summary>
    private static long FirstEndOf(Lifespan earliest, ItemTree tree, KeyNotes notes)
    {
        var lastEnd = 0L;
        var nextEnd = Lifespan.Never;
        foreach (ref readonly var record in tree.At([tree.RootByte, ItemPath.Life]))
        {
            var end = record.Lifespan.Until;
            if (end > notes.Now) nextEnd = Math.Min(nextEnd, end);
            else lastEnd = Math.Max(lastEnd, end);
        }

        if (earliest.From >= notes.Life?.From) return nextEnd;
        return earliest.From >= lastEnd ? Math.Min(nextEnd, earliest.Until) : 0;
    }
}
