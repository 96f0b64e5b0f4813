using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Documents.Indexes;
using GossipCluster.Documents.Queries;

namespace GossipCluster.Documents.Shards;

/// <summary>Finds one page of a query by reading all its candidates (docs/design.md#queries).</summary>
/// <remarks>
/// <code>
///   scan the indexes --> read the candidates --> page full, or no more entries --> answer
///          ^                     |
///          +--- too few match ---+
/// </code>
/// A key is read once, and takes the first position that its value gives it. That need not be the position of its entry. A match is
/// returned only when all candidates before it have been read. In an atomic bucket, a deciding read comes first. Its clock tells which
/// indexes have all earlier decisions.
/// <para>
/// This strategy serves a range of one pointer or of keys: for other data types than documents, with <c>decide=all</c>, and while replicas
/// differ by more than their logs show. A replica that has missed a write still has the entry of the old value, so only a read can decide
/// whether a key matches. Outdated entries and expired keys cost reads that return nothing. A cursor is a position in the index, so it
/// needs no state.
/// </para>
/// <para>
/// Each value of a merged key is in the index of some replica, except the sum of concurrent increments. So a replica with sums also sends
/// its clock. If no clock includes all others, the replicas name the keys that their logs show beyond the greatest clock, and these keys
/// are read too. If a log no longer has these changes, the query waits for a sync.
/// </para>
/// <para>
/// In an atomic bucket, a quorum of replicas would not be enough. It can lack a decision if it is in another region, or if one of its
/// replicas runs on an old copy of its disk.
/// </para>
/// </remarks>
internal sealed class PageCoordination : QueryStrategy
{
    // The clock of a deciding read can include a plain write that only its proposer has. If that node dies, no replica reaches the clock.
    private static readonly TimeSpan DecideAgainAfter = TimeSpan.FromSeconds(1);

    private readonly Query _query;
    private readonly QueryFilter _filter;
    private readonly IndexRules _rules;
    private readonly PositionRange _range;
    private readonly PageMatches _matches;
    private readonly Queue<IndexEntry> _unplaced = [];
    private readonly Queue<IndexEntry> _entries = [];
    private readonly List<(Key Key, IndexEntry Entry)> _reading = [];
    private readonly HashSet<Key> _seen = [];
    private QueryReply? _failure;
    private DotSet? _decided;
    private bool _mayDecideAgain;
    private bool _isPartial;
    private bool _hasAllEntries;
    private int _takenCount;

    // The position of the last entry that was taken for a read.
    private byte[]? _reached;

    public PageCoordination(Query query, IndexRules rules)
    {
        _query = query;
        _filter = query.Filter!;
        _rules = rules;
        var all = _filter.Positions(query.IsDescending);
        _range = query.After is { } cursor ? all.After(cursor) : all;
        _matches = new PageMatches(query, all.Order);
    }

    public override QueryCost Cost => new(_takenCount, _seen.Count);

    private bool NeedsDecisions => _query.Bucket.IsAtomic && _decided is null && _rules.DecidesFirst;

    /// <summary>One entry more than the page shows whether it is the last. The more candidates fail, the more are fetched.</summary>
    private IndexSelection Selection => new(
        _query.Bucket, _filter.Index, _reached is null ? _range : _range.After(_reached),
        Math.Min(IndexSelection.LimitMax, _query.Limit + 1 + _takenCount));

    public override QueryStep Next(TimeSpan elapsed)
    {
        var left = _query.Timeout - elapsed;
        if (left <= TimeSpan.Zero && UnreadLongArray() is { } key) _failure = QueryFailures.SlowLongArrays(key.Name);
        if ((_failure ?? TryFinish(elapsed)) is { } reply) return new QueryStep.Answer(reply);

        if (left <= TimeSpan.Zero) return new QueryStep.Answer(QueryFailures.TimedOut);
        if (NeedsDecisions) return ReadOf([_query.Bucket.HiddenSibling([])], left);
        if (_unplaced.Count + _entries.Count == 0) return BeginScan(left);

        TakeCandidates();
        return ReadOf(_reading.Select(candidate => candidate.Key), left);
    }

    public override void Scanned(IEnumerable<ScanResult> ofShards)
    {
        var selection = Selection;
        var all = new ScanResult(selection, _rules);
        foreach (var result in ofShards) all.Add(result);

        if (_mayDecideAgain && all.Failure is { Obstacle: QueryObstacle.SlowReplicas } or QueryReply.Building)
        {
            _decided = null;
            _reading.Clear();
            return;
        }

        _failure = all.Failure;
        _isPartial |= all.IsPartial;
        _hasAllEntries = all.Entries.Count < selection.Limit;
        foreach (var (position, bytes) in all.Unplaced) _unplaced.Enqueue(new IndexEntry(position, bytes));
        foreach (var entry in all.Entries) _entries.Enqueue(entry);
    }

    public override void Read(IReadOnlyList<ReadReply> replies)
    {
        if (NeedsDecisions) NoteDecisions(replies[0]);
        foreach (var ((key, entry), reply) in _reading.Zip(replies))
        {
            if (reply is ReadReply.Found found) Place(key, entry, found);
            else if (reply is not ReadReply.NotFound) _failure = new QueryReply.ReadFailed(reply);
        }
    }

    private QueryStep.Scan BeginScan(TimeSpan left)
    {
        _mayDecideAgain = _decided is not null && left > 2 * DecideAgainAfter;
        var timeout = _mayDecideAgain ? DecideAgainAfter : left;
        return new QueryStep.Scan(Selection, _query.Quorum, _query.NeedsMajority, timeout) { Decided = _decided };
    }

    private QueryStep.Read ReadOf(IEnumerable<Key> keys, TimeSpan timeout) =>
        new([.. keys.Select(key => new ReadCommand(key, _query.Quorum) { Timeout = timeout })]);

    /// <summary>The key of the bucket itself never has a value.</summary>
    private void NoteDecisions(ReadReply reply)
    {
        if (reply is ReadReply.NotFound read) _decided = read.Clock;
        else _failure = new QueryReply.ReadFailed(reply);
    }

    private Key? UnreadLongArray() =>
        _reached is null && _unplaced.TryPeek(out var entry) && PositionRange.LongArrays.Contains(entry.Position)
            ? IndexPosition.KeyOf(entry.Position, _query.Bucket)
            : null;

    /// <summary>The unplaced keys of a scan are read before its entries, so all matches up to the reached entry are known.</summary>
    private QueryReply.Page? TryFinish(TimeSpan elapsed)
    {
        if (_hasAllEntries && _unplaced.Count + _entries.Count == 0) return PageUpTo(_matches.HasMore ? _matches.End : null);
        if (_reached is null) return null;
        if (_matches.End is { } end && _range.Order.Compare(end, _reached) <= 0) return PageUpTo(end);
        return elapsed >= _query.Timeout / 2 ? PageUpTo(_reached) : null;
    }

    private QueryReply.Page PageUpTo(byte[]? end) =>
        new(_matches.UpTo(end), end is null ? null : QueryCursor.Of(_query, end)) { IsPartial = _isPartial };

    private void TakeCandidates()
    {
        var wanted = Math.Min(ParallelReadsMax, _unplaced.Count + Math.Max(_matches.Room, _seen.Count));
        var bytes = 0L;
        _reading.Clear();
        while (_reading.Count < wanted && bytes < _query.BytesMax && TryTake(out var entry))
        {
            var key = IndexPosition.KeyOf(entry.Position, _query.Bucket);
            if (!_seen.Add(key)) continue;

            _reading.Add((key, entry));
            bytes += entry.Bytes;
        }
    }

    private bool TryTake(out IndexEntry entry)
    {
        if (_unplaced.TryDequeue(out entry)) return true;
        if (!_entries.TryDequeue(out entry)) return false;

        _reached = entry.Position;
        _takenCount++;
        return true;
    }

    private void Place(Key key, IndexEntry entry, ReadReply.Found found)
    {
        var first = _filter.PositionsOf(key, found.Value).Min(_range.Order);
        if (_rules.PositionOf(entry.Position, first) is not { } position || !_range.Contains(position)) return;

        if (_query.ReturnsValues) _matches.Add(position, new QueryMatch(key, found.Value), entry.Bytes);
        else _matches.Add(position, new QueryMatch(key, Value: null), bytes: 0);
    }
}
