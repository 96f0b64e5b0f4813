namespace GossipCluster.Documents.Shards;

/// <summary>The first matches that a query has found, in order. It keeps no more than fit into the page.</summary>
internal sealed class PageMatches(Query query, IComparer<byte[]> order)
{
    private readonly SortedList<byte[], (QueryMatch Match, int Bytes)> _matches = new(order);
    private long _bytes;

    /// <summary>How many more matches the page can have.</summary>
    public int Room => _bytes >= query.BytesMax ? 0 : query.Limit - _matches.Count;

    /// <summary>True if a match did not fit.</summary>
    public bool HasMore { get; private set; }

    /// <summary>The position of the last match, if the page is full.</summary>
    public byte[]? End => Room == 0 ? _matches.Keys[^1] : null;

    public void Add(byte[] position, QueryMatch match, int bytes)
    {
        _matches.Add(position, (match, bytes));
        _bytes += bytes;
        while (_matches.Count > query.Limit || _bytes - _matches.Values[^1].Bytes >= query.BytesMax)
        {
            _bytes -= _matches.Values[^1].Bytes;
            _matches.RemoveAt(_matches.Count - 1);
            HasMore = true;
        }
    }

    /// <summary>Moves the match with the same key, or removes it if there is no position. All others stay.</summary>
    public void Replace(QueryMatch match, byte[]? position)
    {
        var (place, old) = _matches.Values.Index().First(one => one.Item.Match.Key == match.Key);
        _matches.RemoveAt(place);
        if (position is null) _bytes -= old.Bytes;
        else _matches.Add(position, (match, old.Bytes));
    }

    /// <summary>The matches up to and including a position; all of them for null.</summary>
    public QueryMatch[] UpTo(byte[]? end) =>
        [.. _matches.TakeWhile(one => end is null || order.Compare(one.Key, end) <= 0).Select(one => one.Value.Match)];
}
