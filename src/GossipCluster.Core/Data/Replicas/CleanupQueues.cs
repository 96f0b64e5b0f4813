using System.Runtime.InteropServices;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>The keys that <see cref="Cleanup"/> must look at. Every edit of a key passes through here.</summary>
internal sealed class CleanupQueues
{
    // The dot and the lengths of an item, and the entry of a key that only its notes keep.
    private const int ItemBytes = 8;
    private const int KeyBytes = 150;

    // Nothing can be deleted from a key until the writes up to its time are settled.
    private readonly Dictionary<Key, long> _withNotes = [];
    private readonly Queue<Key> _notesToCheck = new();
    private long _settledUpTo;
    private long _bytesSinceSettling;

    /// <summary>By the time when the end was found.</summary>
    public ExpiryQueue Ended { get; } = new();

    /// <summary>How many keys may have notes about removes or repeated writes.</summary>
    public int NoteCount => _notesToCheck.Count;

    /// <summary>An estimate of the memory that notes and increments with ids take until their writes are settled.</summary>
    public long UnsettledBytes => _bytesSinceSettling + ((long)NoteCount * KeyBytes);

    /// <summary>How often a key with notes was checked. The keys take turns.</summary>
    public long CheckedNoteCount { get; private set; }

    /// <summary>The key whose turn it is, and the time up to which writes must be settled before a check can find anything.</summary>
    public (Key Key, long DueAt) FirstWithNotes => (_notesToCheck.Peek(), _withNotes[_notesToCheck.Peek()]);

    /// <summary>When the newest id of a write in the items was made, in milliseconds since 1970 UTC.</summary>
    public long LastMadeAt { get; private set; }

    /// <summary>True if the cleanup will look at the key again.</summary>
    public bool Has(Key key) => _withNotes.ContainsKey(key) || Ended.TimeOf(key) < Lifespan.Never;

    /// <summary>Queues a key, or gives a queued one another time: see <see cref="FirstWithNotes"/>.</summary>
    public void AddWithNotes(Key key, long dueAt = 0)
    {
        CollectionsMarshal.GetValueRefOrAddDefault(_withNotes, key, out var isQueued) = dueAt;
        if (!isQueued) _notesToCheck.Enqueue(key);
    }

    /// <summary>Counts anew if more writes are settled than at the last call. That does not happen while a member is away.</summary>
    public void NoteSettled(long upTo)
    {
        if (upTo > _settledUpTo) _bytesSinceSettling = 0;
        _settledUpTo = upTo;
    }

    public void RemoveFirstWithNotes()
    {
        _withNotes.Remove(_notesToCheck.Dequeue());
        CheckedNoteCount++;
    }

    /// <summary>Notes the edits of a key that will be put into a table.</summary>
    public void NoteEdits(KeyTable table, Key key, ItemTree tree, ReadOnlySpan<ItemEdit> edits)
    {
        if (_withNotes.ContainsKey(key)) AddWithNotes(key);
        foreach (ref readonly var edit in edits)
        {
            if (!edit.IsAdd) continue;
            var path = edit.Path.Span;
            if (ItemPath.HasLifespan(path)) table.Expiring.Add(key, Lifespan.Read(edit.Payload.Span).Until);
            NoteItem(key, path, edit.Content, path.Length + edit.Payload.Length);
        }

        NoteKey(key, tree);
        if (!tree.IsEmpty && LeavesSurvivors(edits, tree)) AddWithNotes(key);
        if (edits is [var first, ..] && SweeperOf(first.Path.Span[0])?.AreLeftBy(edits, tree) == true) AddWithNotes(key);
    }

    /// <summary>Notes a slice of a key whose items are all new, apart from their ends.</summary>
    public void NoteSlice(Key key, ItemTree slice, ItemTree tree)
    {
        foreach (ref readonly var item in slice) NoteItem(key, item.Path, item.Payload, item.ByteCount);
        if (!slice.IsEmpty && SweeperOf(slice.RootByte)?.AreIn(slice, tree) == true) AddWithNotes(key);
    }

    /// <summary>Notes a cold key of a snapshot, apart from its end.</summary>
    public void NoteStub(Key key, Stub stub)
    {
        if (stub.HasNotes) AddWithNotes(key);
        LastMadeAt = Math.Max(LastMadeAt, stub.LastMadeAt);
    }

    /// <summary>Notes a new item, apart from its end.</summary>
    public void NoteItem(Key key, ReadOnlySpan<byte> path, ReadOnlySpan<byte> payload, int storedBytes)
    {
        if (ItemPath.IsAboutRemoves(path) || ItemPath.IsNote(path, payload)) AddWithNotes(key);
        if (ResetNote.Is(path, payload)) return;
        var ids = path[1] == ItemPath.Removed ? payload[1..] : WriteId.Of(path, payload);
        if (!ids.IsEmpty && (path[1] == ItemPath.Removed || path[ItemPath.LastNodeOf(path, out _)] == ItemPath.Write))
            _bytesSinceSettling += storedBytes + ItemBytes;
        for (; !ids.IsEmpty; ids = ids[WriteId.ByteCount..]) LastMadeAt = Math.Max(LastMadeAt, WriteId.MadeAtOf(ids));
    }

    /// <summary>Notes the items that a key has after a change.</summary>
    public void NoteKey(Key key, ItemTree tree)
    {
        // A key that consists only of the record of when it exists was renewed here and deleted elsewhere.
        // If only notes are left, they may have lost the share that needed them.
        var items = tree.GetEnumerator();
        if (items.MoveNext() && !ItemPath.IsOfValue(items.Current.Path)) AddWithNotes(key);
    }

    public void Clear()
    {
        _bytesSinceSettling = 0;
        _withNotes.Clear();
        _notesToCheck.Clear();
        Ended.Clear();
    }

    /// <summary>True if a record of the key's expiry is dropped, not renewed, and older values stay. They may end earlier.</summary>
    private static bool LeavesSurvivors(ReadOnlySpan<ItemEdit> edits, ItemTree tree)
    {
        var droppedFrom = long.MaxValue;
        var addedFrom = long.MaxValue;
        var newValues = 0;
        foreach (ref readonly var edit in edits)
        {
            var path = edit.Path.Span;
            if (edit.IsAdd && ItemPath.IsOfValue(path)) newValues++;
            if (path is not [_, ItemPath.Life]) continue;

            var from = Lifespan.Read(edit.Payload.Span).From;
            if (edit.IsAdd) addedFrom = Math.Min(addedFrom, from);
            else droppedFrom = Math.Min(droppedFrom, from);
        }

        if (addedFrom <= droppedFrom) return false;

        var values = 0;
        var items = tree.GetEnumerator();
        while (values <= newValues && items.MoveNext() && ItemPath.IsOfValue(items.Current.Path)) values++;
        return values > newValues;
    }

    private static ISweeper? SweeperOf(byte root) => TypeDefinition.Of(ItemPath.TypeOf(root)).Sweeper;
}
