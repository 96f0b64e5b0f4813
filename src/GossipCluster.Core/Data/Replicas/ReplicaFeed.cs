using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>Reports the durable changes of a replica to a change feed. Without a watcher, a change costs a comparison with null.</summary>
/// <remarks>It reports keys by the names that clients see: see <see cref="Aliases"/>.</remarks>
internal sealed class ReplicaFeed(DurableState durable, Func<long> now)
{
    // Keys that were reported as expired, and still have items here.
    private readonly HashSet<Key> _expired = [];

    // The aliases with which keys were last reported.
    private readonly Dictionary<Key, Key> _aliases = [];
    private Action<Key>? _changed;

    public bool IsWatched => _changed is not null;

    /// <summary>Null without a watcher.</summary>
    public FeedJournal? Journal { get; private set; }

    /// <summary>Gets the changes of a key that was reported as expired, and still has no value.</summary>
    /// <remarks>Another replica may have shown a value in between: a new one and its delete can arrive here together.</remarks>
    public Action<Key>? ExpiredKeyChanged { get; set; }

    /// <summary>Counts the full transfers that brought dots. They do not report a key whose changes cancel each other.</summary>
    public int TransferCount { get; private set; }

    /// <summary>Starts to report each key that takes in durable changes, and to remember the keys of the latest dots.</summary>
    /// <param name="changed">Called after the items have changed, perhaps before the clock has. Must not change the replica.</param>
    /// <param name="entriesMax">The number of ranges of dots to remember.</param>
    public void Watch(Action<Key> changed, int entriesMax) => (_changed, Journal) = (changed, new FeedJournal(entriesMax));

    public void Unwatch()
    {
        (_changed, Journal) = (null, null);
        ExpiredKeyChanged = null;
        _expired.Clear();
        _aliases.Clear();
    }

    /// <summary>The keys that have changed since a clock, including keys that no longer exist. Renamed dots are not a change.</summary>
    /// <returns>Null if the replica can no longer tell, because the clock is too old.</returns>
    public IReadOnlyCollection<Key>? ChangedSince(DotSet known)
    {
        var missing = durable.Clock.ToSet().Except(durable.Table.Resolve(known));

        // That a key expires is no change of its items. A reader may not know it yet.
        var keys = new HashSet<Key>(_expired);
        var unlogged = missing.Intersect(durable.Log.Unlogged.ToSet());
        if (!unlogged.IsEmpty && Journal?.TryFind(unlogged, (key, _, _, _) => keys.Add(key)) != true) return null;
        foreach (var entry in durable.Log.EntriesOf(missing.Except(unlogged)))
        {
            if (entry is null) return null;
            if (entry.IdCompaction is null) keys.Add(entry.Key);
        }

        keys.UnionWith([.. keys.Where(key => key.IsAtomic).SelectMany(key => Aliases.CycleOf(key, durable.InMemory))]);
        return keys;
    }

    /// <summary>Lists some of the existing keys. Repeated calls list every key that exists during the whole walk.</summary>
    /// <param name="position">0 for the first step, then the <paramref name="next"/> of the previous step.</param>
    /// <param name="next">The position of the next step; null after the last one.</param>
    public IEnumerable<Key> KeysFrom(ulong position, out ulong? next)
    {
        var step = durable.Keys.Walk(position, out _, out var after);
        next = after >= KeyTable.WalkEnd ? null : after;
        return step.Select(entry => Aliases.NameOf(entry.Key, entry.InMemory));
    }

    /// <summary>The state of a key for readers of the feed. Without a value, it has items only if the key has expired.</summary>
    public async Sliced<ItemTree> ReportedTreeOf(Key name, Slicer slicer)
    {
        var home = durable.HomeOf(name);
        var hasExpired = _expired.Contains(home);
        var items = durable.ForWholeRead(durable.TreeOf(home), now());
        if (!HasRoomFor(items)) items = Placeholder.For(items, durable.Table, now());

        var tree = await CondensedKey.VisibleOf(items, durable.Table, now(), slicer);
        return hasExpired || ValueReader.Exists(tree, durable.Table, now: 0) ? tree : ItemTree.Empty;
    }

    /// <summary>The present state of a key for somebody who only wants its value. It cannot be joined with others.</summary>
    public async Sliced<Record> ValueStateOf(Key key, Slicer slicer)
    {
        var clock = durable.Clock.ToSet();
        return await KeyStates.ForReader(key, await ReportedTreeOf(key, slicer), clock, durable.Table, slicer);
    }

    /// <summary>The dots that have changed each name since a clock. A name is missing if its dots do not explain its change.</summary>
    public Dictionary<Key, DotSet> DotsSince(DotSet known)
    {
        Dictionary<Key, DotSet> byName = [];
        var dots = durable.Clock.ToSet().Except(durable.Table.Resolve(known));
        if (Journal?.TryFind(dots, Add) != true) return [];

        foreach (var name in byName.Keys.Where(name => _expired.Contains(durable.HomeOf(name)))) byName.Remove(name);
        return byName;

        void Add(Key key, ReplicaId replica, long first, long last)
        {
            var name = key.IsAtomic ? Aliases.NameOf(key, durable.InMemory(key)) : key;
            byName[name] = byName.GetValueOrDefault(name, DotSet.Empty).Union(DotSet.Of(replica, first, last));
        }
    }

    public void NoteTransfer() => TransferCount++;

    public void NoteExpired(Key key)
    {
        if (_changed is not null && _expired.Add(key)) Report(key, durable.InMemory(key));
    }

    /// <summary>Reports a change, unless it only deletes a key that was reported as expired.</summary>
    public void NoteChange(Key key, ItemTree tree)
    {
        if (_changed is null) return;
        var isKnown = _expired.Contains(key) && !ValueReader.Exists(tree, durable.Table, now());
        if (!isKnown || tree.IsEmpty) _expired.Remove(key);
        if (!isKnown || IsRenamed(key, tree)) Report(key, tree);
        else ExpiredKeyChanged?.Invoke(Aliases.NameOf(key, tree));
    }

    /// <summary>Like <see cref="NoteChange"/>. The items of a cold key matter only if it was reported as expired.</summary>
    public void NoteRewritten(Key key) => NoteChange(key, _expired.Contains(key) ? durable.TreeOf(key) : durable.InMemory(key));

    public void NoteDots(LogEntry entry, Batch batch)
    {
        if (_changed is null) return;

        // An element that was added and removed elsewhere changes nothing here. But a reader may have received it from another replica.
        if (!batch.Changes.ContainsKey(entry.Key)) Report(entry.Key, durable.InMemory(entry.Key));
        foreach (var range in entry.Ranges) Journal!.Add(entry.Key, durable.Table[range.Slot], range.First, range.Last);
    }

    private bool IsRenamed(Key key, ItemTree tree) => Aliases.NameOf(key, tree) != _aliases.GetValueOrDefault(key, key);

    /// <summary>A replica that catches up gets the aliases of a cycle one by one. Each can change the home of all its names.</summary>
    private void Report(Key key, ItemTree tree)
    {
        var name = Aliases.NameOf(key, tree);
        _changed!(name);
        if (!IsRenamed(key, tree)) return;

        if (_aliases.Remove(key, out var before)) _changed(before);
        if (name != key) _aliases.Add(key, name);
        foreach (var other in Aliases.CycleOf(key, durable.InMemory)) _changed(other);
    }

    /// <summary>The node may both encode and read the state.</summary>
    private static bool HasRoomFor(ItemTree items) =>
        LargeBytes.HasRoomFor(items.ByteCount, copies: 2 * KeySnapshot.CopiesOfState) || !Placeholder.CanStandFor(items.Type);
}
