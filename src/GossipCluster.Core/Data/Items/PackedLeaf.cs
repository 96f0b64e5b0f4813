using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Items;

/// <summary>The form in which a <see cref="KeyBucket"/> keeps a key of one leaf that is too large for a page.</summary>
/// <remarks>
/// <code>
/// packed := 00 varint(leaf length) item...             no leaf begins with 00, and a stub begins with 00 00
/// item   := path, dot and length as in a leaf; shared(1); the rest of the payload
/// </code>
/// The payloads of one write begin with the same times and id. <c>shared</c> names one of the last four payloads, and how many bytes to
/// take from it. This form exists only in memory.
/// </remarks>
internal static class PackedLeaf
{
    private const int RecentCount = 4;
    private const int SharedBytesMax = byte.MaxValue / RecentCount;

    // A request looks its key up several times. Neither array ever changes.
    [ThreadStatic]
    private static (byte[]? Packed, byte[]? Leaf) _lastUnpacked;

    [field: ThreadStatic]
    private static WireWriter Scratch => field ??= new WireWriter(ItemTree.PackedLeafBytesMax);

    public static bool Is(ItemTree kept) => kept.Root is byte[] and [0, not 0, ..];

    /// <summary>Returns other keys unchanged. The result must be unpacked before its items are read.</summary>
    public static ItemTree Pack(ItemTree tree) =>
        tree.Root is byte[] { Length: > ItemTree.LeafBytesMax and <= ItemTree.PackedLeafBytesMax } leaf
        && ItemLayout.Of(tree.Type).Shape.IsPacked
            ? new ItemTree(Pack(leaf))
            : tree;

    public static ItemTree Unpack(ItemTree kept)
    {
        if (kept.Root is not (byte[] packed and [0, not 0, ..])) return kept;

        ref var last = ref _lastUnpacked;
        if (last.Packed != packed) last = (packed, Unpack(packed));
        return new ItemTree(last.Leaf);
    }

    /// <summary>The size of the items, unpacked.</summary>
    public static int ItemBytesOf(ItemTree kept)
    {
        var offset = 1;
        return Is(kept) ? (int)ItemView.ReadVarint((byte[])kept.Root!, ref offset) : kept.ByteCount;
    }

    private static byte[] Pack(byte[] leaf)
    {
        var packed = Scratch;
        packed.Clear();
        packed.WriteByte(0);
        packed.WriteCount(leaf.Length);
        Span<Range> recent = [default, default, default, default];
        for (int offset = 0, number = 0; offset < leaf.Length; number++)
        {
            packed.WriteBytes(ReadHead(leaf, ref offset, out var length));
            var payload = leaf.AsSpan(offset, length);
            var best = 0;
            for (var source = 0; source < RecentCount; source++)
            {
                var shared = Math.Min(SharedBytesMax, payload.CommonPrefixLength(leaf.AsSpan(recent[source])));
                best = Math.Max(best, (shared * RecentCount) + source);
            }

            packed.WriteByte((byte)best);
            packed.WriteBytes(payload[(best / RecentCount)..]);
            recent[number % RecentCount] = offset..(offset + length);
            offset += length;
        }

        return packed.Length < leaf.Length ? packed.ToArray() : leaf;
    }

    private static byte[] Unpack(byte[] packed)
    {
        var offset = 1;
        var leaf = new byte[ItemView.ReadVarint(packed, ref offset)];
        Span<int> recent = [0, 0, 0, 0];
        for (int end = 0, number = 0; end < leaf.Length; number++)
        {
            var head = ReadHead(packed, ref offset, out var length);
            head.CopyTo(leaf.AsSpan(end));
            end += head.Length;

            var (shared, source) = Math.DivRem((int)packed[offset], RecentCount);
            leaf.AsSpan(recent[source], shared).CopyTo(leaf.AsSpan(end));
            packed.AsSpan(offset + 1, length - shared).CopyTo(leaf.AsSpan(end + shared));
            recent[number % RecentCount] = end;
            offset += 1 + length - shared;
            end += length;
        }

        return leaf;
    }

    /// <summary>Reads an item up to its payload: the path, the slot, the counter and the length.</summary>
    private static ReadOnlySpan<byte> ReadHead(byte[] bytes, scoped ref int offset, out int payloadLength)
    {
        var start = offset;
        var pathLength = (int)ItemView.ReadVarint(bytes, ref offset);
        offset += pathLength;
        ItemView.ReadVarint(bytes, ref offset);
        ItemView.ReadVarint(bytes, ref offset);
        payloadLength = (int)ItemView.ReadVarint(bytes, ref offset);
        return bytes.AsSpan(start..offset);
    }
}
