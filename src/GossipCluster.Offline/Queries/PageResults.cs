using System.Text.Json;
using GossipCluster.Client;
using GossipCluster.Json.Conditions;

namespace GossipCluster.Offline.Queries;

/// <summary>Keeps the first matches after a cursor, in whichever order they are found. One more tells whether a page follows.</summary>
internal sealed class PageResults(ResultOrder order, int size, string? cursor)
{
    private readonly byte[][]? _after = string.IsNullOrEmpty(cursor) ? null : order.PositionOf(cursor);
    private readonly SortedList<byte[][], Candidate> _first = new(order);

    /// <summary>The values of the first part of the order that the cursor has not passed.</summary>
    public ValueSet RemainingValues => _after switch
    {
        null => ValueSet.All,
        _ when order.First.Descends => ValueSet.Between(IndexValue.Missing, ValueSet.After(_after[0])),
        _ => ValueSet.Between(_after[0], [IndexValue.Text + 1]),
    };

    public bool StartsAfter(byte[][] position) => _after is not null && order.Compare(position, _after) < 0;

    public bool EndsBefore(byte[][] position) => _first.Count > size && order.Compare(position, _first.GetKeyAtIndex(size)) > 0;

    public void Add(Candidate match)
    {
        var position = order.PositionOf(match);
        if (EndsBefore(position) || (_after is not null && order.Compare(position, _after) <= 0)) return;

        if (_first.Count > size) _first.RemoveAt(size);
        _first.Add(position, match);
    }

    public QueryPage<JsonElement> ToPage() => new(
        [.. _first.Values.Take(size).Select(match => new Found<JsonElement>(match.Key, match.Json))],
        _first.Count > size ? order.CursorOf(_first.GetKeyAtIndex(size - 1)) : null);
}
