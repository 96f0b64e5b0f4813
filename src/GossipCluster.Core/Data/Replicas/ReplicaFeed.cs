using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>Reports the durable changes of a replica to a change feed. Without a watcher, a change costs a comparison with null.</summary>
internal sealed class ReplicaFeed(DurableState durable, Func<long> now)
{
    // Keys that were reported as expired, and still have items here.
    private readonly HashSet<Key> _expired = [];
    private Action<Key>? _changed;

    public bool IsWatched => _changed is not null;

    /// <summary>Null without a watcher.</summary>
    public FeedJournal? Journal { get; private set; }

    /// <summary>Starts to report each key that takes in durable changes, and to remember the keys of the latest dots.</summary>
    /// <param name="changed">Called after the items have changed, perhaps before the clock has. Must not change the replica.</param>
    /// <param name="entriesMax">The number of ranges of dots to remember.</param>
    public void Watch(Action<Key> changed, int entriesMax) => (_changed, Journal) = (changed, new FeedJournal(entriesMax));

    public void Unwatch()
    {
        (_changed, Journal) = (null, null);
        _expired.Clear();
    }

    /// <summary>The keys that have changed since a clock, including keys that no longer exist. Renamed dots are not a change.</summary>
    /// <returns>Null if the replica can no longer tell, because the clock is too old.</returns>
    public IReadOnlyCollection<Key>? ChangedSince(DotSet known)
    {
        var missing = durable.Clock.ToSet().Except(durable.Table.Resolve(known));

        // That a key expires is no change of its items. A reader may not know it yet.
        var keys = new HashSet<Key>(_expired);
        var unlogged = missing.Intersect(durable.Log.Unlogged.ToSet());
        if (!unlogged.IsEmpty && Journal?.TryFind(unlogged, keys) != true) return null;
        foreach (var entry in durable.Log.EntriesOf(missing.Except(unlogged)))
        {
            if (entry is null) return null;
            if (entry.IdCompaction is null) keys.Add(entry.Key);
        }

        return keys;
    }

    /// <summary>Lists some of the existing keys. Repeated calls list every key that exists during the whole walk.</summary>
    /// <param name="position">0 for the first step, then the <paramref name="next"/> of the previous step.</param>
    /// <param name="next">The position of the next step; null after the last one.</param>
    public IEnumerable<Key> KeysFrom(ulong position, out ulong? next)
    {
        var step = durable.Keys.Walk(position, out _, out var after);
        next = after >= KeyTable.WalkEnd ? null : after;
        return step.Select(entry => entry.Key);
    }

    /// <summary>The state of a key for readers of the feed. Without a value, it has items only if the key has expired.</summary>
    public async Sliced<ItemTree> ReportedTreeOf(Key key, Slicer slicer)
    {
        var hasExpired = _expired.Contains(key);
        var tree = await CondensedKey.VisibleOf(durable.TreeOf(key), durable.Table, now(), slicer);
        return hasExpired || ValueReader.Exists(tree, durable.Table, now: 0) ? tree : ItemTree.Empty;
    }

    /// <summary>The present state of a key for somebody who only wants its value. It cannot be joined with others.</summary>
    public async Sliced<Record> ValueStateOf(Key key, Slicer slicer)
    {
        var clock = durable.Clock.ToSet();
        return await KeyStates.ForReader(key, await ReportedTreeOf(key, slicer), clock, durable.Table, slicer);
    }

    public void NoteExpired(Key key)
    {
        if (_changed is not null && _expired.Add(key)) _changed(key);
    }

    /// <summary>Reports a change, unless it only deletes a key that was reported as expired.</summary>
    public void NoteChange(Key key, ItemTree tree)
    {
        if (_changed is null) return;
        var isKnown = _expired.Contains(key) && !ValueReader.Exists(tree, durable.Table, now());
        if (!isKnown || tree.IsEmpty) _expired.Remove(key);
        if (!isKnown) _changed(key);
    }

    public void NoteDots(LogEntry entry, Batch batch)
    {
        if (_changed is null) return;

        // An element that was added and removed elsewhere changes nothing here. But a reader may have received it from another replica.
        if (!batch.Changes.ContainsKey(entry.Key)) _changed(entry.Key);
        foreach (var range in entry.Ranges) Journal!.Add(entry.Key, durable.Table[range.Slot], range.First, range.Last);
    }
}
