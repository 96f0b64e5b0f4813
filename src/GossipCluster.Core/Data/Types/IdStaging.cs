using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Types;

/// <summary>Finds and writes the ids by which a repeated write takes effect once (docs/design.md#retries).</summary>
/// <remarks>
/// A write with an id may be applied on several nodes that do not know of each other. So what it adds contains the id, and it supersedes
/// nothing that may still be added elsewhere. <see cref="SettledItems"/> says which ids no node accepts any more.
/// <para>
/// Items with the same id count once for each element, field or counter. So an increment with an id is an item of its own, and is not added
/// to the node's share. A retry never replaces a register's value that was assigned after the time in the retry's id.
/// </para>
/// <para>
/// An add with an id does not supersede other adds of its element until they are settled, or until the element has 16 of them. Otherwise a
/// late retry could replace another client's add, and the note that hides the retry would make the element disappear.
/// </para>
/// </remarks>
public sealed class IdStaging(KeyCursor cursor, ItemWriter writer, SettledItems settled)
{
    // About 23,000 receipts. A limit adds up all of them when a node gets rights.
    private const int LimitBytesMax = 1 << 20;

    // No increment with an id is shorter, so the increments of a small key need not be counted.
    private const int IncrementBytesMin = 19;

    // A counter keeps so many ids even in a key that is nearly full.
    private const int IncrementIdsMin = 1_000;

    private readonly byte[] _id = new byte[WriteId.ByteCount];

    // The writes whose items were superseded, and which may still be applied elsewhere.
    private readonly HashSet<UInt128> _kept = [];

    /// <summary>The id of the write; null if it has none.</summary>
    public WriteId? Id { get; private set; }

    /// <summary>When the client made the id, as a timestamp; null if the write has none.</summary>
    internal long? Ticks => DateTimeOffset.UnixEpoch.Ticks + (Id?.MadeAt * TimeSpan.TicksPerMillisecond);

    /// <summary>The limits of the current write.</summary>
    public OperationLimits Limits { get; internal set; } = OperationLimits.Default;

    /// <summary>True if the key had no room for the client's id. If the write is repeated, it counts again.</summary>
    internal bool IsDropped { get; private set; }

    /// <summary>True once the id was found in the key, or added to it. A retry can then tell that the write was done.</summary>
    internal bool IsShown { get; private set; }

    internal void Start(WriteId? id)
    {
        (Id, IsShown) = (id, false);
        IsDropped = false;
        id?.CopyTo(_id);
        _kept.Clear();
    }

    /// <summary>The key has a receipt of the write.</summary>
    public void Show() => IsShown = true;

    /// <summary>Returns true if the counter or limit at the cursor has too many ids. The write must then go on without its id.</summary>
    internal bool DropIfFull()
    {
        var isFull = ItemPath.TypeOf(cursor.Root) == DataType.Limit ? cursor.Tree.ByteCount > LimitBytesMax : IsCounterFull();
        IsDropped |= isFull && Id is { IsOfNode: false };
        return isFull;
    }

    /// <summary>Lets the write go on without its id if <see cref="OwnNotes"/> and receipts take a quarter of the room of its key.</summary>
    public void DropIfNotesAreFull()
    {
        var bytesMax = Limits.KeyBytesMax / 4;
        if (Id is null || cursor.Tree.ByteCount <= bytesMax || OwnNotes.BytesIn(cursor.Tree, cursor.Root) <= bytesMax) return;

        Id = null;
        IsDropped = true;
    }

    /// <summary>Goes to the place of what this write adds to a counter, or of the note that it was done.</summary>
    internal KeyCursor.Place Enter() => cursor.Enter(ItemPath.Write, _id);

    /// <summary>True if the write was applied at this place before, or its effect here was removed.</summary>
    internal bool IsDone()
    {
        if (Id is null) return false;
        foreach (ref readonly var item in cursor.Items)
        {
            if (IsOwn(item)) return Shows(true);
        }

        return Shows(cursor.Notes?.HasId(cursor.Path, _id) == true);
    }

    /// <summary>True if an item below this place has the id in its path.</summary>
    internal bool IsNoted()
    {
        if (Id is null) return false;
        using var note = Enter();
        return Shows(cursor.Tree.AnyAt(cursor.Path));
    }

    /// <summary>For a write that <see cref="IsDone"/>: an error if its items at this place show that it wrote something else.</summary>
    /// <param name="content">What the write stores.</param>
    /// <param name="contentOf">Returns the same part of an item's payload.</param>
    internal OperationError? RefuseOther(ReadOnlySpan<byte> content, Func<ReadOnlySpan<byte>, ReadOnlySpan<byte>> contentOf)
    {
        var isOther = false;
        foreach (ref readonly var item in cursor.Items)
        {
            if (item.Payload.IsEmpty || !IsOwn(item)) continue;
            if (contentOf(item.Payload).SequenceEqual(content)) return null;
            isOther = true;
        }

        return isOther ? OperationError.IdReused(ItemPath.TypeOf(cursor.Root)) : null;
    }

    /// <summary>Begins a payload with the id, if the write has one. Before other content, a 0 marks it.</summary>
    public void StartPayload(bool hasContent)
    {
        if (Id is null) return;
        if (hasContent) writer.Payload.WriteByte(0);
        writer.Payload.WriteBytes(_id);
        IsShown = true;
    }

    /// <summary>Adds an item with the id in its path, if the write has one. Without a payload, it notes that the write was done.</summary>
    internal void Add()
    {
        if (Id is null) return;
        using var place = Enter();
        writer.Add();
        IsShown = true;
    }

    /// <summary>Remembers the write of a superseded item, if it may still be applied elsewhere. A note must follow.</summary>
    internal void Keep(ReadOnlySpan<byte> id)
    {
        if (!id.IsEmpty && !settled.IsSettled(id)) _kept.Add(WriteId.NumberOf(id));
    }

    /// <summary>Discards what <see cref="Keep"/> has remembered.</summary>
    internal void ForgetKept() => _kept.Clear();

    /// <summary>Notes that the kept writes were done, and deletes such notes of settled writes.</summary>
    internal void NoteReplaced()
    {
        Span<byte> id = stackalloc byte[WriteId.ByteCount];
        foreach (var number in _kept)
        {
            WriteId.CopyTo(id, number);
            using var note = cursor.Enter(ItemPath.Write, id);
            writer.Add();
        }

        _kept.Clear();
        using var notes = cursor.Enter(ItemPath.Write);
        foreach (ref readonly var item in cursor.ItemsBelow)
        {
            if (!settled.IsSettled(WriteId.Of(item.Path, item.Payload))) break;

            // Increments are at the same place as the notes.
            if (item.Payload.IsEmpty) writer.Delete(item);
        }
    }

    /// <summary>Notes that this write was done, for types whose items do not show it.</summary>
    internal void NoteDone()
    {
        Add();
        if (Id is not null) NoteReplaced();
    }

    /// <summary>Makes <see cref="IsDone"/> true at a place whose items have no ids, with the note that a remove would leave.</summary>
    internal void NoteDoneHere()
    {
        if (Id is null) return;
        Keep(_id);
        NoteRemoved(isBelow: false, Slicer.Unlimited).GetResult();
    }

    /// <summary>Notes that the effects of the kept writes at this place were removed.</summary>
    internal async Sliced NoteRemoved(bool isBelow, Slicer slicer)
    {
        if (_kept.Count == 0) return;
        List<UInt128> numbers = [.. _kept];
        _kept.Clear();
        await slicer.Sort(numbers, Comparer<UInt128>.Default);
        WriteRemoved(writer.Payload, isBelow, numbers);
        writer.AddNote(ItemPath.Removed);
    }

    /// <summary>Writes the payload of a note about removed writes. The ids must be in order.</summary>
    public static void WriteRemoved(WireWriter payload, bool isBelow, IEnumerable<UInt128> ids)
    {
        payload.WriteByte(isBelow ? (byte)1 : (byte)0);
        foreach (var id in ids)
        {
            WriteId.CopyTo(payload.GetSpan(WriteId.ByteCount), id);
            payload.Advance(WriteId.ByteCount);
        }
    }

    /// <summary>Ids must not fill a key. It would refuse all increments, and so never fold the settled ones.</summary>
    private bool IsCounterFull()
    {
        var bytes = cursor.Tree.ByteCount;
        var isNearlyFull = bytes > Limits.KeyBytesMax / 4 * 3;
        var countMax = isNearlyFull ? Math.Min(IncrementIdsMin, Limits.IncrementIdsMax) : Limits.IncrementIdsMax;
        if (bytes < (long)countMax * IncrementBytesMin) return false;

        Span<byte> firstUnsettled = stackalloc byte[WriteId.ByteCount];
        new WriteId(settled.UpTo + 1, 0).CopyTo(firstUnsettled);
        byte[] from = [.. cursor.Path, ItemPath.Write, .. firstUnsettled];
        byte[] to = [.. cursor.Path, ItemPath.Write + 1];
        return cursor.Tree.SumOfIds(from, to, cursor.Table).Count >= countMax;
    }

    private bool Shows(bool isFound)
    {
        IsShown |= isFound;
        return isFound;
    }

    private bool IsOwn(in ItemView item) => WriteId.Of(item.Path, item.Payload).SequenceEqual(_id);
}
