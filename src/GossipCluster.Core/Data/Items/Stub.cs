using System.Buffers.Binary;

namespace GossipCluster.Core.Data.Items;

/// <summary>What stays in memory of a <i>cold</i> key, whose items are a row on disk (docs/design.md#values-on-disk).</summary>
/// <remarks>
/// <code>
/// stub := 00 00 root(1) flags(1) size(4) row(8) end(6) newest id(6) hash(8)        no leaf begins with 00
/// </code>
/// A <see cref="KeyPage"/> packs it like a small leaf. It has no dots, so a compaction of ids leaves it alone.
/// </remarks>
/// <param name="Row">The number of the row. A node never uses a number for two rows.</param>
/// <param name="ItemBytes">The size of the items.</param>
/// <param name="RootByte">See <see cref="ItemTree.RootByte"/>.</param>
public readonly record struct Stub(long Row, int ItemBytes, byte RootByte)
{
    internal const int ByteCount = 36;

    private const byte HasValueFlag = 1;
    private const byte HasNotesFlag = 2;
    private const ulong TimeMask = Lifespan.Never;

    /// <summary>The data type of the key.</summary>
    public DataType Type => ItemPath.TypeOf(RootByte);

    /// <summary>True if the key exists for a reader, at least until <see cref="FirstEnd"/>.</summary>
    internal bool HasValue { get; init; }

    /// <summary>True if the cleanup must look at the key.</summary>
    internal bool HasNotes { get; init; }

    /// <inheritdoc cref="ItemTree.FirstEnd"/>
    internal long FirstEnd { get; init; }

    /// <summary>If it has notes: when the newest id of a write in its items was made.</summary>
    internal long LastMadeAt { get; init; }

    /// <summary>Its <see cref="ContentHash"/>.</summary>
    internal ulong Hash { get; init; }

    internal static bool Is(ItemTree kept) => kept.Root is byte[] and [0, 0, ..];

    /// <summary>Null for a key in memory.</summary>
    internal static Stub? In(ItemTree kept)
    {
        if (kept.Root is not (byte[] bytes and [0, 0, var root, var flags, ..])) return null;

        return new Stub((long)NumberAt(bytes, 8), BinaryPrimitives.ReadInt32LittleEndian(bytes.AsSpan(4)), root)
        {
            HasValue = (flags & HasValueFlag) != 0,
            HasNotes = (flags & HasNotesFlag) != 0,
            FirstEnd = (long)(NumberAt(bytes, 16) & TimeMask),
            LastMadeAt = (long)(NumberAt(bytes, 22) & TimeMask),
            Hash = NumberAt(bytes, 28),
        };
    }

    /// <summary>The form in which a table keeps it. It must never be read as items.</summary>
    internal ItemTree ToKept()
    {
        var bytes = new byte[ByteCount];
        bytes[2] = RootByte;
        bytes[3] = (byte)((HasValue ? HasValueFlag : 0) | (HasNotes ? HasNotesFlag : 0));
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(4), ItemBytes);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(8), Row);

        // The field after a time overwrites its two empty bytes.
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(16), FirstEnd);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(22), LastMadeAt);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(28), Hash);
        return new ItemTree(bytes);
    }

    private static ulong NumberAt(byte[] bytes, int offset) => BinaryPrimitives.ReadUInt64LittleEndian(bytes.AsSpan(offset));
}
