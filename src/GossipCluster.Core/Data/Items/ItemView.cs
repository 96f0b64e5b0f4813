using System.Runtime.CompilerServices;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Items;

/// <summary>A view of one live item in its leaf. Copies nothing.</summary>
public readonly struct ItemView(byte[] leaf, int pathOffset, int pathLength, int slot, long counter, int payloadOffset, int payloadLength)
{
    /// <summary>The index of the dot's replica id in the replica table.</summary>
    public int Slot { get; } = slot;

    /// <summary>The counter of the item's dot.</summary>
    public long Counter { get; } = counter;

    /// <summary>Where the item is inside its key: see <see cref="ItemPath"/>.</summary>
    public ReadOnlySpan<byte> Path => leaf.AsSpan(pathOffset, pathLength);

    /// <summary>The payload, without the <see cref="Lifespan"/>.</summary>
    public ReadOnlySpan<byte> Payload => leaf.AsSpan(payloadOffset + LifespanBytes, payloadLength - LifespanBytes);

    /// <summary>The same as <see cref="Path"/>, for a caller that keeps it.</summary>
    public ReadOnlyMemory<byte> PathMemory => leaf.AsMemory(pathOffset, pathLength);

    /// <inheritdoc cref="Payload"/>
    public ReadOnlyMemory<byte> PayloadMemory => leaf.AsMemory(payloadOffset + LifespanBytes, payloadLength - LifespanBytes);

    /// <summary>The payload as it is stored.</summary>
    public ReadOnlyMemory<byte> StoredPayload => leaf.AsMemory(payloadOffset, payloadLength);

    /// <inheritdoc cref="ItemPath.HasLifespan"/>
    internal bool HasLifespan => ItemPath.IsTimed(leaf[pathOffset]) || (pathLength == 2 && ItemPath.IsAboutExpiry(Path));

    /// <summary>When the item exists. Only if it <see cref="HasLifespan"/>.</summary>
    public Lifespan Lifespan => Lifespan.Read(leaf.AsSpan(payloadOffset));

    /// <summary>The size of path and payload, in bytes.</summary>
    public int ByteCount => pathLength + payloadLength;

    private int LifespanBytes => HasLifespan ? Lifespan.ByteCount : 0;

    /// <summary>Reads the item at an offset of a leaf and moves the offset behind it. Does not check the bytes, because this replica wrote them.</summary>
    public static void Read(byte[] leaf, ref int offset, out ItemView item)
    {
        var pathLength = (int)ReadVarint(leaf, ref offset);
        var pathOffset = offset;
        offset += pathLength;
        var slot = (int)ReadVarint(leaf, ref offset);
        var counter = (long)ReadVarint(leaf, ref offset);
        var payloadLength = (int)ReadVarint(leaf, ref offset);
        item = new ItemView(leaf, pathOffset, pathLength, slot, counter, offset, payloadLength);
        offset += payloadLength;
    }

    /// <summary>Like <see cref="Read"/>, but returns only the path.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ReadOnlySpan<byte> Skip(byte[] leaf, scoped ref int offset)
    {
        var pathLength = (int)ReadVarint(leaf, ref offset);
        var path = leaf.AsSpan(offset, pathLength);
        offset += pathLength;
        ReadVarint(leaf, ref offset);
        ReadVarint(leaf, ref offset);
        var payloadLength = (int)ReadVarint(leaf, ref offset);
        offset += payloadLength;
        return path;
    }

    /// <summary>Appends an item to a leaf.</summary>
    internal static void Write(WireWriter leaf, ReadOnlySpan<byte> path, int slot, long counter, ReadOnlySpan<byte> payload)
    {
        leaf.WritePrefixed(path);
        leaf.WriteCount(slot);
        leaf.WriteVarint((ulong)counter);
        leaf.WritePrefixed(payload);
    }

    /// <summary>Reads a length and so many bytes, which are known to be there.</summary>
    internal static ReadOnlyMemory<byte> ReadPrefixed(byte[] bytes, ref int offset)
    {
        var length = (int)ReadVarint(bytes, ref offset);
        offset += length;
        return bytes.AsMemory(offset - length, length);
    }

    /// <summary>Reads a varint that is known to be valid.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ulong ReadVarint(byte[] leaf, ref int offset)
    {
        ulong value = leaf[offset++];
        if (value < 0x80) return value;
        value &= 0x7F;
        for (var shift = 7; ; shift += 7)
        {
            ulong group = leaf[offset++];
            value |= (group & 0x7F) << shift;
            if (group < 0x80) return value;
        }
    }
}

/// <summary>One change of a key's items. Edits are applied in the order of their paths.</summary>
public readonly struct ItemEdit(bool isAdd, ReadOnlyMemory<byte> path, int slot, long counter, ReadOnlyMemory<byte> payload)
{
    /// <summary>True if it adds the item, and false if it drops it.</summary>
    public bool IsAdd { get; } = isAdd;

    /// <summary>The path of the item.</summary>
    public ReadOnlyMemory<byte> Path { get; } = path;

    /// <summary>The slot of the replica id in the item's dot.</summary>
    public int Slot { get; } = slot;

    /// <summary>The counter of the item's dot.</summary>
    public long Counter { get; } = counter;

    /// <summary>The payload as it is stored.</summary>
    public ReadOnlyMemory<byte> Payload { get; } = payload;

    /// <summary>The payload, without the <see cref="Lifespan"/>.</summary>
    public ReadOnlySpan<byte> Content => ItemPath.HasLifespan(Path.Span) ? Payload.Span[Lifespan.ByteCount..] : Payload.Span;

    /// <summary>Sorts edits by path. Usually they are in order already.</summary>
    internal static ReadOnlySpan<ItemEdit> Sorted(List<ItemEdit> list)
    {
        var edits = System.Runtime.InteropServices.CollectionsMarshal.AsSpan(list);
        for (var i = 1; i < edits.Length; i++)
        {
            if (edits[i - 1].Path.Span.SequenceCompareTo(edits[i].Path.Span) <= 0) continue;
            edits.Sort(static (a, b) => a.Path.Span.SequenceCompareTo(b.Path.Span));
            break;
        }

        return edits;
    }

    /// <summary>Adds an item whose dot is not in the tree.</summary>
    public static ItemEdit Add(ReadOnlyMemory<byte> path, int slot, long counter, ReadOnlyMemory<byte> payload) => new(true, path, slot, counter, payload);

    /// <summary>Adds an item of another tree.</summary>
    public static ItemEdit Add(in ItemView item) => new(true, item.PathMemory, item.Slot, item.Counter, item.StoredPayload);

    /// <summary>Removes an item that is in the tree.</summary>
    public static ItemEdit Drop(in ItemView item) => new(false, item.PathMemory, item.Slot, item.Counter, item.StoredPayload);
}
