using System.Runtime.InteropServices;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Items;

/// <summary>Says which items of a key do not count: those that the notes about removes name, and those that have expired.</summary>
/// <remarks>
/// <code>
/// payload of 05 := below(1) ids       the effects of these writes at the place, or also below it; ids in order
///                | see ResetNote
/// payload of 06 := below(1) clock     the items with these dots
/// payload of 07 := [marks(1)]         see ExpiryMarks
/// </code>
/// </remarks>
public sealed class KeyNotes
{
    /// <summary>The payload of a record which says that a limit was deleted.</summary>
    internal const byte Deleted = 2;

    private readonly ItemTree _tree;
    private readonly ReplicaTable _table;
    private readonly long _now;
    private readonly long _deletedAt;
    private readonly List<Unseen>? _unseen;

    // Nearly every key has one record of when it exists, which needs no list.
    private readonly Lifespan _onlyLife;
    private readonly List<Lifespan>? _lives;
    private readonly bool _hasLife;

    private KeyNotes(ItemTree tree, byte root, ReplicaTable table, long now)
    {
        (_tree, _table, _now) = (tree, table, now);
        var (isLimit, hasCover) = (ItemPath.TypeOf(root) == DataType.Limit, false);
        if (isLimit) _now = Math.Max(now, _deletedAt = LastDelete(root));
        foreach (ref readonly var item in tree.From([root, ItemPath.Unseen]))
        {
            if (item.Path[0] != root) break;
            if (item.Path[1] == ItemPath.Unseen) (_unseen ??= []).Add(ReadUnseen(item));
            hasCover |= item.Path[1] == ItemPath.Cover;
            if (item.Path[1] != ItemPath.Life || item.Lifespan.From < _deletedAt) continue;
            if (isLimit) _now = Math.Max(_now, item.Lifespan.From);
            if (_hasLife) (_lives ??= [_onlyLife]).Add(item.Lifespan);
            else (_onlyLife, _hasLife) = (item.Lifespan, true);
        }

        HasRemoves = tree.Below([root, ItemPath.Removed]).MoveNext();
        OfType = ItemLayout.Of(ItemPath.TypeOf(root)).NotesReader?.ReadOwnNotes(tree, root, this);
        if (_lives is not null) Join(_lives);
        if (hasCover) Covers = new Covers(tree.At([root, ItemPath.Cover]), table, this);
    }

    /// <summary>True if the key has a note with ids, or a <see cref="ResetNote"/>.</summary>
    public bool HasRemoves { get; }

    /// <summary>Null unless the data type has notes of its own.</summary>
    internal OwnNotes? OfType { get; }

    /// <summary>The times of items that have none themselves, or a wrong one; null if the key has no cover.</summary>
    public Covers? Covers { get; }

    /// <summary>The time that decides what has expired. For a limit, it is never before the last delete or creation: a slow clock must not mix the old stock with the new.</summary>
    public long Now => _now;

    /// <summary>
    /// The times that the key is given and that have not ended; null if there are none. Nodes whose clocks differ can have begun several: the key then exists from the first to the last.
    /// </summary>
    public Lifespan? Life
    {
        get
        {
            Lifespan? all = null;
            foreach (var life in Lives)
            {
                if (life.Until > _now) all = all is { } before ? before with { Until = life.Until } : life;
            }

            return all;
        }
    }

    private ReadOnlySpan<Lifespan> Lives =>
        _lives is not null ? CollectionsMarshal.AsSpan(_lives) : _hasLife ? new ReadOnlySpan<Lifespan>(in _onlyLife) : default;

    /// <summary>Returns the notes of a key; null if all items count.</summary>
    /// <param name="tree">The items of the key.</param>
    /// <param name="table">The replica ids of the slots.</param>
    /// <param name="now">The time, in milliseconds since 1970 UTC; 0 if nothing shall have expired.</param>
    public static KeyNotes? Of(ItemTree tree, ReplicaTable table, long now)
    {
        if (tree.IsEmpty) return null;
        var root = tree.RootByte;
        return ItemPath.IsTimed(root) || tree.LastNodeBelow(root) >= ItemPath.Removed ? new KeyNotes(tree, root, table, now) : null;
    }

    /// <summary>When an item exists, as its cover or else its writer says; null if it has no time.</summary>
    public Lifespan? LifespanOf(in ItemView item)
    {
        if (!item.HasLifespan) return Covers?.Of(DotOf(item));
        return Covers is null || !ItemPath.IsOfValue(item.Path) ? item.Lifespan : Covers.Of(DotOf(item)) ?? item.Lifespan;
    }

    /// <summary>
    /// When an item expires: with the key that existed when it was written. If the key was deleted at the same time and there is no record of it, as its writer knew it.
    /// </summary>
    public long EndOf(in ItemView item)
    {
        if (LifespanOf(item) is not { } own) return Lifespan.Never;
        if (own.From < _deletedAt) return _deletedAt;

        // A key with a short time to live has hundreds of records. They are in order and do not overlap.
        var lives = Lives;
        for (int low = 0, high = lives.Length; low < high;)
        {
            var middle = (low + high) / 2;
            if (own.From < lives[middle].From) high = middle;
            else if (own.From >= lives[middle].Until) low = middle + 1;
            else return lives[middle].Until;
        }

        return own.Until;
    }

    /// <summary>For an item that has not expired: a time after <see cref="Now"/>, before which it does not expire.</summary>
    public long NextEndOf(in ItemView item)
    {
        var own = EndOf(item);
        return own > _now || OfType is null ? own : OfType.NextEndOf(item);
    }

    /// <summary>True if the item has expired.</summary>
    public bool HasExpired(in ItemView item)
    {
        var hasEnded = item.HasLifespan ? EndOf(item) <= _now : Covers is { } covers && Contains(covers.Expired, item);
        return hasEnded && OfType?.KeepAlive(item) != true;
    }

    /// <summary>True if an item does not count: it has expired, it was removed before it arrived, or the same write was removed elsewhere.</summary>
    public bool Has(in ItemView item) => HasExpired(item) || IsRemoved(item);

    /// <summary>True if a note about a remove names the item.</summary>
    internal bool IsRemoved(in ItemView item)
    {
        if (OfType?.Govern(item.Path) == true) return OfType.IsRemoved(item);

        var id = WriteId.Of(item.Path, item.Payload);
        if (HasId(item.Path, id) || IsReset(item)) return true;
        foreach (var (place, isBelow, dots, ids) in CollectionsMarshal.AsSpan(_unseen))
        {
            var isNamed = Contains(dots, item) || (!id.IsEmpty && ids.Contains(WriteId.NumberOf(id)));
            if (isNamed && IsAt(item.Path, place.Span, isBelow)) return true;
        }

        return false;
    }

    /// <inheritdoc cref="ResetNote.Apply"/>
    public Share AfterResets(ReadOnlySpan<byte> path, in Share share) => HasRemoves ? ResetNote.Apply(_tree, path, share) : share;

    /// <summary>True if a remove has seen all that a fold with this clock contains at a path.</summary>
    internal bool HidesFold(ReadOnlySpan<byte> path, DotSet clock)
    {
        foreach (var note in CollectionsMarshal.AsSpan(_unseen))
        {
            if (IsAt(path, note.Place.Span, note.IsBelow) && note.Dots.Dominates(_table.Resolve(clock))) return true;
        }

        return HasRemoves && ResetNote.HidesFold(_tree, path, clock, _table);
    }

    /// <summary>True if a note says that the effect of a write at a path was removed.</summary>
    /// <param name="path">The path of the item that the write adds.</param>
    /// <param name="id">The id of the write, in the form that items contain. Empty if it has none.</param>
    public bool HasId(ReadOnlySpan<byte> path, ReadOnlySpan<byte> id)
    {
        if (!HasRemoves || id.IsEmpty) return false;

        // The note is at the same place, at a field above it, or at the key.
        byte[] note = [path[0], ItemPath.Removed, .. path[1..]];
        if (Names(note, id, isAbove: false) || Names(note.AsSpan(0, 2), id, isAbove: true)) return true;
        for (var end = ItemPath.EndOfField(path, 1); end > 0; end = ItemPath.EndOfField(path, end))
        {
            if (Names(note.AsSpan(0, end + 1), id, isAbove: true)) return true;
        }

        return false;
    }

    /// <summary>True if a note names all these dots at a place.</summary>
    internal bool HasUnseen(ReadOnlySpan<byte> place, DotSet dots)
    {
        foreach (var note in CollectionsMarshal.AsSpan(_unseen))
        {
            if (note.Place.Span.SequenceEqual(place) && note.Dots.Dominates(dots)) return true;
        }

        return false;
    }

    /// <summary>
    /// True if a visible item may have been removed: a note at its place names dots that have not arrived, and one of them may belong to the same write.
    /// </summary>
    /// <param name="clock">All dots that have arrived.</param>
    internal bool MayHideMore(DotSet clock)
    {
        foreach (var (place, isBelow, dots, _) in CollectionsMarshal.AsSpan(_unseen))
        {
            if (clock.Dominates(dots)) continue;
            byte[] path = [_tree.RootByte, .. place.Span];
            foreach (ref readonly var item in isBelow ? _tree.Below(path) : _tree.At(path))
            {
                if (!WriteId.Of(item.Path, item.Payload).IsEmpty && !ItemPath.IsNote(item.Path, item.Payload) && !Has(item)) return true;
            }
        }

        return false;
    }

    /// <summary>True for a share or a fold that a reset has seen completely.</summary>
    private bool IsReset(in ItemView item)
    {
        if (!HasRemoves && _unseen is null) return false;
        var isShare = Share.Is(item.Payload);
        if (!(isShare || Subtotal.Is(item.Payload)) || !ItemPath.IsPlaceOfShares(item.Path)) return false;
        if (isShare && AfterResets(item.Path, Share.Of(item.Payload)).IsReset) return true;
        return Fold.ClockOf(item.Payload) is { } clock && HidesFold(item.Path, clock);
    }

    /// <summary>When a limit was last deleted; 0 if never. If several nodes deleted the same limit, the first one counts, so that a late delete spares a new limit.</summary>
    private long LastDelete(byte root)
    {
        var deletes = new List<Lifespan>();
        foreach (ref readonly var record in _tree.At([root, ItemPath.Life]))
        {
            if (record.Payload is [Deleted]) deletes.Add(record.Lifespan);
        }

        return deletes.OrderBy(life => life.Until).Aggregate(0L, (last, life) => life.From < last ? last : life.Until);
    }

    /// <summary>If several clients created or renewed a key at the same time, it exists until the latest end.</summary>
    private static void Join(List<Lifespan> lives)
    {
        lives.Sort(static (a, b) => a.From.CompareTo(b.From));
        var last = 0;
        for (var i = 1; i < lives.Count; i++)
        {
            if (lives[i].From < lives[last].Until) lives[last] = lives[last] with { Until = Math.Max(lives[last].Until, lives[i].Until) };
            else lives[++last] = lives[i];
        }

        lives.RemoveRange(last + 1, lives.Count - last - 1);
    }

    /// <summary>The present name of an item's dot. The tree may be a snapshot from before a compaction of ids.</summary>
    private Dot DotOf(in ItemView item)
    {
        var (slot, counter) = (item.Slot, item.Counter);
        _table.Resolve(ref slot, ref counter);
        return new Dot(_table[slot], counter);
    }

    private bool Contains(DotSet dots, in ItemView item)
    {
        var dot = DotOf(item);
        return dots.Contains(dot.Replica, dot.Counter);
    }

    private static bool IsAt(ReadOnlySpan<byte> path, ReadOnlySpan<byte> place, bool isBelow) => isBelow ? path[1..].StartsWith(place) : path[1..].SequenceEqual(place);

    /// <summary>If an item was removed before it arrived, so was everything else that the same write did at that place, on other nodes.</summary>
    private Unseen ReadUnseen(in ItemView note)
    {
        var isBelow = note.Payload[0] == 1;
        var reader = new WireReader(note.Payload[1..]);
        var dots = _table.Resolve(DotSet.Read(ref reader));
        var ids = new HashSet<UInt128>();
        byte[] place = [note.Path[0], .. note.Path[2..]];
        foreach (ref readonly var item in isBelow ? _tree.Below(place) : _tree.At(place))
        {
            if (Contains(dots, item) && WriteId.Of(item.Path, item.Payload) is { IsEmpty: false } id) ids.Add(WriteId.NumberOf(id));
        }

        return new Unseen(note.PathMemory[2..], isBelow, dots, ids);
    }

    private bool Names(ReadOnlySpan<byte> place, ReadOnlySpan<byte> id, bool isAbove)
    {
        foreach (ref readonly var note in _tree.At(place))
        {
            if (ResetNote.Is(note.Path, note.Payload)) continue;
            if ((!isAbove || note.Payload[0] == 1) && Contains(note.Payload[1..], id)) return true;
        }

        return false;
    }

    private static bool Contains(ReadOnlySpan<byte> ids, ReadOnlySpan<byte> id)
    {
        var (low, high) = (0, ids.Length / WriteId.ByteCount);
        while (low < high)
        {
            var middle = (low + high) / 2;
            var order = ids.Slice(middle * WriteId.ByteCount, WriteId.ByteCount).SequenceCompareTo(id);
            if (order == 0) return true;
            if (order < 0) low = middle + 1;
            else high = middle;
        }

        return false;
    }

    private readonly record struct Unseen(ReadOnlyMemory<byte> Place, bool IsBelow, DotSet Dots, HashSet<UInt128> Ids);
}
