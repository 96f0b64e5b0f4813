using System.Collections.Immutable;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>Deletes keys that have expired or are evicted, and notes about settled writes.</summary>
/// <remarks>
/// <code>
///   written -> Expiring --its end has come--> Ended --no member can renew it--> deleted
/// </code>
/// </remarks>
internal sealed class Cleanup(
    DurableState durable, PendingChanges pending, CleanupQueues queues, SettledItems settled, LocalWrites writes, ReplicaFeed feed,
    AuditViews views, Func<long> time)
{
    // A key that is gone costs little, so a step passes over this many for each key that it may look into.
    private const int GonePerKey = 16;

    private const int ColdKeysMax = 64;

    // Cold keys that may have expired, while their rows are loaded.
    private readonly List<KeyEntry> _cold = [];

    /// <summary>True if the last search for expired keys has left some for the next one, because their rows were on disk.</summary>
    public bool WaitsForRows => _cold.Count > 0;

    public KeyEnds Ends { get; } = new(durable);

    /// <summary>True if a write with an id was applied here that is not settled yet.</summary>
    public bool HasUnsettled => queues.LastMadeAt > settled.UpTo;

    /// <summary>True if keys have notes about writes that were removed or may be repeated.</summary>
    public bool HasNotes => NoteCount > 0;

    public int NoteCount => queues.NoteCount;

    /// <inheritdoc cref="CleanupQueues.CheckedNoteCount"/>
    public long CheckedNoteCount => queues.CheckedNoteCount;

    /// <inheritdoc cref="CleanupQueues.LastMadeAt"/>
    public long LastMadeAt => queues.LastMadeAt;

    /// <summary>Since when an expired key waits for the members; null if none does.</summary>
    public long? FirstEndFoundAt => queues.Ended.First()?.Time;

    /// <inheritdoc cref="CleanupQueues.UnsettledBytes"/>
    public long UnsettledBytes => queues.UnsettledBytes;

    /// <summary>True if keys have expired and wait until the members agree on that.</summary>
    public bool HasEnded => !queues.Ended.IsEmpty;

    /// <summary>A key whose end the members agree on; null if there is none.</summary>
    public Key? FirstEnded => queues.Ended.First() is var (key, at) && at <= AgreedUpTo ? key : null;

    private ExpiryQueue Expiring => durable.Keys.Expiring;

    private long AgreedUpTo => Math.Max(settled.UpTo, Math.Max(settled.ExpiredUpTo, settled.PassedUpTo));

    // A paused change or a pending rewrite has queued keys that are not in the table yet. They would be dropped as deleted.
    private bool AreQueuesAhead => pending.Slicer.IsPaused || pending.IsRewriting;

    /// <summary>Finds keys that have expired, and reports them to readers of the feed. To be called at least every second.</summary>
    /// <param name="keysMax">The most keys to look at. The others are looked at by later calls.</param>
    /// <param name="found">Gets the expiries that somebody wants to have reported.</param>
    /// <returns>How many keys it looked at.</returns>
    public int FindExpired(int keysMax, List<FoundExpiry>? found = null)
    {
        queues.NoteSettled(settled.UpTo);
        if (AreQueuesAhead) return 0;
        _cold.Clear();
        var (now, count) = (time(), 0);
        writes.ForgetIdle(now);
        for (; count < keysMax && _cold.Count < ColdKeysMax && Expiring.TryTake(now, out var key); count++)
        {
            var entry = pending.EntryOf(key);
            if (!durable.Cold.IsReady(entry))
            {
                _cold.Add(entry);
                continue;
            }

            var tree = entry.Value;
            if (tree.IsEmpty || Aliases.IsAllOf(tree)) continue;
            queues.Ended.Set(key, now);
            if (NextEndOf(tree, now) is > 0 and var end) durable.Keys.LookAgainAt(key, end);
            else if (entry.IsCold || tree.IsSameAs(durable.InMemory(key))) NoteExpired(key, tree, now, found);
            else Expiring.Add(key, now + 1); // Readers get the durable state, in which the key may not have expired.
        }

        foreach (var entry in _cold) Expiring.Add(entry.Key, now);
        durable.Cold.TryWarm(_cold);
        return count;
    }

    /// <summary>Deletes what has expired in the key from <see cref="FirstEnded"/>. Returns the delta; null if nothing is deleted.</summary>
    /// <remarks>If <paramref name="deletes"/> is false, another replica deletes it, and this one only checks that it is gone.</remarks>
    public async Sliced<Delta?> StageEnded(Key key, bool deletes, Slicer slicer)
    {
        var isReadable = await pending.Load(key, slicer) is not null;
        var (delta, _) = isReadable ? await StageSettled(key, deletes, slicer) : default;
        if (!isReadable) queues.AddWithNotes(key);
        queues.Ended.Remove(key);
        return delta;
    }

    /// <summary>Does the same for some keys with notes: deletes the notes about settled writes, with the items that they hide.</summary>
    /// <returns>True if something was staged.</returns>
    public async Sliced<bool> StageSettled(int keysMax, bool deletes, Slicer slicer)
    {
        var (before, budget) = (pending.Gathering.RecordCount, (long)keysMax * GonePerKey);
        for (var left = NoteCount; left > 0 && budget > 0; left--)
        {
            // The key stays in the queue during pauses, because the work may be aborted.
            var (key, dueAt) = queues.FirstWithNotes;
            if (dueAt > settled.UpTo)
            {
                budget -= GonePerKey;
                queues.RemoveFirstWithNotes();
                queues.AddWithNotes(key, dueAt);
                continue;
            }

            if (await pending.Load(key, slicer) is not { } tree)
            {
                queues.RemoveFirstWithNotes();
                queues.AddWithNotes(key);
                views.PostponeCheck();
                break;
            }

            budget -= tree.IsEmpty ? 1 : GonePerKey;
            var expiry = Ends.FreshExpiryOf(key, tree, time());
            var (delta, nextDueAt) = await StageSettled(key, deletes, slicer);
            if (delta is not null) Ends.Report(expiry);
            queues.RemoveFirstWithNotes();

            // Look again next time, because the disk may refuse the delta.
            if (delta is not null) queues.AddWithNotes(key);
            else if (nextDueAt is { } time) queues.AddWithNotes(key, time);
        }

        return pending.Gathering.RecordCount > before;
    }

    /// <summary>The key of some bucket types that has expired or may expire first, and when; null if there is none.</summary>
    public (Key Key, long Time)? FirstToExpire(ImmutableArray<string> types) => queues.Ended.First(types) ?? Expiring.First(types);

    /// <summary>Deletes a key from <see cref="FirstToExpire"/>. If it was renewed, only gives it its new place in the order.</summary>
    /// <returns>The delta, the memory that it frees, and its event; no delta if nothing is deleted, as for a lock.</returns>
    public async Sliced<(Delta? Delta, long Bytes, KeyEvent? Event)> StageEvicted(Key key, long due, Slicer slicer)
    {
        var tree = writes.Start(key);
        if (ExpiryRecord.IsLock(tree))
        {
            queues.Ended.SetAside(key);
            Expiring.SetAside(key);
            return default;
        }

        var end = ValueReader.EndOf(tree, durable.Table, time());
        var eviction = Ends.EvictionOf(key, tree, time());
        if (!tree.IsEmpty && end <= due) await settled.Evict(tree, slicer);
        var endsInParts = end > due && await HasItemEndingBefore(end, tree, slicer);
        var delta = await writes.End(key, tree, slicer);

        // Only now, because the work may be aborted during a pause.
        queues.Ended.Remove(key);
        Expiring.Remove(key);
        if (end > due) durable.Keys.LookAgainAt(key, end);
        var rest = pending.TreeOf(key);

        // The end of a part returns to the order with the next round. Until then, eviction can go on to the other keys.
        if (endsInParts || (!rest.IsEmpty && due <= time())) queues.AddWithNotes(key);
        var freed = KeyTable.BytesOf(key, tree) - KeyTable.BytesOf(key, rest);
        return (delta, delta is null ? 0 : Math.Min(freed, durable.Keys.PackedBytesOf(key) ?? freed), eviction);
    }

    /// <summary>Frees what is kept for a key that had these items, without waiting for the time when it would have expired.</summary>
    public void NoteDeleted(Key key, ItemTree before)
    {
        foreach (var workspace in writes.Workspaces.All) workspace.Forget(key);
        if (before.IsEmpty || !before.CanExpire || AreQueuesAhead || !pending.TreeOf(key).IsEmpty) return;
        Expiring.Remove(key);
        queues.Ended.Remove(key);
    }

    /// <summary>The disk has refused the pending batches. Keys that they would have deleted must be looked at again.</summary>
    public void RecallPending()
    {
        foreach (var key in pending.ChangedKeys)
        {
            if (durable.EntryOf(key) is { IsCold: true } or { InMemory: { IsEmpty: false, CanExpire: true } }) Expiring.Add(key, 0);
        }
    }

    private void NoteExpired(Key key, ItemTree tree, long now, List<FoundExpiry>? found)
    {
        feed.NoteExpired(key);
        if (Ends.ExpiryOf(key, tree, now) is { } expiry) found?.Add(new FoundExpiry(key, expiry, now));
    }

    /// <summary>When a key ends, or earlier if one of its covers does; 0 if it has no value.</summary>
    private long NextEndOf(ItemTree tree, long now) => tree.CanExpire && KeyNotes.Of(tree, durable.Table, now) is { } notes
        ? Math.Min(ValueReader.EndOf(tree, notes), notes.Covers?.NextEnd ?? Lifespan.Never)
        : Lifespan.Never;

    private async Sliced<bool> HasItemEndingBefore(long end, ItemTree tree, Slicer slicer)
    {
        if (KeyNotes.Of(tree, durable.Table, time()) is not { } notes) return false;
        foreach (var slice in tree.Slices(slicer.SliceBytes))
        {
            foreach (ref readonly var item in slice)
            {
                if (ItemPath.IsOfValue(item.Path) && notes.EndOf(item) < end) return true;
            }

            await slicer.Visit(slice.ByteCount);
        }

        return false;
    }

    private Func<Sliced<bool>> DamageCheckOf(Key key, Slicer slicer) => () => views.IsUndamaged(key, slicer);

    /// <summary>Deletes what is settled in one key, and queues the key if more must be deleted later.</summary>
    /// <returns>The delta, and the key's time in the queue; null if it need not be queued.</returns>
    private async Sliced<(Delta? Delta, long? DueAt)> StageSettled(Key key, bool deletes, Slicer slicer)
    {
        var tree = writes.Start(key);
        if (tree.IsEmpty || Aliases.IsAllOf(tree)) return default;
        var isUndamaged = deletes ? DamageCheckOf(key, slicer) : null;
        var (dueAt, firstEnd) = await settled.Delete(key, tree, time(), isUndamaged, slicer);
        if (!writes.IsDeltaEmpty && (dueAt is not null || !deletes)) dueAt = 0;
        if (dueAt is not null) queues.AddWithNotes(key);
        else if (writes.IsDeltaEmpty && tree.CanExpire) durable.Keys.LookAgainAt(key, NextEndOf(tree, time()));

        // A write that has survived a concurrent delete keeps its own expiry, which no record of the key shows.
        if (firstEnd < durable.Keys.EndOf(key)) Expiring.Add(key, firstEnd);
        return (deletes ? await writes.End(key, tree, slicer) : null, dueAt);
    }
}
