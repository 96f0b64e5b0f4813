using System.Runtime.InteropServices;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Items;

/// <summary>Builds deltas. Reuses its buffers, so one instance is for one thread at a time.</summary>
public sealed class DeltaBuilder(ReplicaTable table)
{
    private const int KeptDotsMax = 1024;
    private const int BulkItemsMin = 64;
    private const int SearchedPerPathByte = 256;

    private readonly WireWriter _items = new(256);
    private readonly WireWriter _groups = new(256);
    private readonly WireWriter _whole = new(512);
    private readonly LocalIds _ids = new(table);
    private readonly List<(int Id, long Counter)> _dots = [];
    private int _itemCount;
    private int _groupCount;
    private int _bytesMax;

    /// <summary>True if it neither adds nor supersedes anything so far.</summary>
    public bool IsEmpty => _itemCount == 0 && _groupCount == 0;

    /// <summary>True if items were added.</summary>
    internal bool HasItems => _itemCount > 0;

    /// <summary>How many items were added. They get the first dots of the delta.</summary>
    internal int ItemCount => _itemCount;

    /// <summary>True if the delta has exceeded its limit. It then takes no more items, and must not be built.</summary>
    internal bool IsTooLarge => ByteCount > _bytesMax;

    /// <summary>The size of the items and groups so far.</summary>
    internal int ByteCount => _items.Length + _groups.Length;

    /// <summary>The size of the added items.</summary>
    internal int ItemByteCount => _items.Length;

    /// <summary>True if many superseded items should share one group, although each replica must then search the key for them.</summary>
    /// <remarks>A group for each item repeats its path, which can be as large as the item. Sharing keeps the delta small.</remarks>
    public static bool IsBulk(int count, long pathBytes, long keyBytes) =>
        count >= BulkItemsMin && pathBytes * SearchedPerPathByte >= keyBytes;

    /// <summary>Forgets the previous delta, and begins one of the replica id in this slot.</summary>
    public void Start(int writerSlot, int bytesMax = int.MaxValue)
    {
        _bytesMax = bytesMax;
        _items.Clear();
        _groups.Clear();
        _ids.Clear();
        _dots.Clear();
        _ids.IndexOf(writerSlot);
        (_itemCount, _groupCount) = (0, 0);
    }

    /// <summary>Gives back the memory of a large delta.</summary>
    internal void Release()
    {
        _items.Release();
        _groups.Release();
        _whole.Release();
        _dots.Clear();
        if (_dots.Capacity > KeptDotsMax) _dots.Capacity = 0;
    }

    /// <summary>Adds an item, which gets the next dot.</summary>
    public void Add(ReadOnlySpan<byte> path, ReadOnlySpan<byte> payload)
    {
        if (IsTooLarge) return;
        _items.WritePrefixed(path);
        _items.WritePrefixed(payload);
        _itemCount++;
    }

    /// <summary>Adds a superseded dot to the group that <see cref="EndGroup(ReadOnlySpan{byte}, bool)"/> completes.</summary>
    public void Supersede(int slot, long counter) => _dots.Add((_ids.IndexOf(slot), counter));

    /// <summary>True if dots were added since the last group.</summary>
    internal bool HasGroup => _dots.Count > 0;

    /// <summary>Discards the dots added since the last group.</summary>
    internal void ForgetGroup() => _dots.Clear();

    /// <summary>Like <see cref="EndGroup(ReadOnlySpan{byte}, bool)"/>, for a group that may be large. The path must not change until the work has ended.</summary>
    public async Sliced<int> EndGroup(ReadOnlyMemory<byte> path, bool isBelow, Slicer slicer)
    {
        if (_dots.Count > 1) await slicer.Sort(_dots, Comparer<(int, long)>.Default);
        return WriteGroup(path.Span, isBelow);
    }

    /// <summary>Completes a group of superseded dots and returns their number. Writes no group if there are none.</summary>
    public int EndGroup(ReadOnlySpan<byte> path, bool isBelow)
    {
        if (_dots.Count > 1) _dots.Sort();
        return WriteGroup(path, isBelow);
    }

    private int WriteGroup(ReadOnlySpan<byte> path, bool isBelow)
    {
        var count = _dots.Count;
        if (count == 0) return 0;
        _groupCount++;
        _groups.WriteByte(isBelow ? (byte)1 : (byte)0);
        _groups.WritePrefixed(path);
        WriteRuns(CollectionsMarshal.AsSpan(_dots));
        _dots.Clear();
        return count;
    }

    /// <summary>Adds a group of dots that have no item, or no longer have one, so that clocks have no gap where they are.</summary>
    internal void SupersedeVoid(DotSet dots) => WriteGroup([], isBelow: false, dots);

    /// <summary>Adds a group of dots whose items are below a path. This replica need not have them.</summary>
    public void SupersedeBelow(ReadOnlySpan<byte> path, DotSet dots) => WriteGroup(path, isBelow: true, dots);

    private void WriteGroup(ReadOnlySpan<byte> path, bool isBelow, DotSet dots)
    {
        if (dots.IsEmpty) return;
        _groupCount++;
        _groups.WriteByte(isBelow ? (byte)1 : (byte)0);
        _groups.WritePrefixed(path);
        _ids.WriteDots(_groups, dots);
    }

    /// <summary>Builds the delta. Its dots start at <paramref name="first"/>.</summary>
    public Delta Build(Key key, long first)
    {
        var hasEvent = _groupCount > 0;
        _whole.Clear();
        _whole.WriteByte(Delta.Version);
        _whole.WritePrefixed(key.Flat);
        _ids.Write(_whole);
        _whole.WriteVarint((ulong)first);
        _whole.WriteCount((_itemCount * 2) + (hasEvent ? 1 : 0));
        var itemsOffset = _whole.Length;
        _whole.WriteBytes(_items.Written);
        var groupsOffset = _whole.Length;
        _whole.WriteCount(_groupCount);
        _whole.WriteBytes(_groups.Written);
        return new Delta(_whole.ToArray(), key, _ids.ToSlots(), first, _itemCount, hasEvent, itemsOffset, groupsOffset);
    }

    private void WriteRuns(ReadOnlySpan<(int Id, long Counter)> dots)
    {
        var runs = 1;
        for (var i = 1; i < dots.Length; i++) runs += dots[i].Id != dots[i - 1].Id ? 1 : 0;
        _groups.WriteCount(runs);
        for (var from = 0; from < dots.Length;)
        {
            var to = from + 1;
            var ranges = 1;
            for (; to < dots.Length && dots[to].Id == dots[from].Id; to++) ranges += dots[to].Counter != dots[to - 1].Counter + 1 ? 1 : 0;
            _groups.WriteCount(dots[from].Id);
            _groups.WriteCount(ranges);
            long previous = -1;
            while (from < to)
            {
                var first = dots[from].Counter;
                while (from + 1 < to && dots[from + 1].Counter == dots[from].Counter + 1) from++;
                _groups.WriteVarint((ulong)(first - previous - 2));
                _groups.WriteVarint((ulong)(dots[from].Counter - first));
                previous = dots[from].Counter;
                from++;
            }
        }
    }
}
