using System.Buffers.Binary;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Documents.Data;

/// <summary>Writes the same JSON as <see cref="DocumentBuilder"/>, but straight from the items, and without a pause.</summary>
/// <remarks>Most members have one version and no other item. Only the others go through the builder.</remarks>
internal readonly struct SmallDocument(WireWriter json, ReplicaTable table, KeyNotes? notes)
{
    [field: ThreadStatic]
    private static WireWriter Scratch => field ??= new WireWriter(ItemTree.PackedLeafBytesMax);

    /// <summary>Takes the items that count. Returns null unless the document itself has one marker and nothing else.</summary>
    public static DocumentValue? TryRead(ReadOnlySpan<ItemView> items, ReplicaTable table, KeyNotes? notes)
    {
        var json = Scratch;
        json.Clear();
        return new SmallDocument(json, table, notes).TryWriteObject(items, place: 1) ? new DocumentValue(json.ToArray()) : null;
    }

    /// <summary>Groups items by the member below a place. Returns the number of members, or -1 if an item belongs to none.</summary>
    private static int FindMembers(ReadOnlySpan<ItemView> items, int place, Span<Member> members)
    {
        var count = 0;
        for (var first = 0; first < items.Length; count++)
        {
            // The length of a longer name takes two bytes.
            var path = items[first].Path;
            if (path[place..] is not [ItemPath.Field, (byte)DataType.Document, < 0x80 and var length, < TextPart.FirstMark, ..]) return -1;

            var nameStart = place + 3;
            var placeOfMember = path[..(nameStart + length)];
            var end = first + 1;
            while (end < items.Length && items[end].Path.StartsWith(placeOfMember)) end++;

            members[count] = new Member(RankOf(placeOfMember[nameStart..]), first, end, nameStart, placeOfMember.Length);
            first = end;
        }

        return count;
    }

    private static uint RankOf(ReadOnlySpan<byte> name)
    {
        if (BinaryPrimitives.TryReadUInt32BigEndian(name, out var rank)) return rank;

        rank = 0;
        for (var i = 0; i < name.Length; i++) rank |= (uint)name[i] << (24 - (8 * i));
        return rank;
    }

    /// <summary>Paths order names by their length first. An insertion sort is the fastest for so few.</summary>
    private static void SortByName(Span<Member> members, ReadOnlySpan<ItemView> items)
    {
        for (var next = 1; next < members.Length; next++)
        {
            var member = members[next];
            var gap = next;
            for (; gap > 0 && member.IsBefore(members[gap - 1], items); gap--) members[gap] = members[gap - 1];
            members[gap] = member;
        }
    }

    /// <summary>Writes nothing unless the items are one marker and its members. <paramref name="place"/> is the length of a path.</summary>
    private bool TryWriteObject(ReadOnlySpan<ItemView> items, int place)
    {
        if (items is not [var marker, .. var below]) return false;
        if (marker.Path[place] != ItemPath.Value || !new DocumentItem(marker.Payload).IsMarker) return false;

        Span<Member> members = stackalloc Member[below.Length];
        var count = FindMembers(below, place, members);
        if (count < 0) return false;

        SortByName(members[..count], below);
        WriteMembers(members[..count], below);
        return true;
    }

    /// <summary>A method with both a loop and <c>stackalloc</c> would be compiled only once, without a profile.</summary>
    private void WriteMembers(ReadOnlySpan<Member> members, ReadOnlySpan<ItemView> items)
    {
        json.WriteByte((byte)'{');
        var start = json.Length;
        foreach (ref readonly var member in members)
        {
            var before = json.Length;
            if (before > start) json.WriteByte((byte)',');
            DocumentText.WriteName(json, member.NameIn(items));

            var endOfName = json.Length;
            WriteValue(items[member.First..member.End], member.Place);
            if (json.Length == endOfName) json.Truncate(before);
        }

        json.WriteByte((byte)'}');
    }

    /// <summary>Writes nothing if the member does not exist.</summary>
    private void WriteValue(ReadOnlySpan<ItemView> items, int place)
    {
        var isOneVersion = items.Length == 1 && items[0].Path[place] == ItemPath.Value;
        if (isOneVersion && DocumentItem.TextOf(items[0].Payload) is { IsEmpty: false } text) json.WriteBytes(text);
        else if (!TryWriteObject(items, place)) WriteMerged(items, place);
    }

    private void WriteMerged(ReadOnlySpan<ItemView> items, int place)
    {
        var member = new DocumentBuilder();
        foreach (ref readonly var item in items) member.Take(item.Path[place..], item, table, notes);
        json.WriteBytes(member.ToJson(Slicer.Unlimited).GetResult().Span);
    }

    /// <summary>The items of one member.</summary>
    /// <param name="Rank">The first bytes of the name, which decide most comparisons.</param>
    /// <param name="First">The index of its first item.</param>
    /// <param name="End">The index after its last item.</param>
    /// <param name="NameStart">Where its name begins in their paths.</param>
    /// <param name="Place">Where that name ends.</param>
    private readonly record struct Member(uint Rank, int First, int End, int NameStart, int Place)
    {
        public ReadOnlySpan<byte> NameIn(ReadOnlySpan<ItemView> items) => items[First].Path[NameStart..Place];

        public bool IsBefore(in Member other, ReadOnlySpan<ItemView> items) =>
            Rank == other.Rank ? NameIn(items).SequenceCompareTo(other.NameIn(items)) < 0 : Rank < other.Rank;
    }
}
