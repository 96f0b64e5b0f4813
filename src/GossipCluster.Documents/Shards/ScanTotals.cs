using GossipCluster.Documents.Queries;
using GossipCluster.Documents.Queries.Scans;

namespace GossipCluster.Documents.Shards;

/// <summary>Adds up the totals of a scan. Each source answers once, so the result has no cursor.</summary>
internal sealed class ScanTotals(QueryPlan plan, List<SearchSource> sources) : SearchResults
{
    private readonly GroupTotals _totals = new(plan.Grouped);

    public override QueryReply? Failure => _totals.AreTooMany ? QueryFailures.TooManyGroups : null;

    public override List<SearchSource> NextSources() => sources.FindAll(source => !source.HasBegun);

    public override void Add(Findings findings) => _totals.Add(findings);

    public override void AddRead(FoundRow row, ReadOnlyMemory<byte> json, Total total) => _totals.Add(row.Key.NameBytes, json, total);

    public override QueryReply.Page? TryFinish(bool isLate) => sources.TrueForAll(source => source.HasBegun)
        ? new QueryReply.Page([], Next: null) { Total = _totals.Total, Groups = plan.Grouped is null ? null : _totals.ToAnswer() }
        : null;
}
