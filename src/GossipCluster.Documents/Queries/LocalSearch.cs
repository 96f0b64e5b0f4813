using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;
using GossipCluster.Documents.Indexes;

namespace GossipCluster.Documents.Queries;

/// <summary>Runs a <see cref="SearchTask"/> on replicas of one shard, which have the right values (docs/design.md#queries).</summary>
/// <remarks>
/// An entry of the index is enough for a match, unless its key has several entries, a cut value or an expiry. A search pauses between
/// slices, and ends after a fixed amount of work.
/// </remarks>
/// <param name="task">The task.</param>
/// <param name="sources">The replicas. There is at least one.</param>
/// <param name="now">The time, in milliseconds since 1970 UTC.</param>
/// <param name="slicer">The replicas can change at each pause.</param>
internal sealed class LocalSearch(SearchTask task, List<SearchedIndex> sources, long now, Slicer slicer)
{
    // Each search reads all long arrays before it can begin.
    private const int LongArrayBytesMax = 32 << 20;

    private readonly QueryPlan _plan = task.Plan;
    private readonly CandidateQueue _candidates = new(task);
    private readonly DocumentProbe _probe = new(task.Plan, now, slicer);
    private readonly List<FoundRow> _rows = [];
    private SearchOutcome _outcome;
    private Total _total;
    private long _entryCount;
    private long _readCount;
    private long _rowBytes;
    private long _work;
    private bool _hasUnreadable;

    /// <summary>Keys that the caller reads itself, because these replicas may lack some of their changes.</summary>
    public HashSet<Key> Skipped { get; init; } = [];

    /// <summary>The changes that lie over the only replica; null if there are none.</summary>
    public Drafts? Drafts { get; init; }

    /// <summary>Returns true once the search must end with what it has.</summary>
    public Func<bool> IsLate { get; init; } = () => false;

    /// <summary>The keys that were found to have no value.</summary>
    public List<Key> Gone { get; } = [];

    private bool HasRoom => _rows.Count < task.Limit && _rowBytes < task.BytesMax && _work < sources[0].Index.Rules.SearchBytesMax;

    public async Sliced<Findings> Run()
    {
        var searching = Search();
        var hasPaused = !searching.IsCompleted;
        var findings = await searching;
        var isOutdated = hasPaused && !sources.TrueForAll(source => source.IsCurrent);
        return isOutdated || _hasUnreadable ? Findings.NotReady : findings;
    }

    private async Sliced<Findings> Search()
    {
        var drafted = DraftedKeys();
        var isCounted = _plan.CountsEntries && task.After is null && drafted.Count + Skipped.Count == 0;
        return (isCounted ? await TryCountEntries() : null) ?? await Walk(drafted);
    }

    /// <summary>Null if some keys need a read.</summary>
    private async Sliced<Findings?> TryCountEntries()
    {
        if (sources is not [{ Index.NeedsReads: false } source]) return null;

        var bucket = ReplicaIndex.PrefixOf(task.Bucket).ToArray();
        var count = 0L;
        foreach (var run in _plan.Path.Runs.Where(run => !run.Positions.IsEmpty))
        {
            var (low, high, _) = run.Positions;
            count += await source.Entries.CountBetween(run.EntryAt(bucket, low), run.EntryAt(bucket, high), slicer);
            await slicer.Visit(Slicer.LookupBytes);
        }

        if (source.Index.NeedsReads) return null;
        return new Findings(SearchOutcome.Found, [], Reached: null, new Total { Count = count }, new QueryCost(count, Reads: 0));
    }

    private async Sliced<Findings> Walk(HashSet<Key> drafted)
    {
        await AddUnindexed(drafted);
        foreach (var run in _plan.Path.Runs)
        {
            _candidates.Add(run, sources);
            await slicer.Visit(sources.Count * Slicer.LookupBytes);
        }

        _work = 0;
        byte[]? reached = null;
        while (!_candidates.IsEmpty && _outcome == SearchOutcome.Found && HasRoom && !_hasUnreadable)
        {
            var candidate = _candidates.Take();
            _entryCount++;

            // A document with an array can have one position in several runs.
            if (!candidate.Position.AsSpan().SequenceEqual(reached)) await Examine(candidate, drafted);
            reached = candidate.Position;

            var pause = Spend(Slicer.LookupBytes);
            await pause;
            if ((!pause.IsCompleted || _readCount > 0) && IsLate()) break;
        }

        return new Findings(_outcome, _rows, _candidates.IsEmpty ? null : reached, _total, new QueryCost(_entryCount, _readCount));
    }

    private HashSet<Key> DraftedKeys()
    {
        if (Drafts is not { Deltas.Count: > 0 } || !sources[0].Index.Rules.SearchesDrafts) return [];

        var keys = Drafts.Deltas.Select(delta => delta.Key);
        return [.. keys.Where(key => !key.IsHidden && key.Flat.StartsWith(task.Bucket.BucketPrefix))];
    }

    private async Sliced AddUnindexed(HashSet<Key> drafted)
    {
        foreach (var key in drafted) await Place(key, sources[0]);

        _work = 0;
        foreach (var source in sources.Where(source => source.Index.HasLongArrays))
        {
            foreach (var key in source.Index.LongArraysOf(task.Bucket))
            {
                await Place(key, source);
                if (_work <= LongArrayBytesMax) continue;

                if (_outcome == SearchOutcome.Found) _outcome = SearchOutcome.TooManyLongArrays;
                return;
            }
        }
    }

    private async Sliced Place(Key key, SearchedIndex source)
    {
        if (await Read(key, source) is not { } tree) return;

        var excerpt = await ExcerptOf(key, tree, source);
        if (PositionOf(key, excerpt) is { } position) _candidates.Add(key, position, source);
        await Spend(_probe.WorkOf(tree, excerpt));
    }

    private async Sliced Examine(Candidate candidate, HashSet<Key> drafted)
    {
        if (!_plan.AllowsKey(candidate.Name.Span) || IsIn(Skipped, candidate)) return;

        var isShown = candidate.IsFresh && !candidate.Source.Index.NeedsRead(candidate.Name.Span, task.Bucket) && !IsIn(drafted, candidate);
        if (isShown && !_plan.AllowsFields(candidate.Entry.Span)) return;

        var isMatch = isShown && !_plan.ReadsToTest;
        if (!isMatch || task.ReturnsValues || _plan.Summed is not null) await ReadAndAdd(candidate, isMatch);
        else if (_plan.IsTotal) _total = _total with { Count = _total.Count + 1 };
        else _rows.Add(new FoundRow(candidate.Position, KeyOf(candidate), Json: default));
    }

    private async Sliced ReadAndAdd(Candidate candidate, bool isMatch)
    {
        var key = KeyOf(candidate);
        if (await Read(key, candidate.Source) is not { } tree) return;

        var excerpt = isMatch && _plan.Summed is null ? default : await ExcerptOf(key, tree, candidate.Source);
        if (isMatch || candidate.Position.AsSpan().SequenceEqual(PositionOf(key, excerpt)))
            Add(await RowOf(new FoundRow(candidate.Position, key, Json: default), tree, candidate.Source.Durable), excerpt);
        await Spend(_probe.WorkOf(tree, excerpt));
    }

    /// <summary>Many replicas search for one page of a plain bucket, and most of their large values would not be on it.</summary>
    private async Sliced<FoundRow> RowOf(FoundRow match, ItemTree tree, DurableState replica)
    {
        if (!task.ReturnsValues || DocumentProbe.TypeOf(tree) is not { } type) return match;

        var isLarge = tree.ByteCount > Math.Max(task.BytesMax, replica.Options.LargeKeyBytes);
        if (isLarge && Drafts is null) return match with { Bytes = tree.ByteCount };
        if (!LargeBytes.HasRoomFor(tree.ByteCount, copies: 1))
        {
            _outcome = SearchOutcome.NoMemory;
            return match;
        }

        return new FoundRow(match.Position, match.Key, await type.ReadJson(tree, replica.Table, now, slicer));
    }

    private void Add(FoundRow row, ReadOnlyMemory<byte> excerpt)
    {
        if (_plan.IsTotal && _plan.TotalOf(excerpt) is { } part)
        {
            _total = _total.Plus(part);
            return;
        }

        if (_plan.IsTotal) _outcome = SearchOutcome.NotANumber;
        _rows.Add(row);
        _rowBytes += row.Bytes;
    }

    private byte[]? PositionOf(Key key, ReadOnlyMemory<byte> excerpt)
    {
        if (!_probe.IsTooLarge(excerpt)) return _probe.PositionOf(key, excerpt);

        _outcome = SearchOutcome.TooManyTests;
        _rows.Clear();
        _rows.Add(new FoundRow([], key, Json: default));
        return null;
    }

    private async Sliced<ReadOnlyMemory<byte>> ExcerptOf(Key key, ItemTree tree, SearchedIndex source)
    {
        if (DocumentProbe.TypeOf(tree) is not { } type) return default;

        var excerpt = await _probe.Read(tree, type, source.Durable.Table);
        if (excerpt.Json.IsEmpty) Gone.Add(key);
        return excerpt.Json;
    }

    /// <summary>Returns the items that the key has now; null if it is cold and the disk has failed.</summary>
    private async Sliced<ItemTree?> Read(Key key, SearchedIndex source)
    {
        _readCount++;
        var items = await source.Durable.Cold.Load(Drafts?.EntryOf(key) ?? source.Durable.EntryOf(key), slicer);
        _hasUnreadable |= items is null;
        return items;
    }

    private bool IsIn(HashSet<Key> keys, in Candidate candidate) => keys.Count > 0 && keys.Contains(KeyOf(candidate));

    private Key KeyOf(in Candidate candidate) => IndexPosition.KeyNamed(candidate.Name.Span, task.Bucket);

    private Slicer.Pause Spend(long bytes)
    {
        _work += bytes;
        return slicer.Visit(bytes);
    }
}
