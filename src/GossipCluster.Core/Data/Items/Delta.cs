using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Items;

/// <summary>The effect of one write on one key: the added items, the superseded dots and, if there are any, one event dot. Immutable, and stored in its wire form.</summary>
/// <remarks>
/// Memory, log, disk and wire use the same form, so sending a delta is only a copy. The new dots of a delta are consecutive and have the replica id
/// of the writer. Item i has the dot First + i. The event dot, if there is one, follows the last item: rule 1 (own dots).
/// <code>
/// version(1) key(prefixed) ids(count, each id; the first is the writer) varint(first) varint(items * 2 + event)
/// items:  path(prefixed) payload(prefixed)
/// groups: varint count, each: below(1) path(prefixed) runs: varint count, each: varint id number, ranges
/// </code>
/// A group lists superseded dots and where their items are: at exactly this path or, with below = 1, anywhere below it.
/// <para>
/// A receiver checks a delta and logs it without any conversion, and recovery runs the same code as a write. In return, each delta repeats
/// its key, and is decoded whenever it is applied. A new form requires a <c>Capability</c>.
/// </para>
/// </remarks>
public sealed class Delta : LoggedDelta
{
    internal const byte Version = 1;

    /// <summary>What a range of superseded dots counts for the size of a slice.</summary>
    public const int RangeBytes = 8;

    private const int FewItemsMax = 64;

    private readonly int _itemsOffset;
    private readonly int _groupsOffset;

    internal Delta(byte[] bytes, Key key, int[] slots, long first, int itemCount, bool hasEvent, int itemsOffset, int groupsOffset)
        : base(bytes, key, slots)
    {
        First = first;
        ItemCount = itemCount;
        HasEvent = hasEvent;
        _itemsOffset = itemsOffset;
        _groupsOffset = groupsOffset;
    }

    /// <summary>The counter of the first new dot.</summary>
    public long First { get; }

    /// <summary>The counter of the last new dot.</summary>
    public long Last => First + ItemCount + (HasEvent ? 1 : 0) - 1;

    /// <summary>The number of added items.</summary>
    public int ItemCount { get; }

    /// <summary>True if the delta supersedes something. <see cref="Last"/> is then the counter of the event dot.</summary>
    public bool HasEvent { get; }

    internal override RecordKind Kind => RecordKind.Delta;

    internal override int BodyBytes => Raw.Length - _itemsOffset;

    /// <summary>The number of groups and of added items. Of many items, each run in the order of their paths counts as one.</summary>
    public int PlaceCount => Groups.Count + (ItemCount <= FewItemsMax ? ItemCount : CountRuns());

    /// <summary>The slot of the replica id that has made it.</summary>
    public int WriterSlot => Slots[0];

    /// <summary>The items that it adds.</summary>
    public ItemReader Items => new(Raw, _itemsOffset, ItemCount);

    /// <summary>The dots that it supersedes, in one group for each place.</summary>
    public GroupReader Groups => new(Raw, _groupsOffset);

    /// <summary>The superseded dots of all groups, under the names that the delta uses.</summary>
    internal IEnumerable<SlotRange> Superseded()
    {
        for (var groups = Groups; groups.MoveNext();)
        {
            while (groups.MoveNextRun(out var index, out var ranges))
            {
                for (long previous = -1; ranges > 0; ranges--)
                {
                    var range = groups.ReadRange(ref previous);
                    yield return new SlotRange(Slots[index], range.First, range.Last);
                }
            }
        }
    }

    /// <summary>Reads a delta that may be hostile. Checks all of it, so that later code need not check again.</summary>
    /// <param name="memory">The bytes. Kept without a copy if they are a whole array, because the bytes of a record never change.</param>
    /// <param name="table">The table that gives the replica ids their slots.</param>
    /// <param name="keys">The keys that are in memory already.</param>
    /// <param name="delta">The delta.</param>
    /// <param name="error">Why the bytes were refused.</param>
    internal static bool TryRead(
        ReadOnlyMemory<byte> memory, ReplicaTable table, KeyTable? keys,
        [NotNullWhen(true)] out Delta? delta, out WireError error)
    {
        delta = null;
        var input = memory.Span;
        var reader = new WireReader(input);
        if (reader.ReadByte() != Version) reader.Fail("a delta of version 1");
        var keyLength = reader.ReadPrefixed(Key.FlatBytesMax).Length;
        var keyOffset = reader.Position - keyLength;
        if (!reader.Failed && !Key.IsFlat(input.Slice(keyOffset, keyLength))) reader.Fail("the flat form of a key");
        var slots = LocalIds.Read(ref reader, table);
        if (slots.Length == 0) reader.Fail("at least one replica id");
        var first = reader.ReadLong();
        var shape = reader.ReadInt(int.MaxValue, "a count of items");
        var (itemCount, hasEvent) = (shape >> 1, (shape & 1) == 1);
        if (itemCount > reader.Remaining / 2) reader.Fail("a count of items that the rest of the input can hold");
        if (shape == 0) reader.Fail("at least one dot");
        if (first < 1 || first > DotSet.CounterMax - itemCount - 1) reader.Fail("a counter of at least 1");

        var itemsOffset = reader.Position;
        for (var i = 0; i < itemCount && !reader.Failed; i++)
        {
            var path = reader.ReadPrefixed(OperationLimits.PathBytesMax);
            var payload = reader.ReadPrefixed();
            if (!reader.Failed && !ItemPath.IsValid(path, payload)) reader.Fail("an item with a path and payload of this version");
        }

        var groupsOffset = reader.Position;
        var groupCount = reader.ReadCount(4);
        if (groupCount > 0 != hasEvent) reader.Fail("an event dot if and only if something is superseded");
        for (var i = 0; i < groupCount && !reader.Failed; i++)
        {
            if (reader.ReadByte() > 1) reader.Fail("0 or 1: at a path or below it");
            reader.ReadPrefixed(OperationLimits.PathBytesMax);
            var runs = reader.ReadCount(4);
            if (runs == 0) reader.Fail("at least one superseded dot");
            for (var j = 0; j < runs && !reader.Failed; j++)
            {
                reader.ReadInt(slots.Length - 1, "the number of a replica id of this message");
                DotSet.SkipRanges(ref reader);
            }
        }

        if (!reader.Failed && reader.Remaining > 0) reader.Fail("the end of a delta");
        error = reader.Error;
        if (reader.Failed) return false;
        var isWhole = MemoryMarshal.TryGetArray(memory, out var segment) && segment.Array!.Length == memory.Length;
        var bytes = isWhole ? segment.Array! : LargeBytes.CopyOf(memory.Span);
        var key = keys?.Intern(input.Slice(keyOffset, keyLength)) ?? Key.OfFlat(input.Slice(keyOffset, keyLength));
        delta = new Delta(bytes, key, slots, first, itemCount, hasEvent, itemsOffset, groupsOffset);
        return true;
    }

    private int CountRuns()
    {
        var runs = 1;
        var previous = ReadOnlyMemory<byte>.Empty;
        for (var items = Items; items.MoveNext(); previous = items.Path)
        {
            if (items.Path.Span.SequenceCompareTo(previous.Span) < 0) runs++;
        }

        return runs;
    }

    /// <summary>Enumerates the added items. The bytes have been checked.</summary>
    public struct ItemReader(byte[] bytes, int offset, int count)
    {
        private int _offset = offset;
        private int _left = count;

        /// <summary>The path of the current item.</summary>
        public ReadOnlyMemory<byte> Path { get; private set; }

        /// <summary>The payload of the current item.</summary>
        public ReadOnlyMemory<byte> Payload { get; private set; }

        /// <summary>Goes to the next item. Returns false after the last one.</summary>
        public bool MoveNext()
        {
            if (_left-- <= 0) return false;
            Path = ItemView.ReadPrefixed(bytes, ref _offset);
            Payload = ItemView.ReadPrefixed(bytes, ref _offset);
            return true;
        }
    }

    /// <summary>Enumerates the groups of superseded dots, and the runs of each group.</summary>
    public struct GroupReader
    {
        private readonly byte[] _bytes;
        private int _offset;
        private int _groups;
        private int _runs;

        internal GroupReader(byte[] bytes, int offset)
        {
            (_bytes, _offset) = (bytes, offset);
            Count = _groups = (int)Varint();
        }

        /// <summary>The number of groups.</summary>
        internal int Count { get; }

        /// <summary>True if the current group also covers the items below its path.</summary>
        public bool IsBelow { get; private set; }

        /// <summary>The place of the current group.</summary>
        public readonly ReadOnlySpan<byte> Path => PathMemory.Span;

        /// <summary>The path, in the memory of the delta.</summary>
        internal ReadOnlyMemory<byte> PathMemory { get; private set; }

        /// <summary>Moves to the next group. All runs of the current group must have been read.</summary>
        public bool MoveNext()
        {
            if (_groups-- <= 0) return false;
            IsBelow = _bytes[_offset++] == 1;
            PathMemory = ItemView.ReadPrefixed(_bytes, ref _offset);
            _runs = (int)Varint();
            return true;
        }

        /// <summary>Moves to the next run of the group: the number of a replica id, and how many ranges follow.</summary>
        public bool MoveNextRun(out int index, out int ranges)
        {
            (index, ranges) = (0, 0);
            if (_runs-- <= 0) return false;
            index = (int)Varint();
            ranges = (int)Varint();
            return true;
        }

        /// <summary>Reads the next range of the run.</summary>
        public CounterRange ReadRange(ref long previous)
        {
            var first = previous + 2 + (long)Varint();
            previous = first + (long)Varint();
            return new CounterRange(first, previous);
        }

        private ulong Varint() => ItemView.ReadVarint(_bytes, ref _offset);
    }
}
