using System.Runtime.InteropServices;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>Joins several deltas of one key into one delta with the same effect. Reuses its buffers, so one instance is for one
/// thread at a time.</summary>
/// <remarks>
/// A node that missed a thousand increments needs only the last share. Parts from two peers can overlap, and are then logged twice.
/// Only deltas within one part of a sync are joined. Joining across parts sends less but is slower, because the receiver's clock gets many
/// gaps. The log is not joined, because every write would pay for it.
/// Dots keep the names that the deltas use, even if newer names are known here. If one delta uses the old name of a dot and another the new one, the
/// result has both, as the single deltas would. Joining takes one pass over the content of the deltas. It sorts only if they are not in the order of their dots.
/// </remarks>
internal sealed class DeltaJoiner(ReplicaTable table)
{
    /// <summary>The most bytes of deltas, without their headers, that are joined into one. The others are sent separately.</summary>
    /// <value>64 KiB. A joined delta is hardly longer than that, so it never exceeds a part of a sync by much.</value>
    public const int BytesMax = 64 << 10;

    // A set that has grown larger than this is not reused, so that it does not keep the memory.
    private const int KeptPlacesMax = 1024;

    private readonly List<JoinedDots> _ids = [];
    private readonly List<Place> _places = [];
    private readonly WireWriter _whole = new(512);
    private readonly WireWriter _items = new(256);
    private readonly Comparison<JoinedDots> _byId = (one, other) => table[one.Slot].CompareTo(table[other.Slot]);
    private HashSet<Place> _seenPlaces = [];
    private JoinedDots? _last;
    private int _idCount;
    private bool _isWholeKey;

    /// <summary>Joins the deltas of some entries of one key, see <see cref="Build"/>.</summary>
    public JoinedDelta? Join(List<LogEntry> run, DotSet known)
    {
        Start();
        foreach (var entry in run) Add(entry.Delta!);
        return Build(run[0].Key, known);
    }

    public void Start()
    {
        for (var i = 0; i < _idCount; i++) _ids[i].Clear();
        _places.Clear();
        if (_seenPlaces.Count > KeptPlacesMax) _seenPlaces = [];
        else if (_seenPlaces.Count > 0) _seenPlaces.Clear();
        (_idCount, _last, _isWholeKey) = (0, null, false);
    }

    public void Add(LoggedDelta delta)
    {
        if (delta is Delta one) Add(one);
        else Add((JoinedDelta)delta);
    }

    /// <summary>Joins the deltas added since <see cref="Start"/>.</summary>
    /// <param name="key">The key of all deltas.</param>
    /// <param name="known">
    /// The dots that the receiver is known to have, under their current names. Live items with these dots are left out, together with their dots. The
    /// result is correct for every receiver, but incomplete for one that lacks these dots.
    /// </param>
    /// <returns>Null if nothing is left to send.</returns>
    public JoinedDelta? Build(Key key, DotSet known)
    {
        var ids = CollectionsMarshal.AsSpan(_ids)[.._idCount];
        ids.Sort(_byId);
        var count = 0;
        foreach (var id in ids)
        {
            id.Settle(table, known);
            count += id.Dots.Count > 0 ? 1 : 0;
        }

        if (count == 0) return null;
        var slots = new int[count];
        count = 0;
        _whole.Clear();
        _whole.WriteByte(JoinedDelta.Version);
        _whole.WritePrefixed(key.Flat);
        _whole.WriteCount(slots.Length);
        foreach (var id in ids)
        {
            if (id.Dots.Count == 0) continue;
            table[id.Slot].Write(_whole);
            slots[count++] = id.Slot;
        }

        var dotsOffset = _whole.Length;
        foreach (var id in ids)
        {
            if (id.Dots.Count > 0) DotSet.WriteRanges(_whole, CollectionsMarshal.AsSpan(id.Dots));
        }

        var itemsOffset = _whole.Length;
        WriteItems(ids);
        var placesOffset = _whole.Length;
        WritePlaces();
        var bytes = _whole.ToArray();
        _whole.Release();
        _items.Release();
        return new JoinedDelta(bytes, key, slots.Length == 1 ? table.Alone(slots[0]) : slots, dotsOffset, itemsOffset, placesOffset);
    }

    private void Add(Delta delta)
    {
        var writer = Of(delta.WriterSlot);
        writer.AddDots(delta.First, delta.Last);
        var items = delta.Items;
        for (var counter = delta.First; items.MoveNext(); counter++) writer.AddItem(counter, items.Path, items.Payload);
        if (!delta.HasEvent) return;
        var groups = delta.Groups;
        while (groups.MoveNext())
        {
            while (groups.MoveNextRun(out var index, out var ranges))
            {
                var dots = Of(delta.Slots[index]);
                long previous = -1;
                for (var i = 0; i < ranges; i++)
                {
                    var range = groups.ReadRange(ref previous);
                    dots.AddDots(range.First, range.Last);
                    dots.AddDead(range.First, range.Last);
                }
            }

            AddPlace(groups.IsBelow, groups.PathMemory);
        }
    }

    private void Add(JoinedDelta delta)
    {
        var ranges = delta.Ranges;
        while (ranges.MoveNext()) Of(ranges.Slot).AddDots(ranges.First, ranges.Last);
        var pieces = delta.Pieces;
        while (pieces.MoveNext())
        {
            if (pieces.IsLive) Of(pieces.Slot).AddItem(pieces.First, pieces.Path, pieces.Payload);
            else Of(pieces.Slot).AddDead(pieces.First, pieces.Last);
        }

        var places = delta.Places;
        while (places.MoveNext()) AddPlace(places.IsBelow, places.Path);
    }

    private void AddPlace(bool isBelow, ReadOnlyMemory<byte> path)
    {
        // No item has the empty path. It stands for dots that have no item or, with isBelow, for the whole key.
        if (_isWholeKey || (path.IsEmpty && !isBelow)) return;
        if (path.IsEmpty)
        {
            _isWholeKey = true;
            _places.Clear();
        }

        var place = new Place(isBelow, path);
        if (_places.Count > 0 && place.Equals(_places[^1])) return;

        // Nearly always there is only one place, repeated many times. In that case, no place is ever hashed.
        if (_places.Count == 1) _seenPlaces.Add(_places[0]);
        if (_places.Count == 0 || _seenPlaces.Add(place)) _places.Add(place);
    }

    private void WriteItems(ReadOnlySpan<JoinedDots> ids)
    {
        _items.Clear();
        var count = 0;
        long skipped = 0;
        foreach (var id in ids)
        {
            var next = 0;
            var items = CollectionsMarshal.AsSpan(id.Items);
            foreach (var range in id.Dots)
            {
                var from = range.First;
                for (; next < items.Length && items[next].Counter <= range.Last; next++)
                {
                    ref readonly var item = ref items[next];
                    _items.WriteVarint((ulong)(skipped + (item.Counter - from)));
                    _items.WritePrefixed(item.Path.Span);
                    _items.WritePrefixed(item.Payload.Span);
                    (skipped, from) = (0, item.Counter + 1);
                    count++;
                }

                skipped += range.Last - from + 1;
            }
        }

        _whole.WriteCount(count);
        _whole.WriteBytes(_items.Written);
    }

    private void WritePlaces()
    {
        _whole.WriteCount(_places.Count);
        foreach (var place in _places)
        {
            _whole.WriteByte(place.IsBelow ? (byte)1 : (byte)0);
            _whole.WritePrefixed(place.Path.Span);
        }
    }

    private JoinedDots Of(int slot)
    {
        if (_last?.Slot == slot) return _last;
        for (var i = 0; i < _idCount; i++)
        {
            if (_ids[i].Slot == slot) return _last = _ids[i];
        }

        if (_idCount == _ids.Count) _ids.Add(new JoinedDots());
        _last = _ids[_idCount++];
        _last.Slot = slot;
        return _last;
    }

    /// <summary>The place of superseded items: at a path, or anywhere below it.</summary>
    private readonly struct Place(bool isBelow, ReadOnlyMemory<byte> path) : IEquatable<Place>
    {
        public bool IsBelow { get; } = isBelow;

        public ReadOnlyMemory<byte> Path { get; } = path;

        public bool Equals(Place other) => IsBelow == other.IsBelow && Path.Span.SequenceEqual(other.Path.Span);

        public override bool Equals(object? obj) => obj is Place other && Equals(other);

        public override int GetHashCode() => (int)Key.HashOf(Path.Span);
    }
}
