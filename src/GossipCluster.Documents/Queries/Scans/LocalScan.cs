using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using GossipCluster.Documents.Indexes;

namespace GossipCluster.Documents.Queries.Scans;

/// <summary>Answers a query that no index fits, from replicas of one shard that have the right values (docs/design.md#queries).</summary>
/// <remarks>
/// The order and the cursors of a scan follow from the query alone. So each replica can choose by itself how it finds its candidates:
/// by the listed keys, along an index with the order, from the smallest <see cref="Lookup"/>, or among all its keys.
/// </remarks>
/// <param name="task">The task.</param>
/// <param name="sources">The replicas.</param>
/// <param name="now">The time, in milliseconds since 1970 UTC.</param>
/// <param name="slicer">The replicas can change at each pause.</param>
internal sealed class LocalScan(SearchTask task, IReadOnlyList<Moment> sources, long now, Slicer slicer)
{
    // So many keys of other buckets count as one document.
    private const int OtherKeysPerDocument = 16;

    private readonly QueryPlan _plan = task.Plan;
    private readonly ScanMatches _matches = new(task, now, slicer);
    private readonly Lookups _lookups = new(task.Plan.Condition, task.Bucket, slicer);
    private readonly IndexNeeds _needs = new(task.Plan.Condition);
    private readonly Dictionary<string, bool> _hasOrder = new(StringComparer.Ordinal);

    // An index can name a key several times. A page takes that, but a total must not count it again.
    private readonly HashSet<Key> _counted = [];
    private Findings? _failure;
    private long _entryCount;
    private long _otherKeyCount;

    /// <summary>Keys that the caller reads itself, because these replicas may lack some of their changes.</summary>
    public HashSet<Key> Skipped { get; init; } = [];

    /// <summary>The most documents that it reads.</summary>
    public required long Budget { get; init; }

    /// <summary>Returns true once the caller has stopped waiting.</summary>
    public Func<bool> IsLate { get; init; } = () => false;

    private long Spent => _matches.ReadCount + (_otherKeyCount / OtherKeysPerDocument);

    public async Sliced<Findings> Run()
    {
        foreach (var source in _plan.Path.IsEmpty ? [] : sources)
        {
            if (MayGoOn(source)) await Scan(source);
        }

        var findings = _failure ?? _matches.Failure ?? await _matches.Finish();
        if (Spent > Budget) findings = new Findings(SearchOutcome.OverBudget, []);
        return sources.Any(source => source.IsLost) ? Findings.NotReady : findings with { Cost = new QueryCost(_entryCount, Spent) };
    }

    private bool MayGoOn(Moment source)
    {
        if (source.IsLost || IsLate()) _failure ??= Findings.NotReady;
        return _failure is null && _matches.Failure is null && Spent <= Budget;
    }

    private async Sliced Scan(Moment source)
    {
        if (_lookups.ListedKeys is { } listed)
        {
            await TestAll(listed, source);
            return;
        }

        List<SearchedIndex> indexes = [];
        foreach (var index in ReplicaIndexes.Of(source.Durable))
        {
            if (index.IsBuilt && index.Definition.Type == task.Bucket.Type) indexes.Add(new SearchedIndex(source.Durable, index));
        }

        var keyCount = source.Durable.Keys.Count;
        var lookup = await _lookups.SmallestAmong(indexes);
        if (await TryInOrder(indexes, lookup?.EntryCount ?? keyCount, source)) return;

        // A total remembers the keys that an index gives it. So it needs less memory without one that has most of them.
        if (lookup is null || lookup.EntryCount > keyCount / (_plan.IsTotal ? 2 : 1)) await WalkKeys(source);
        else await Follow(lookup, source);
    }

    /// <summary>The matches can all be at the far end. So it gives up after as many entries as the alternative would take.</summary>
    private async Sliced<bool> TryInOrder(List<SearchedIndex> indexes, long entriesMax, Moment source)
    {
        var index = _plan.IsTotal ? null : indexes.Where(HasOrder).MinBy(one => one.Index.Shape.Parts.Count);
        if (index is null || entriesMax == 0) return false;

        var walk = new OrderedWalk(index, _plan.Path);
        var reader = new RunReader(walk.Path, ReplicaIndex.PrefixOf(task.Bucket).ToArray());
        var lastEntry = _entryCount + entriesMax;
        foreach (var run in walk.RunsFrom(task.After))
        {
            foreach (var (entry, position, _) in reader.Read(index, run))
            {
                if (_matches.Cut is { } cut && walk.IsBeyond(position, cut)) break;
                if (_entryCount == lastEntry || !MayGoOn(source)) return false;

                await TestEntry(entry, index, source);
            }
        }

        await TestUnindexed([index], source);
        return true;
    }

    private bool HasOrder(SearchedIndex source)
    {
        var shape = source.Index.Shape;
        if (!_hasOrder.ContainsKey(shape.Name)) _hasOrder[shape.Name] = OrderedWalk.Fits(shape, _plan.Path.Shape) && _needs.AreAllIn(shape);
        return _hasOrder[shape.Name];
    }

    private async Sliced Follow(Lookup lookup, Moment source)
    {
        _counted.Clear();
        foreach (var (index, path) in lookup.Parts)
        {
            var reader = new RunReader(path, ReplicaIndex.PrefixOf(task.Bucket).ToArray());
            foreach (var (entry, _, _) in path.Runs.SelectMany(run => reader.Read(index, run)))
            {
                if (!MayGoOn(source)) return;
                await TestEntry(entry, index, source);
            }
        }

        await TestUnindexed(lookup.Parts.Select(part => part.Source).Distinct(), source);
    }

    private async Sliced TestEntry(ReadOnlyMemory<byte> entry, SearchedIndex index, Moment source)
    {
        _entryCount++;
        var shape = index.Index.Shape;
        await TestOnce(IndexPosition.KeyNamed(shape.Skip(entry.Span, shape.Parts.Count), task.Bucket), source);
    }

    /// <summary>Tests the keys whose entries do not show what they had at the moment.</summary>
    private async Sliced TestUnindexed(IEnumerable<SearchedIndex> indexes, Moment source)
    {
        List<Key> keys = [.. indexes.SelectMany(index => index.Index.LongArraysOf(task.Bucket)), .. source.ChangedKeys];
        await TestAll(keys, source);
    }

    private async Sliced TestAll(List<Key> keys, Moment source)
    {
        foreach (var key in keys)
        {
            if (!MayGoOn(source)) return;
            await TestOnce(key, source);
        }
    }

    private async Sliced TestOnce(Key key, Moment source)
    {
        var entry = source.Has(key) && IsWanted(key) ? source.EntryOf(key) : default;
        if (!entry.IsEmpty && (!_plan.IsTotal || _counted.Add(key))) await Test(key, await source.Durable.Cold.Load(entry, slicer), source);
        await slicer.Visit(Slicer.LookupBytes);
    }

    /// <summary>The items are null if the key is cold and the disk has failed.</summary>
    private Sliced Test(Key key, ItemTree? items, Moment source)
    {
        if (items is { } tree) return _matches.Test(key, tree, source);

        _failure ??= Findings.NotReady;
        return default;
    }

    private async Sliced WalkKeys(Moment source)
    {
        for (var position = 0UL; position < KeyTable.WalkEnd && MayGoOn(source);)
        {
            var table = source.Durable.Keys.Walk(position, out _, out var next);
            var documents = source.DocumentsAmong(table, position, next);
            var otherCount = Math.Max(0, table.Count - documents.Count);
            _otherKeyCount += otherCount;
            position = next;
            await slicer.Visit((1L + otherCount) * Slicer.LookupBytes);

            var rows = new RowsAhead(source.Durable.Cold);
            if (source.Durable.Keys.ColdCount > 0) rows.Plan(documents.Where(entry => IsWanted(entry.Key)));
            foreach (var entry in documents)
            {
                if (!MayGoOn(source)) return;
                if (IsWanted(entry.Key)) await Test(entry.Key, await rows.ItemsOf(entry, slicer), source);
                else await slicer.Visit(Slicer.LookupBytes);
            }
        }
    }

    private bool IsWanted(Key key) => _plan.AllowsKey(key.NameBytes) && (Skipped.Count == 0 || !Skipped.Contains(key));
}
