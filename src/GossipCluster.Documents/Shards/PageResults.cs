using GossipCluster.Core.Data.Items;
using GossipCluster.Documents.Queries;

namespace GossipCluster.Documents.Shards;

/// <summary>Merges the rows of all sources. A page ends no later than the least position that a source has reached.</summary>
internal sealed class PageResults : SearchResults
{
    private readonly Query _query;
    private readonly List<SearchSource> _sources;
    private readonly IComparer<byte[]> _order;
    private readonly PageMatches _matches;

    // A write can move a key to a later position between two searches.
    private readonly HashSet<Key> _seen = [];
    private byte[]? _end;

    public PageResults(Query query, List<SearchSource> sources)
    {
        _query = query;
        _sources = sources;
        _order = query.Plan!.Path.Order;
        _matches = new PageMatches(query, _order);
        foreach (var source in sources) source.Reached = query.After;
    }

    public override List<SearchSource> NextSources() => _sources.FindAll(MayHaveMore);

    public override void Add(Findings findings)
    {
        foreach (var row in findings.Rows) Add(row);
    }

    public override void AddRead(FoundRow row, ReadOnlyMemory<byte> json, Total total)
    {
        if (FollowsCursor(row.Position)) Add(row);
    }

    public override QueryReply.Page? TryFinish(bool isLate)
    {
        var open = NextSources();
        if (open.Count == 0) return PageUpTo(_matches.HasMore || _sources.Exists(source => !source.HasEnded) ? _matches.End : null);
        return isLate && open.TrueForAll(source => source.HasBegun) ? PageUpTo(open.Select(source => source.Reached!).Min(_order)) : null;
    }

    /// <summary>Gives a match of the finished page its large value. The read can show another version than the search.</summary>
    /// <param name="match">The key with the value that was read.</param>
    /// <param name="position">The position of that value; null if it does not match. Outside the page, the match is left out.</param>
    public QueryReply.Page Fill(QueryMatch match, byte[]? position)
    {
        var isAfterCursor = position is not null && FollowsCursor(position);
        _matches.Replace(match, isAfterCursor ? position : null);
        return PageUpTo(_end);
    }

    private bool FollowsCursor(byte[] position) => _query.After is null || _order.Compare(position, _query.After) > 0;

    private void Add(FoundRow row)
    {
        if (_seen.Add(row.Key)) _matches.Add(row.Position, QueryMatch.Of(row), row.Bytes);
    }

    private bool MayHaveMore(SearchSource source) =>
        !source.HasBegun || (source.Reached is { } reached && (_matches.End is not { } end || _order.Compare(reached, end) < 0));

    private QueryReply.Page PageUpTo(byte[]? end)
    {
        _end = end;
        return new QueryReply.Page(_matches.UpTo(end), end is null ? null : QueryCursor.Of(_query, end));
    }
}
