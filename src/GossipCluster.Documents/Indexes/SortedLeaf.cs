using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Wire;

namespace GossipCluster.Documents.Indexes;

/// <summary>Neighboring entries of a <see cref="SortedEntries"/>. Each leaves out the bytes that it shares with the one before.</summary>
/// <remarks>
/// <code>
/// entry := varint(shared) varint(length) rest
/// </code>
/// Snapshots store this form: see <see cref="StoredIndex"/>.
/// </remarks>
internal sealed class SortedLeaf
{
    private const int GrowthBytes = 64;
    private const int ObjectBytes = 76;

    private byte[] _bytes = [];

    // 0 until it is needed after a change.
    private int _count;

    // True if a snapshot reads the array, so that a change needs a copy.
    private bool _isShared;

    public int Length { get; private set; }

    public int Count
    {
        get
        {
            if (_count == 0) _count = CountBefore(Length);
            return _count;
        }
    }

    public int HeapBytes => _bytes.Length + ObjectBytes;

    /// <summary>The least entry. The leaf must not be empty.</summary>
    public ReadOnlySpan<byte> First => RestOf(At(0));

    /// <summary>Takes what <see cref="Freeze"/> has returned.</summary>
    public static SortedLeaf Of(byte[] entries) => new() { _bytes = entries, Length = entries.Length };

    /// <summary>The entries as they are now. Later changes do not affect them.</summary>
    public ReadOnlyMemory<byte> Freeze()
    {
        _isShared = true;
        return _bytes.AsMemory(0, Length);
    }

    /// <summary>Returns false if the leaf has the entry already.</summary>
    public bool Add(ReadOnlySpan<byte> entry)
    {
        var place = Seek(entry);
        if (place.IsEqual) return false;

        if (place.Offset < Length) Reshare(place.Offset, entry, place.SharedWithNext);
        var rest = entry[place.SharedWithPrevious..];
        Replace(place.Offset, place.Offset, place.SharedWithPrevious, rest.Length, rest);
        return true;
    }

    /// <summary>Returns false if the leaf does not have the entry.</summary>
    public bool Remove(ReadOnlySpan<byte> entry)
    {
        var place = Seek(entry);
        if (!place.IsEqual) return false;

        var removed = At(place.Offset);
        if (removed.End < Length) Reshare(removed.End, entry, Math.Min(removed.Shared, At(removed.End).Shared));
        Resize(place.Offset, removed.End, 0);
        return true;
    }

    /// <summary>The least entry that is not below a bound; null if there is none.</summary>
    public byte[]? From(ReadOnlySpan<byte> bound)
    {
        var offset = Seek(bound).Offset;
        if (offset == Length) return null;

        var found = At(offset);
        return [.. bound[..found.Shared], .. RestOf(found)];
    }

    /// <summary>The greatest entry that is below a bound; null if there is none.</summary>
    public byte[]? Below(ReadOnlySpan<byte> bound)
    {
        var offset = Seek(bound).Offset;
        return offset == 0 ? null : EntryBefore(offset);
    }

    public int CountBelow(ReadOnlySpan<byte> bound) => CountBefore(Seek(bound).Offset);

    /// <summary>The entries that are not below a bound, in order.</summary>
    public IEnumerable<byte[]> AllFrom(byte[] bound)
    {
        var whole = bound;
        for (var offset = Seek(bound).Offset; offset < Length;)
        {
            var entry = At(offset);
            whole = [.. whole.AsSpan(0, entry.Shared), .. RestOf(entry)];
            offset = entry.End;
            yield return whole;
        }
    }

    /// <summary>The entries that are below a bound, beginning with the greatest.</summary>
    public IEnumerable<byte[]> AllBelow(byte[] bound)
    {
        var end = Seek(bound);
        List<ushort> offsets = [];
        for (var offset = 0; offset < end.Offset; offset = At(offset).End) offsets.Add((ushort)offset);

        var whole = bound;
        var shared = end.SharedWithPrevious;
        for (var count = offsets.Count; count > 0; count--)
        {
            whole = LastOf(CollectionsMarshal.AsSpan(offsets)[..count], whole.AsSpan(0, shared));
            shared = At(offsets[count - 1]).Shared;
            yield return whole;
        }
    }

    /// <summary>Reports each entry. Their shares add up to <see cref="HeapBytes"/>.</summary>
    public void Measure(EntrySize report)
    {
        Span<byte> whole = stackalloc byte[SortedEntries.EntryBytesMax];
        for (var offset = 0; offset < Length;)
        {
            var entry = At(offset);
            RestOf(entry).CopyTo(whole[entry.Shared..]);
            var share = (HeapBytes * entry.End / Length) - (HeapBytes * offset / Length);
            report(whole[..entry.WholeLength], share);
            offset = entry.End;
        }
    }

    /// <summary>Moves the second half to a new leaf. Returns null if there is only one entry.</summary>
    public SortedLeaf? Split()
    {
        var middle = At(0).End;
        if (middle == Length) return null;
        while (At(middle).End <= Length / 2) middle = At(middle).End;

        var right = new SortedLeaf { _bytes = _bytes[middle..Length], Length = Length - middle };
        right.Reshare(0, EntryBefore(middle), shared: 0);
        Resize(middle, Length, 0);
        return right;
    }

    /// <summary>Adds all entries of the next leaf.</summary>
    public void Append(SortedLeaf next)
    {
        var offset = Length;
        var last = EntryBefore(offset);
        next._bytes.AsSpan(0, next.Length).CopyTo(Resize(offset, offset, next.Length));
        Reshare(offset, last, next.First.CommonPrefixLength(last));
    }

    /// <summary>Finds the first entry that is not below a bound. It compares only the entries that share as much as the bound.</summary>
    private Place Seek(ReadOnlySpan<byte> bound)
    {
        var matched = 0;
        for (var offset = 0; offset < Length;)
        {
            var entry = At(offset);
            if (entry.Shared < matched) return new Place(offset, matched, entry.Shared, IsEqual: false);
            if (entry.Shared == matched && !BeginsBelow(entry, bound))
            {
                var rest = RestOf(entry);
                var common = matched + rest.CommonPrefixLength(bound[matched..]);
                var order = rest.SequenceCompareTo(bound[matched..]);
                if (order >= 0) return new Place(offset, matched, common, IsEqual: order == 0);
                matched = common;
            }

            offset = entry.End;
        }

        return new Place(Length, matched, 0, IsEqual: false);
    }

    /// <summary>For an entry that shares its start with a bound. Their next byte decides most comparisons.</summary>
    private bool BeginsBelow(Stored entry, ReadOnlySpan<byte> bound) =>
        entry.Start < entry.End && entry.Shared < bound.Length && _bytes[entry.Start] < bound[entry.Shared];

    /// <summary>Puts together the last of some entries. It goes back only until it reaches a start that is known.</summary>
    private byte[] LastOf(ReadOnlySpan<ushort> offsets, ReadOnlySpan<byte> start)
    {
        var whole = new byte[At(offsets[^1]).WholeLength];
        start.CopyTo(whole);
        var unknown = whole.Length;
        for (var i = offsets.Length - 1; unknown > start.Length; i--)
        {
            var entry = At(offsets[i]);
            if (entry.Shared >= unknown) continue;

            RestOf(entry)[..(unknown - entry.Shared)].CopyTo(whole.AsSpan(entry.Shared));
            unknown = entry.Shared;
        }

        return whole;
    }

    private int CountBefore(int end)
    {
        var count = 0;
        for (var offset = 0; offset < end; offset = At(offset).End) count++;
        return count;
    }

    private byte[] EntryBefore(int end)
    {
        Span<byte> whole = stackalloc byte[SortedEntries.EntryBytesMax];
        var length = 0;
        for (var offset = 0; offset < end;)
        {
            var entry = At(offset);
            RestOf(entry).CopyTo(whole[entry.Shared..]);
            length = entry.WholeLength;
            offset = entry.End;
        }

        return whole[..length].ToArray();
    }

    /// <summary>Changes how many bytes an entry leaves out. If they become fewer, it takes them from its former neighbor.</summary>
    private void Reshare(int offset, ReadOnlySpan<byte> neighbor, int shared)
    {
        var entry = At(offset);
        var length = entry.WholeLength - shared;
        if (shared < entry.Shared) Replace(offset, entry.Start, shared, length, neighbor[shared..entry.Shared]);
        else if (shared > entry.Shared) Replace(offset, entry.End - length, shared, length, []);
    }

    /// <summary>Replaces some bytes by the two numbers of an entry and the start of its rest.</summary>
    private void Replace(int from, int to, int shared, int length, ReadOnlySpan<byte> start)
    {
        var room = Resize(from, to, WireWriter.VarintSize((ulong)shared) + WireWriter.VarintSize((ulong)length) + start.Length);
        room = WriteVarint(room, shared);
        room = WriteVarint(room, length);
        start.CopyTo(room);
    }

    /// <summary>Replaces some bytes by room of another size, and returns that room.</summary>
    private Span<byte> Resize(int from, int to, int size)
    {
        var old = _bytes;
        var length = Length - (to - from) + size;
        if (_isShared || length > old.Length || length + (3 * GrowthBytes) < old.Length)
        {
            _isShared = false;
            _bytes = new byte[length + GrowthBytes];
            old.AsSpan(0, from).CopyTo(_bytes);
        }

        old.AsSpan(to..Length).CopyTo(_bytes.AsSpan(from + size));
        Length = length;
        _count = 0;
        return _bytes.AsSpan(from, size);
    }

    private static Span<byte> WriteVarint(Span<byte> room, int number)
    {
        var size = 0;
        for (; number >= 0x80; number >>= 7) room[size++] = (byte)(number | 0x80);
        room[size] = (byte)number;
        return room[(size + 1)..];
    }

    /// <summary>A search spends most of its time here, and nearly all numbers have one byte.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private Stored At(int offset)
    {
        var shared = _bytes[offset];
        var length = _bytes[offset + 1];
        return (shared | length) < 0x80 ? new Stored(shared, offset + 2, offset + 2 + length) : LongAt(offset);
    }

    private Stored LongAt(int offset)
    {
        var shared = (int)ItemView.ReadVarint(_bytes, ref offset);
        var length = (int)ItemView.ReadVarint(_bytes, ref offset);
        return new Stored(shared, offset, offset + length);
    }

    private ReadOnlySpan<byte> RestOf(Stored entry) => _bytes.AsSpan(entry.Start..entry.End);

    /// <summary>How many bytes an entry shares, and where its rest is.</summary>
    private readonly record struct Stored(int Shared, int Start, int End)
    {
        public int WholeLength => Shared + End - Start;
    }

    private readonly record struct Place(int Offset, int SharedWithPrevious, int SharedWithNext, bool IsEqual);
}
