using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Documents.Data;
using GossipCluster.Documents.Indexes;
using GossipCluster.Documents.Queries;

namespace GossipCluster.Documents.Shards;

/// <summary>Answers a query of a plain bucket from one replica of each partition (docs/design.md#queries).</summary>
/// <remarks>
/// <code>
///   survey the clocks --> read the named keys --> search the greatest replicas --> answer
///                                                   ^                       |
///                                                   +--- some have more ----+
/// </code>
/// The replica with the greatest clock has all that a read quorum has, except for the keys that the others have named.
/// <para>Equal clocks travel as hashes, and queries that wait for the same index share a survey.</para>
/// </remarks>
internal sealed class SurveyedSearch(Query query, QueryPlan plan) : QueryStrategy
{
    private const int UnevenDocuments = 1_000;

    private readonly Queue<(Key Key, int Bytes)> _named = [];
    private readonly List<Key> _reading = [];

    // The matches whose values were too large to be sent in vain.
    private readonly HashSet<Key> _large = [];
    private List<SearchSource> _searching = [];
    private SearchResults? _results;
    private QueryReply.Page? _page;
    private QueryReply? _failure;
    private QueryCost _cost;
    private int _partitionCount;
    private bool _isPartial;

    public override QueryCost Cost => _cost;

    private IEnumerable<Key> UnreadKeys => _page!.Matches.Select(match => match.Key).Where(_large.Contains);

    public override QueryStep Next(TimeSpan elapsed)
    {
        var left = query.Timeout - elapsed;
        if ((_failure ?? _results?.Failure) is { } failure) return new QueryStep.Answer(failure);
        if (_named.Count == 0) _page ??= _results?.TryFinish(isLate: elapsed >= query.Timeout / 2);
        if (_page is not null && !UnreadKeys.Any()) return new QueryStep.Answer(_page with { IsPartial = _isPartial });
        if (left <= TimeSpan.Zero) return new QueryStep.Answer(QueryFailures.TimedOut);
        if (_results is null) return Survey(left);
        if (_page is not null) return ReadOf(UnreadKeys, left);
        if (_named.Count > 0) return ReadOf(TakeNamed(), left);

        // If a node stays silent, there is time to begin again without it. A scan may need that time.
        _searching = _results.NextSources();
        return new QueryStep.Search(_searching.ConvertAll(OrderFor), plan.IsScan ? left : left / 2);
    }

    public override void Scanned(IEnumerable<ScanResult> ofShards)
    {
        List<SearchSource> sources = [];
        Ring? ring = null;
        foreach (var survey in ofShards)
        {
            _failure ??= survey.Failure;
            _isPartial |= survey.IsPartial;
            ring = survey.Ring;

            var named = survey.Unplaced.Select(one => (Key: IndexPosition.KeyOf(one.Key, query.Bucket), Bytes: one.Value)).ToList();
            foreach (var candidate in named.Where(one => plan.AllowsKey(one.Key.NameBytes))) _named.Enqueue(candidate);

            var skipped = named.ConvertAll(one => one.Key);
            sources.AddRange(survey.Greatest.Select(group => new SearchSource(group.Key.Node, group.Value, skipped)));
        }

        if (_failure is not null) return;

        _partitionCount = sources.Sum(source => source.Partitions.Count);
        if (!plan.IsTotal) _results = new PageResults(query, sources);
        else _results = plan.IsScan ? new ScanTotals(plan, sources) : new TotalResults(query, sources, ring!);
    }

    public override void Read(IReadOnlyList<ReadReply> replies)
    {
        _cost = _cost.Plus(new QueryCost(Entries: 0, replies.Count));
        foreach (var (key, reply) in _reading.Zip(replies))
        {
            var json = reply is ReadReply.Found { Value: DocumentValue document } ? document.Json : default;
            if (reply is not (ReadReply.NotFound or ReadReply.Found)) _failure = new QueryReply.ReadFailed(reply);
            else if (_page is null) Place(key, json);
            else Fill(key, json);
        }
    }

    public override void Searched(IReadOnlyList<Findings> results)
    {
        foreach (var (source, findings) in _searching.Zip(results))
        {
            _cost = _cost.Plus(findings.Cost);
            _failure ??= QueryFailures.Of(findings, plan);
            source.Note(findings);
            _results!.Add(findings);
            _large.UnionWith(findings.Rows.Where(row => row.Bytes > row.Json.Length).Select(row => row.Key));
        }

        if (plan.IsScan && results.Sum(findings => findings.Cost.Reads) > plan.Search.Budget) _failure = new QueryReply.OverBudget();
    }

    private QueryStep.Scan Survey(TimeSpan left)
    {
        var index = plan.Search.Index ?? IndexSelection.NoIndex;
        var nothing = new IndexSelection(query.Bucket, index, new PositionRange([], [], IsDescending: false), Limit: 1);
        return new QueryStep.Scan(nothing, query.Quorum, query.NeedsMajority, left)
        {
            IsSurvey = true,
            WaitsForSync = query.Filter is null,
        };
    }

    private IEnumerable<Key> TakeNamed()
    {
        var bytes = 0L;
        for (var count = 0; count < ParallelReadsMax && bytes < query.BytesMax && _named.TryDequeue(out var named); count++)
        {
            bytes += named.Bytes;
            yield return named.Key;
        }
    }

    private QueryStep.Read ReadOf(IEnumerable<Key> keys, TimeSpan left)
    {
        _reading.Clear();
        _reading.AddRange(keys);
        return new QueryStep.Read(_reading.ConvertAll(key => new ReadCommand(key, query.Quorum) { Timeout = left }));
    }

    private void Fill(Key key, ReadOnlyMemory<byte> json)
    {
        _large.Remove(key);
        _page = ((PageResults)_results!).Fill(new QueryMatch(key, new DocumentValue(json)), plan.PositionOf(key.NameBytes, json));
    }

    private void Place(Key key, ReadOnlyMemory<byte> json)
    {
        if (plan.PositionOf(key.NameBytes, json) is not { } position) return;

        var row = new FoundRow(position, key, query.ReturnsValues ? json : default);
        if (plan.TotalOf(json) is { } total) _results!.AddRead(row, json, total);
        else _failure = QueryFailures.NotANumber(key, plan);
    }

    /// <summary>Keys spread evenly over the partitions. So a source gets a little more than its share of the page.</summary>
    private SearchOrder OrderFor(SearchSource source)
    {
        var share = (double)source.Partitions.Count / _searching.Sum(other => other.Partitions.Count);
        var expected = query.Limit * share;
        var task = query.TaskAfter(source.Reached) with
        {
            // A second round would scan again.
            Limit = plan.IsScan ? query.Limit : Math.Min(query.Limit, (int)(expected + (2 * Math.Sqrt(expected)) + 1)),
            BytesMax = Math.Max(1, (int)(query.BytesMax * share)),
        };
        var address = new ReplicaAddress(query.Quorum.N, source.Partitions[0].Partition);
        var request = new SearchRequest(Call: 0, task, source.Partitions, source.Skipped);
        return new SearchOrder(source.Node, address, request) { Scan = plan.IsScan ? new ScanTerms(BudgetOf(source)) : null };
    }

    /// <summary>Lets a source give up long before it has used the whole budget, but not for an uneven spread of the keys.</summary>
    private long BudgetOf(SearchSource source) =>
        Math.Min(plan.Search.Budget, (2L * plan.Search.Budget * source.Partitions.Count / _partitionCount) + UnevenDocuments);
}
