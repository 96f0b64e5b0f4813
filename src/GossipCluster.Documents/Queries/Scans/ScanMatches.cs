using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Documents.Queries.Scans;

/// <summary>Tests the candidates of a scan, and makes its page or its totals of the matches.</summary>
internal sealed class ScanMatches(SearchTask task, long now, Slicer slicer)
{
    private readonly DocumentProbe _probe = new(task.Plan, now, slicer);
    private readonly FirstRows _first = new(task);
    private readonly GroupTotals _totals = new(task.Plan.Grouped);

    /// <summary>Null while the scan can go on.</summary>
    public Findings? Failure { get; private set; }

    public long ReadCount { get; private set; }

    /// <inheritdoc cref="FirstRows.Cut"/>
    public byte[]? Cut => _first.Cut;

    public async Sliced Test(Key key, ItemTree tree, Moment source)
    {
        if (DocumentProbe.TypeOf(tree) is not { } type) return;

        ReadCount++;
        var excerpt = (await _probe.Read(tree, type, source.Durable.Table)).Json;
        if (_probe.IsTooLarge(excerpt)) Fail(SearchOutcome.TooManyTests, key);
        else if (_probe.PositionOf(key, excerpt) is { } position) Add(new ScannedRow(position, key, tree, source), excerpt);
        await slicer.Visit(_probe.WorkOf(tree, excerpt));
    }

    /// <summary>Only now does it render documents, and only those of the page.</summary>
    public async Sliced<Findings> Finish()
    {
        List<FoundRow> rows = [];
        var bytes = 0L;
        foreach (var match in _first.Rows)
        {
            // The values of an atomic bucket must be of one moment, so its page ends here.
            if (bytes >= task.BytesMax && task.Bucket.IsAtomic) break;
            if (await RowOf(match, task.BytesMax - bytes) is not { } row) return new Findings(SearchOutcome.NoMemory, []);

            rows.Add(row);
            bytes += row.Bytes;
        }

        var hasMore = Cut is not null || rows.Count < _first.Rows.Count;
        return new Findings(SearchOutcome.Found, rows, hasMore ? rows[^1].Position : null, _totals.Total) { Groups = _totals.Groups };
    }

    private void Add(ScannedRow match, ReadOnlyMemory<byte> excerpt)
    {
        if (!task.Plan.IsTotal)
        {
            if (_first.Takes(match.Position)) _first.Add(task.ReturnsValues ? match : match with { Tree = ItemTree.Empty });
            return;
        }

        if (task.Plan.TotalOf(excerpt) is { } part) _totals.Add(match.Key.NameBytes, excerpt, part);
        else Fail(SearchOutcome.NotANumber, match.Key);
        if (_totals.AreTooMany) Fail(SearchOutcome.TooManyGroups, match.Key);
    }

    /// <summary>Null without memory. In a plain bucket, the caller reads the values beyond its share, if they reach the page.</summary>
    private async Sliced<FoundRow?> RowOf(ScannedRow match, long freeBytes)
    {
        var (position, key, tree, source) = match;
        var bare = new FoundRow(position, key, Json: default);
        if (DocumentProbe.TypeOf(tree) is not { } type) return bare;
        if (tree.ByteCount > freeBytes && !task.Bucket.IsAtomic) return bare with { Bytes = tree.ByteCount };
        if (!LargeBytes.HasRoomFor(tree.ByteCount, copies: 1)) return null;

        var json = source.IsLost ? default : await type.ReadJson(tree, source.Durable.Table, now, slicer);
        await slicer.Visit(json.Length);
        return new FoundRow(position, key, json);
    }

    private void Fail(SearchOutcome outcome, Key key) => Failure ??= new Findings(outcome, [new FoundRow([], key, Json: default)]);
}
