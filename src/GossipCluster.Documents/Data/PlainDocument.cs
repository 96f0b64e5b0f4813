using System.Buffers.Binary;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Documents.Data;

/// <summary>Copies the JSON out of a leaf that has one version for each member and no other item, as most documents have.</summary>
/// <remarks>It writes the same bytes as <see cref="SmallDocument"/>. A page of a query spends much of its time here.</remarks>
internal sealed class PlainDocument
{
    // The node, the type and the length stand before a name.
    private const int NameStart = 3;
    private const int MembersMax = byte.MaxValue + 1;

    // An item is longer than its JSON.
    private readonly byte[] _json = new byte[ItemTree.PackedLeafBytesMax];
    private readonly Member[] _members = new Member[MembersMax];

    // The first seven bytes of a name, and then the index of its member. Those of one object are sorted.
    private readonly ulong[] _ranks = new ulong[MembersMax];
    private int _count;
    private int _length;

    [field: ThreadStatic]
    private static PlainDocument OfThread => field ??= new PlainDocument();

    /// <summary>Null for any other leaf, and if a name is very long or needs an escape.</summary>
    public static DocumentValue? TryRead(byte[] leaf)
    {
        var offset = 0;
        ItemView.Read(leaf, ref offset, out var marker);
        if (leaf.Length > ItemTree.PackedLeafBytesMax || marker.Path is not [(byte)DataType.Document, ItemPath.Value]) return null;
        if (!new DocumentItem(marker.Payload).IsMarker) return null;

        var writer = OfThread;
        writer._count = 0;
        writer._length = 0;
        var isPlain = writer.TryWriteObject(leaf, offset, leaf.Length, place: 1);
        return isPlain ? new DocumentValue(writer._json.AsSpan(0, writer._length).ToArray()) : null;
    }

    private static int EndOfItemsBelow(ReadOnlySpan<byte> place, byte[] leaf, int start)
    {
        var end = start;
        for (var next = start; next < leaf.Length && ItemView.Skip(leaf, ref next).StartsWith(place);) end = next;
        return end;
    }

    /// <summary>Takes the offsets of the items after its marker, and the length of its path.</summary>
    private bool TryWriteObject(byte[] leaf, int start, int end, int place)
    {
        var first = _count;
        while (start < end)
        {
            if (!TryReadMember(leaf, ref start, place, out var member) || !TryAdd(member, leaf, first)) return false;
        }

        var ranks = _ranks.AsSpan(first.._count);
        _json[_length++] = (byte)'{';
        foreach (var rank in ranks)
        {
            if (!TryWrite(_members[(byte)rank], leaf, place)) return false;
            _json[_length++] = (byte)',';
        }

        if (!ranks.IsEmpty) _length--;
        _json[_length++] = (byte)'}';
        return true;
    }

    private static bool TryReadMember(byte[] leaf, ref int offset, int place, out Member member)
    {
        member = default;
        var pathLength = (int)ItemView.ReadVarint(leaf, ref offset);
        var path = leaf.AsSpan(offset, pathLength);
        if (path[place..] is not [ItemPath.Field, (byte)DataType.Document, < 0x80 and var length, < TextPart.FirstMark, ..]) return false;
        if (path[0] != (byte)DataType.Document || path[(place + NameStart + length)..] is not [ItemPath.Value]) return false;

        var name = offset + place + NameStart;
        offset += pathLength;
        ItemView.ReadVarint(leaf, ref offset);
        ItemView.ReadVarint(leaf, ref offset);
        var payloadLength = (int)ItemView.ReadVarint(leaf, ref offset);
        var payload = leaf.AsSpan(offset, payloadLength);
        offset += payloadLength;

        var start = offset - DocumentItem.TextOf(payload).Length;
        var hasText = start < offset;
        if (!hasText) offset = EndOfItemsBelow(path[..^1], leaf, start);
        member = new Member(name, length, start, offset, hasText);
        return hasText || new DocumentItem(payload).IsMarker;
    }

    /// <summary>Paths order names by their length first, so this sorts them by insertion. Returns false for a rival version.</summary>
    private bool TryAdd(in Member member, byte[] leaf, int first)
    {
        if (_count == MembersMax || !BinaryPrimitives.TryReadUInt64BigEndian(leaf.AsSpan(member.Name), out var start)) return false;

        var rank = (start & ~(ulong.MaxValue >> (8 * Math.Min(member.NameLength, 7)))) | (uint)_count;
        var ranks = _ranks;
        var gap = _count;
        for (; gap > first && ranks[gap - 1] > rank; gap--) ranks[gap] = ranks[gap - 1];
        for (; gap > first && ranks[gap - 1] >> 8 == rank >> 8; gap--)
        {
            var order = _members[(byte)ranks[gap - 1]].NameIn(leaf).SequenceCompareTo(member.NameIn(leaf));
            if (order == 0) return false;
            if (order < 0) break;
            ranks[gap] = ranks[gap - 1];
        }

        ranks[gap] = rank;
        _members[_count++] = member;
        return true;
    }

    private bool TryWrite(in Member member, byte[] leaf, int place)
    {
        var json = _json;
        var length = _length;
        json[length++] = (byte)'"';
        foreach (var letter in member.NameIn(leaf))
        {
            if (letter is < (byte)' ' or (byte)'"' or (byte)'\\') return false;
            json[length++] = letter;
        }

        json[length++] = (byte)'"';
        json[length++] = (byte)':';
        _length = length;
        if (!member.HasText) return TryWriteObject(leaf, member.Start, member.End, place + NameStart + member.NameLength);

        leaf.AsSpan(member.Start, member.End - member.Start).CopyTo(json.AsSpan(length));
        _length += member.End - member.Start;
        return true;
    }

    /// <summary>Offsets in the leaf: of the name, and of either the text or the items of an object's members.</summary>
    private readonly record struct Member(int Name, int NameLength, int Start, int End, bool HasText)
    {
        public ReadOnlySpan<byte> NameIn(byte[] leaf) => leaf.AsSpan(Name, NameLength);
    }
}
