namespace GossipCluster.Core.Data.Items;

/// <summary>What the record of when a key exists says besides its times. Its payload is this byte, or empty for none.</summary>
/// <remarks>Version 0.5 reads <see cref="IsLock"/> as <see cref="WasLonger"/>, so it only keeps the record longer.</remarks>
[Flags]
internal enum ExpiryMarks : byte
{
    None = 0,

    /// <summary>The key was first given more time (see <c>ExpiryStaging</c>).</summary>
    WasLonger = 1,

    /// <summary>A limit was deleted. Such a record has no other mark.</summary>
    Deleted = KeyNotes.Deleted,

    /// <summary>A small write with a condition has stored the value. Its client may rely on the key, so eviction spares it.</summary>
    IsLock = 4,
}

/// <summary>Reads the <see cref="ExpiryMarks"/> of a key.</summary>
internal static class ExpiryRecord
{
    // Enough for a lock that hundreds of readers share. A key that has grown beyond it holds data.
    private const int LockValueBytesMax = 32 << 10;

    public static ExpiryMarks MarksOf(in ItemView record) => record.Payload is [var marks] ? (ExpiryMarks)marks : ExpiryMarks.None;

    /// <summary>True if the record has ended its key earlier than another node may expect.</summary>
    public static bool EndsEarly(in ItemView record) =>
        (MarksOf(record) & (ExpiryMarks.WasLonger | ExpiryMarks.Deleted)) != ExpiryMarks.None;

    /// <summary>Also true for a lock that has expired here, because its renewal may be on its way.</summary>
    public static bool IsLock(ItemTree tree) => HasLockMark(tree) && HasSmallValue(tree);

    public static bool HasLockMark(ItemTree tree)
    {
        if (tree.IsEmpty) return false;
        foreach (ref readonly var record in tree.At([tree.RootByte, ItemPath.Life]))
        {
            if (MarksOf(record).HasFlag(ExpiryMarks.IsLock)) return true;
        }

        return false;
    }

    /// <summary>Notes do not count, because each renewal can leave one.</summary>
    private static bool HasSmallValue(ItemTree tree)
    {
        var bytes = 0;
        foreach (ref readonly var item in tree)
        {
            if (ItemPath.IsOfValue(item.Path) && !ItemPath.IsNote(item.Path, item.Payload)) bytes += item.ByteCount;
            if (bytes > LockValueBytesMax) return false;
        }

        return true;
    }
}
