namespace GossipCluster.Core.Data.Items;

/// <summary>When a key may expire, and the number of its bucket type in the <see cref="ExpiryQueue"/>. The default is never.</summary>
internal readonly struct PackedEnd(long time, int type)
{
    public const int TypeMax = ushort.MaxValue;

    private readonly ulong _bits = ((ulong)(Lifespan.Never - time) << 16) | (uint)type;

    public long Time => Lifespan.Never - (long)(_bits >> 16);

    public int Type => (ushort)_bits;

    public bool IsNever => Time == Lifespan.Never;
}

/// <summary>When the keys of a <see cref="KeyPage"/> may expire. The <see cref="ExpiryQueue"/> has the earliest of each type.</summary>
internal sealed class PackedEnds(KeyPage page, PackedEnd[] ends)
{
    public const int BytesPerKey = sizeof(ulong);

    // For each type, the time under which the page is in the queue. No key of the type has an earlier one.
    private readonly List<PackedEnd> _queued = [];
    private KeyPage _page = page;
    private PackedEnd[] _ends = ends;

    public ReadOnlySpan<PackedEnd> All => _ends;

    public ref PackedEnd this[int place] => ref _ends[place];

    /// <summary>The time under which the page is in the queue of a type; <see cref="Lifespan.Never"/> if it is not.</summary>
    public long QueuedAt(int type) => IndexOf(type) is >= 0 and var index ? _queued[index].Time : Lifespan.Never;

    public void NoteQueued(PackedEnd end)
    {
        var index = IndexOf(end.Type);
        if (index < 0) _queued.Add(end);
        else _queued[index] = end;
    }

    /// <summary>Removes the time of a key, and returns it.</summary>
    public long Take(int place)
    {
        var time = _ends[place].Time;
        _ends[place] = default;
        return time;
    }

    /// <summary>Moves the keys with this time and type to a queue. Returns the next time of the type.</summary>
    public long MoveDue(PackedEnd due, ExpiryQueue queue)
    {
        var next = Lifespan.Never;
        for (var place = 0; place < _ends.Length; place++)
        {
            var end = _ends[place];
            if (end.Time >= next || end.Type != due.Type) continue;
            if (end.Time <= due.Time) queue.Add(_page.KeyAt(place), Take(place));
            else next = end.Time;
        }

        return next;
    }

    /// <summary>Frees the page, because the queue refers to this object for some more time.</summary>
    public void Clear()
    {
        _queued.Clear();
        _page = KeyPage.Empty;
        _ends = [];
    }

    private int IndexOf(int type)
    {
        var index = _queued.Count - 1;
        while (index >= 0 && _queued[index].Type != type) index--;
        return index;
    }

    /// <summary>Collects the ends of a new page. Allocates nothing if no key expires.</summary>
    internal struct Builder(int count)
    {
        private PackedEnd[]? _ends;

        public void Set(int place, PackedEnd end)
        {
            if (end.IsNever) return;
            _ends ??= new PackedEnd[count];
            _ends[place] = end;
        }

        public readonly PackedEnds? Build(KeyPage page, ExpiryQueue queue)
        {
            if (_ends is null) return null;
            var ends = new PackedEnds(page, _ends);
            queue.Add(ends);
            return ends;
        }
    }
}
