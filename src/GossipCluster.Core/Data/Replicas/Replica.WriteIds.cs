using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>Writes with ids (docs/design.md#0034): which ones are settled, and what is left of them.</summary>
public sealed partial class Replica
{
    // Keys that may have notes about removes or repeated writes.
    private readonly HashSet<Key> _withNotes = new(Key.Comparer.Instance);
    private readonly Queue<Key> _notesToCheck = new();
    private readonly ExpiryQueue _expiry = new();
    private long _lastMadeAt;

    /// <summary>
    /// Writes with ids from before then are settled: no node accepts them any more, and this replica has everything that they did. In milliseconds since 1970
    /// UTC; 0 after a start.
    /// </summary>
    public long SettledUpTo
    {
        get => _settled.UpTo;
        internal set => _settled.UpTo = value;
    }

    /// <inheritdoc cref="SettledItems.ExpiredUpTo"/>
    internal long ExpiredUpTo
    {
        get => _settled.ExpiredUpTo;
        set => _settled.ExpiredUpTo = value;
    }

    /// <inheritdoc cref="SettledItems.CompleteSince"/>
    internal DotSet CompleteSince
    {
        set => _settled.CompleteSince = value;
    }

    /// <summary>True if a write with an id was applied here that is not settled yet.</summary>
    public bool HasUnsettled => _lastMadeAt > SettledUpTo;

    /// <summary>True if keys have notes about writes that were removed or may be repeated.</summary>
    public bool HasNotes => NoteCount > 0;

    /// <summary>How many keys have notes.</summary>
    public int NoteCount => _withNotes.Count;

    /// <summary>How long ago the oldest key expired that <see cref="FindExpired"/> has not found yet.</summary>
    internal TimeSpan ExpiryBacklog => TimeSpan.FromMilliseconds(_expiry.BacklogAt(Now()));

    /// <summary>Deletes the notes about settled writes, with the items that they hide, and what has expired.</summary>
    /// <param name="keysMax">The most keys to look at. The others are looked at by later calls.</param>
    /// <param name="deletes">False if another replica deletes the notes, and this one only checks that they are gone.</param>
    public void StageSettled(int keysMax, bool deletes = true) => StageSettled(keysMax, deletes, Slicer.Unlimited).GetResult();

    /// <inheritdoc cref="StageSettled(int, bool)"/>
    /// <returns>True if something was staged.</returns>
    internal async Sliced<bool> StageSettled(int keysMax, bool deletes, Slicer slicer)
    {
        RequireNothingAlone();
        var before = GatheredCount;
        for (var left = Math.Min(keysMax, _notesToCheck.Count); left > 0; left--)
        {
            // The key stays in the queue during pauses, because the work may be aborted.
            var key = _notesToCheck.Peek();
            var tree = Staged(key);
            _deltaBuilder.Start(_self);
            var isOpen = !tree.IsEmpty && await _settled.Delete(tree, Now(), slicer);
            _withNotes.Remove(_notesToCheck.Dequeue());
            if (tree.IsEmpty) continue;

            // Look again next time, because the disk may refuse the delta.
            if (isOpen || !_deltaBuilder.IsEmpty) NoteKey(key);
            else if (ItemPath.CanExpire(tree.RootByte)) _expiry.Add(key, ValueReader.EndOf(tree, _table, Now()));
            if (!deletes || _deltaBuilder.IsEmpty) continue;
            var delta = _deltaBuilder.Build(key, _next);
            _next = delta.Last + 1;
            await Join(delta, tree, slicer);
        }

        return GatheredCount > before;
    }

    /// <summary>Finds keys that have expired, reports them to readers of the feed, and notes them for <see cref="StageSettled(int, bool)"/>. To be called every second.</summary>
    /// <param name="keysMax">The most keys to look at. The others are looked at by later calls.</param>
    public void FindExpired(int keysMax)
    {
        // A paused change or a pending rewrite has queued keys that are not in the table yet. They would be dropped as deleted.
        if (Staging.IsPaused || IsRewriting) return;
        var now = Now();
        _indexes.DropIdle(now);
        for (; keysMax > 0 && _expiry.TryTake(now, out var key); keysMax--)
        {
            var tree = Staged(key);
            if (tree.IsEmpty) continue;
            NoteKey(key);
            if (ValueReader.EndOf(tree, _table, now) is > 0 and var end) _expiry.Add(key, end);
            else if (tree.IsSameAs(_trees.GetValueOrDefault(key))) ReportExpired(key);
            else _expiry.Add(key, now + 1); // Readers get the durable state, in which the key may not have expired.
        }
    }

    private void NoteKey(Key key)
    {
        if (_withNotes.Add(key)) _notesToCheck.Enqueue(key);
    }

    private void NoteEdits(Key key, ItemTree tree, ReadOnlySpan<ItemEdit> edits)
    {
        NoteIds(key, edits);
        if (ItemPath.CanExpire(edits[0].Path.Span[0])) NoteEmpty(key, tree);
    }

    /// <summary>Notes a key that consists only of the record of when it exists: it was renewed here and deleted elsewhere.</summary>
    private void NoteEmpty(Key key, ItemTree tree)
    {
        var items = tree.GetEnumerator();
        if (items.MoveNext() && items.Current.Path[1] == ItemPath.Life) NoteKey(key);
    }

    private void NoteIds(Key key, ReadOnlySpan<ItemEdit> edits)
    {
        foreach (ref readonly var edit in edits)
        {
            if (!edit.IsAdd) continue;
            var path = edit.Path.Span;
            var payload = edit.Content;
            if (ItemPath.CanExpire(path[0])) _expiry.Add(key, Lifespan.Read(edit.Payload.Span).Until);
            if (ItemPath.IsAboutRemoves(path) || ItemPath.IsNote(path, payload)) NoteKey(key);
            var ids = path[1] == ItemPath.Removed ? payload[1..] : WriteId.Of(path, payload);
            for (; !ids.IsEmpty; ids = ids[WriteId.ByteCount..]) _lastMadeAt = Math.Max(_lastMadeAt, WriteId.MadeAtOf(ids));
        }
    }
}
