using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Items;

/// <summary>
/// Several writes to one key, joined as by rule 3 (join): the items that are still live, all dots of the writes, and where superseded items may be.
/// Immutable, and stored in its wire form.
/// </summary>
/// <remarks>
/// Each dot either belongs to a live item or is dead. A dead dot belongs to an item that one of the writes superseded, to an event, or to nothing.
/// The joined delta has the same effect as the single writes, wherever it arrives and whichever of them are already there: live items with new dots
/// are added, items at the listed places with dead dots are removed, and all dots are added to the clock.
/// <code>
/// version(1) key(prefixed) ids(count, each id, ascending) dots: per id its ranges
/// items:  varint count, each: varint dots skipped since the item before, path(prefixed) payload(prefixed)
/// places: varint count, each: below(1) path(prefixed)
/// </code>
/// Items are in the order of their dots, so that the dot of an item usually takes one byte.
/// </remarks>
public sealed class JoinedDelta : LoggedDelta
{
    internal const byte Version = 1;
    private readonly int _dotsOffset;
    private readonly int _itemsOffset;
    private readonly int _placesOffset;

    internal JoinedDelta(byte[] bytes, Key key, int[] slots, int dotsOffset, int itemsOffset, int placesOffset)
        : base(bytes, key, slots)
    {
        _dotsOffset = dotsOffset;
        _itemsOffset = itemsOffset;
        _placesOffset = placesOffset;
    }

    internal override RecordKind Kind => RecordKind.JoinedDelta;

    internal override int BodyBytes => Raw.Length - _dotsOffset;

    /// <summary>All dots, as ranges.</summary>
    internal RangeReader Ranges => new(Slots, Raw, _dotsOffset);

    /// <summary>All dots in pieces. Each piece is one live item or a range of dead dots.</summary>
    internal PieceReader Pieces => new(this);

    /// <summary>The paths where items with dead dots may be.</summary>
    internal PlaceReader Places => new(Raw, _placesOffset);

    /// <summary>Reads a joined delta that may be hostile. Checks all of it, so that later code need not check again.</summary>
    /// <param name="memory">The bytes. Kept without a copy if they are a whole array, because the bytes of a record never change.</param>
    /// <param name="table">The table that gives the replica ids their slots.</param>
    /// <param name="keys">The keys that are in memory already.</param>
    /// <param name="delta">The joined delta.</param>
    /// <param name="error">Why the bytes were refused.</param>
    internal static bool TryRead(
        ReadOnlyMemory<byte> memory, ReplicaTable table, KeyTable? keys,
        [NotNullWhen(true)] out JoinedDelta? delta, out WireError error)
    {
        delta = null;
        var input = memory.Span;
        var reader = new WireReader(input);
        if (reader.ReadByte() != Version) reader.Fail("a joined delta of version 1");
        var keyLength = reader.ReadPrefixed(Key.FlatBytesMax).Length;
        var keyOffset = reader.Position - keyLength;
        if (!reader.Failed && !Key.IsFlat(input.Slice(keyOffset, keyLength))) reader.Fail("the flat form of a key");
        var slots = LocalIds.Read(ref reader, table);
        if (slots.Length == 0) reader.Fail("at least one replica id");
        for (var i = 1; i < slots.Length && !reader.Failed; i++)
        {
            if (table[slots[i - 1]].CompareTo(table[slots[i]]) >= 0) reader.Fail("replica ids in ascending order");
        }

        var dotsOffset = reader.Position;
        for (var i = 0; i < slots.Length && !reader.Failed; i++) DotSet.SkipRanges(ref reader);
        var itemsOffset = reader.Position;
        var count = reader.ReadCount(3);

        // The bytes of the dots have been checked, so the dots can be enumerated together with the items.
        var ranges = reader.Failed ? default : new RangeReader(slots, input, dotsOffset);
        long left = 0;
        for (var i = 0; i < count && !reader.Failed; i++)
        {
            var skipped = reader.ReadLong();
            while (left <= skipped && !reader.Failed)
            {
                skipped -= left;
                if (ranges.MoveNext()) left = ranges.Last - ranges.First + 1;
                else reader.Fail("an item whose dot is listed");
            }

            left -= skipped + 1;
            var path = reader.ReadPrefixed(OperationLimits.PathBytesMax);
            var payload = reader.ReadPrefixed();
            if (!reader.Failed && !ItemPath.IsValid(path, payload)) reader.Fail("an item with a path and payload of this version");
        }

        var placesOffset = reader.Position;
        var places = reader.ReadCount(2);
        for (var i = 0; i < places && !reader.Failed; i++)
        {
            if (reader.ReadByte() > 1) reader.Fail("0 or 1: at a path or below it");
            reader.ReadPrefixed(OperationLimits.PathBytesMax);
        }

        if (!reader.Failed && reader.Remaining > 0) reader.Fail("the end of a joined delta");
        error = reader.Error;
        if (reader.Failed) return false;
        var isWhole = MemoryMarshal.TryGetArray(memory, out var segment) && segment.Array!.Length == memory.Length;
        var bytes = isWhole ? segment.Array! : LargeBytes.CopyOf(memory.Span);
        var key = keys?.Intern(input.Slice(keyOffset, keyLength)) ?? Key.OfFlat(input.Slice(keyOffset, keyLength));
        delta = new JoinedDelta(bytes, key, slots, dotsOffset, itemsOffset, placesOffset);
        return true;
    }

    /// <summary>Enumerates the dots as ranges. The bytes have been checked.</summary>
    internal ref struct RangeReader(int[] slots, ReadOnlySpan<byte> bytes, int offset)
    {
        private WireReader _reader = new(bytes[offset..]);
        private int _next;
        private int _left;
        private long _previous;

        public int Slot { get; private set; }

        public long First { get; private set; }

        public long Last { get; private set; }

        public bool MoveNext()
        {
            if (_left == 0)
            {
                if (_next == slots.Length) return false;
                Slot = slots[_next++];
                _left = (int)_reader.ReadVarint();
                _previous = -1;
            }

            _left--;
            First = _previous + 2 + (long)_reader.ReadVarint();
            _previous = Last = First + (long)_reader.ReadVarint();
            return true;
        }
    }

    /// <summary>Enumerates the dots in order: each live dot alone, with its item, and the dead dots between them as ranges.</summary>
    internal ref struct PieceReader
    {
        private readonly byte[] _bytes;
        private RangeReader _ranges;
        private int _items;
        private int _offset;
        private long _skip;
        private long _next;
        private bool _inRange;

        public PieceReader(JoinedDelta delta)
        {
            _bytes = delta.Raw;
            _ranges = delta.Ranges;
            _offset = delta._itemsOffset;
            _items = (int)Varint();
            _skip = _items > 0 ? (long)Varint() : long.MaxValue;
        }

        public readonly int Slot => _ranges.Slot;

        public long First { get; private set; }

        public long Last { get; private set; }

        /// <summary>True if the piece is the dot of a live item.</summary>
        public bool IsLive { get; private set; }

        public ReadOnlyMemory<byte> Path { get; private set; }

        public ReadOnlyMemory<byte> Payload { get; private set; }

        public bool MoveNext()
        {
            if (!_inRange)
            {
                if (!_ranges.MoveNext()) return false;
                (_next, _inRange) = (_ranges.First, true);
            }

            First = _next;
            IsLive = _skip == 0;
            if (IsLive)
            {
                Last = First;
                Path = ItemView.ReadPrefixed(_bytes, ref _offset);
                Payload = ItemView.ReadPrefixed(_bytes, ref _offset);
                _skip = --_items > 0 ? (long)Varint() : long.MaxValue;
            }
            else
            {
                Last = Math.Min(_ranges.Last, First + Math.Min(_skip, _ranges.Last - First + 1) - 1);
                if (_items > 0) _skip -= Last - First + 1;
            }

            _next = Last + 1;
            _inRange = Last < _ranges.Last;
            return true;
        }

        private ulong Varint() => ItemView.ReadVarint(_bytes, ref _offset);
    }

    /// <summary>Enumerates the places.</summary>
    internal struct PlaceReader
    {
        private readonly byte[] _bytes;
        private int _offset;
        private int _left;

        public PlaceReader(byte[] bytes, int offset)
        {
            (_bytes, _offset) = (bytes, offset);
            Count = _left = (int)ItemView.ReadVarint(bytes, ref _offset);
        }

        /// <summary>The number of places.</summary>
        public int Count { get; }

        public bool IsBelow { get; private set; }

        public ReadOnlyMemory<byte> Path { get; private set; }

        public bool MoveNext()
        {
            if (_left-- <= 0) return false;
            IsBelow = _bytes[_offset++] == 1;
            Path = ItemView.ReadPrefixed(_bytes, ref _offset);
            return true;
        }
    }
}
