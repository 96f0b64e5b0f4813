namespace GossipCluster.Core.Data.Items;

/// <summary>The notes of a data type that decides by its own rules which of its items count. <see cref="KeyNotes"/> asks them.</summary>
/// <remarks>Their paths continue with <c>05 04</c> or greater after the type, so they lie behind the notes about places.</remarks>
public abstract class OwnNotes
{
    /// <summary>The size of these notes and of the receipts in a key. O(log n).</summary>
    internal static int BytesIn(ItemTree tree, byte root) =>
        tree.BytesBefore([root, ItemPath.Removed + 1]) - tree.BytesBefore([root, ItemPath.Removed, ItemPath.Write]);

    /// <summary>True if <see cref="IsRemoved"/> decides about the items at this path, in place of the common notes.</summary>
    public abstract bool Govern(ReadOnlySpan<byte> path);

    /// <summary>True if these notes hide the item.</summary>
    public abstract bool IsRemoved(in ItemView item);

    /// <summary>True if an item counts although its own time has ended.</summary>
    public abstract bool KeepAlive(in ItemView item);

    /// <summary>The next time at which <see cref="KeepAlive"/> can become false.</summary>
    public abstract long NextEndOf(in ItemView item);
}

/// <summary>Finds the <see cref="OwnNotes"/> of a key.</summary>
public interface IOwnNotesReader
{
    /// <summary>Reads them from the items below the first byte of their paths.</summary>
    OwnNotes ReadOwnNotes(ItemTree tree, byte root, KeyNotes notes);
}
