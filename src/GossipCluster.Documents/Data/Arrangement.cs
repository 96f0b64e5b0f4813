namespace GossipCluster.Documents.Data;

/// <summary>Runs the moves and inserts of one step, and finds ranks for the elements that they place.</summary>
internal sealed class Arrangement
{
    // Inserts between the two newest elements make ranks longer. At this length, neighbors get new ranks too.
    private const int NumbersMax = 12;
    private const int NumbersAfterSpreading = 4;

    private readonly LinkedList<Row> _rows = new();
    private readonly List<LinkedListNode<Row>> _byIndex;
    private readonly ElementFinder _finder;

    // The row that the next element follows; null if its anchors are missing.
    private LinkedListNode<Row>? _cursor;
    private int _insertCount;

    public Arrangement(List<ArrayElement> elements, ElementFinder finder)
    {
        _finder = finder;
        _rows.AddLast(new Row { Rank = [] });
        _byIndex = elements.ConvertAll(element => _rows.AddLast(new Row { Element = element, Rank = element.Rank }));
        _cursor = _rows.Last;
        _rows.AddLast(new Row { Rank = [] });
    }

    private LinkedListNode<Row> Front => _rows.First!;

    private LinkedListNode<Row> End => _rows.Last!;

    public void Apply(Placement placement)
    {
        if ((placement.After ?? placement.Before) is not null)
            _cursor = Find(placement.After, Front) ?? Find(placement.Before, End)?.Previous;

        if (placement.Moved is { } moved) Move(Find(moved));
        else Insert();
    }

    /// <summary>The rows that need new ranks. The salt keeps them together if another write places elements at the same point.</summary>
    public List<Row> Finish(long salt)
    {
        List<Row> rows = [.. _rows];
        for (var index = 1; index < rows.Count; index++)
        {
            if (rows[index].IsPlaced) index = RankRun(rows, index, salt);
        }

        return rows.FindAll(row => row.IsPlaced);
    }

    /// <summary>Ranks the placed rows that follow each other from this one on. Returns the index behind them.</summary>
    private static int RankRun(List<Row> rows, int first, long salt)
    {
        var end = rows.FindIndex(first, row => !row.IsPlaced);
        var prefix = ElementRank.Between(rows[first - 1].Rank, rows[end].Rank);
        for (var numbersMax = NumbersMax; prefix is null || prefix.Length > numbersMax; numbersMax = NumbersAfterSpreading)
        {
            first = Math.Max(1, first - 1);
            end = rows.FindIndex(Math.Min(end + 1, rows.Count - 1), row => !row.IsPlaced);
            prefix = ElementRank.Between(rows[first - 1].Rank, rows[end].Rank);
        }

        for (var index = first; index < end; index++)
        {
            rows[index].Rank = [.. prefix, salt, index - first];
            rows[index].IsPlaced = true;
        }

        return end;
    }

    private void Move(LinkedListNode<Row>? row)
    {
        if (row is null || _cursor is null || row == _cursor) return;

        _rows.Remove(row);
        _rows.AddAfter(_cursor, row);
        row.Value.IsPlaced = true;
        _cursor = row;
    }

    private void Insert()
    {
        var row = new Row { InsertIndex = _insertCount, Rank = [], IsPlaced = true };
        _insertCount++;
        if (_cursor is null) _rows.AddBefore(End, row);
        else _cursor = _rows.AddAfter(_cursor, row);
    }

    private LinkedListNode<Row>? Find(Anchor? anchor, LinkedListNode<Row> edge) => anchor switch
    {
        null => null,
        { Element: { } selector } => Find(selector),
        _ => edge,
    };

    private LinkedListNode<Row>? Find(ElementSelector selector) => _finder.First(selector) is { } index ? _byIndex[index] : null;

    /// <summary>An element, an insert, or one of the two edges.</summary>
    internal sealed class Row
    {
        public ArrayElement? Element { get; init; }

        /// <summary>For an insert: how many came before it.</summary>
        public int InsertIndex { get; init; }

        public required long[] Rank { get; set; }

        public bool IsPlaced { get; set; }
    }
}
