using System.Text.Json.Nodes;

namespace GossipCluster.Json.Edits;

/// <summary>The order of an array after the moves, inserts and removes of one edit.</summary>
/// <remarks>It is planned before the edit writes anything, because all matches see the array as it was.</remarks>
internal sealed class Arrangement(JsonArray array)
{
    private readonly int _oldCount = array.Count;

    // The positions in the old array. Inserted elements have the numbers after those.
    private readonly List<int> _order = [.. Enumerable.Range(0, array.Count)];
    private readonly List<JsonNode?> _inserted = [];
    private readonly HashSet<int> _removed = [];

    public void Remove(int index) => _removed.Add(index);

    public void Plan(IEnumerable<ArrangeEntry> entries)
    {
        int? cursor = _order.Count;
        foreach (var entry in entries)
        {
            if (entry.After is not null || entry.Before is not null) cursor = Behind(entry.After) ?? InFrontOf(entry.Before);
            cursor = entry.Moved is { } moved ? Move(moved, cursor) : Insert(entry.Inserted, cursor);
        }
    }

    /// <summary>The new elements. Those that the edit has appended meanwhile stay at the end.</summary>
    public JsonNode?[] Result(Func<JsonNode?, JsonNode?> copy) =>
    [
        .. _order.Except(_removed).Select(number => number < _oldCount ? array[number] : copy(_inserted[number - _oldCount])),
        .. array.Skip(_oldCount),
    ];

    private int? Behind(Anchor? anchor) => anchor == Anchor.Edge ? 0 : PositionOf(anchor?.Element) + 1;

    private int? InFrontOf(Anchor? anchor) => anchor == Anchor.Edge ? _order.Count : PositionOf(anchor?.Element);

    private int? PositionOf(ElementMatch? element) => element?.IndexIn(array) is >= 0 and var index ? _order.IndexOf(index) : null;

    private int? Move(ElementMatch element, int? cursor)
    {
        if (cursor is not { } target || PositionOf(element) is not { } position) return cursor;

        var number = _order[position];
        _order.RemoveAt(position);
        if (position < target) target--;
        _order.Insert(target, number);
        return target + 1;
    }

    private int? Insert(JsonNode? element, int? cursor)
    {
        _order.Insert(cursor ?? _order.Count, _oldCount + _inserted.Count);
        _inserted.Add(element);
        return cursor + 1;
    }
}
