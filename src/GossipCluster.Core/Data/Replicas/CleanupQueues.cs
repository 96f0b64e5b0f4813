using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>The keys that <see cref="Cleanup"/> must look at. Every edit of a key passes through here.</summary>
internal sealed class CleanupQueues
{
    private readonly HashSet<Key> _withNotes = [];
    private readonly Queue<Key> _notesToCheck = new();

    /// <summary>By the earliest time at which the key may end. It may have been renewed since.</summary>
    public ExpiryQueue Expiring { get; } = new();

    /// <summary>By the time when the end was found.</summary>
    public ExpiryQueue Ended { get; } = new();

    /// <summary>How many keys may have notes about removes or repeated writes.</summary>
    public int NoteCount => _notesToCheck.Count;

    public Key FirstWithNotes => _notesToCheck.Peek();

    /// <summary>When the newest id of a write in the items was made, in milliseconds since 1970 UTC.</summary>
    public long LastMadeAt { get; private set; }

    public void AddWithNotes(Key key)
    {
        if (_withNotes.Add(key)) _notesToCheck.Enqueue(key);
    }

    public void RemoveFirstWithNotes() => _withNotes.Remove(_notesToCheck.Dequeue());

    public void NoteEdits(Key key, ItemTree tree, ReadOnlySpan<ItemEdit> edits)
    {
        foreach (ref readonly var edit in edits)
        {
            if (!edit.IsAdd) continue;
            var path = edit.Path.Span;
            var payload = edit.Content;
            if (ItemPath.HasLifespan(path)) Expiring.Add(key, Lifespan.Read(edit.Payload.Span).Until);
            if (ItemPath.IsAboutRemoves(path) || ItemPath.IsNote(path, payload)) AddWithNotes(key);
            if (ResetNote.Is(path, payload)) continue;
            var ids = path[1] == ItemPath.Removed ? payload[1..] : WriteId.Of(path, payload);
            for (; !ids.IsEmpty; ids = ids[WriteId.ByteCount..]) LastMadeAt = Math.Max(LastMadeAt, WriteId.MadeAtOf(ids));
        }

        // A key that consists only of the record of when it exists was renewed here and deleted elsewhere.
        // If only notes are left, they may have lost the share that needed them.
        var items = tree.GetEnumerator();
        if (items.MoveNext() && !ItemPath.IsOfValue(items.Current.Path)) AddWithNotes(key);
    }

    public void Clear()
    {
        _withNotes.Clear();
        _notesToCheck.Clear();
        Expiring.Clear();
        Ended.Clear();
    }
}
