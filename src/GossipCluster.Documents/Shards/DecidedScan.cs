using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Documents.Atomic;
using GossipCluster.Documents.Queries;

namespace GossipCluster.Documents.Shards;

/// <summary>Takes one moment of an atomic bucket with a decision, and then scans it on the node that has decided.</summary>
internal sealed class DecidedScan(Query query, QueryPlan plan) : QueryStrategy
{
    private MomentTaken? _moment;
    private QueryReply? _reply;
    private QueryCost _cost;

    public override QueryCost Cost => _cost;

    public override QueryStep Next(TimeSpan elapsed)
    {
        var left = query.Timeout - elapsed;
        if (_reply is not null || left <= TimeSpan.Zero) return new QueryStep.Answer(_reply ?? QueryFailures.TimedOut);
        if (_moment is { } moment) return new QueryStep.Search([OrderFor(moment)], left);

        var read = new DecidedRead(query.Bucket.HiddenSibling([]), new TakeMoment(), query.Quorum.N, left) { Source = query.Source };
        return new QueryStep.Decide(read);
    }

    public override void Decided(ReadReply reply)
    {
        if (reply is ReadReply.Answered { Result: MomentTaken { Number: > 0 } moment }) _moment = moment;
        else _reply = reply is ReadReply.Answered ? QueryFailures.ScanEnded : new QueryReply.ReadFailed(reply);
    }

    public override void Searched(IReadOnlyList<Findings> results)
    {
        var findings = results[0];
        _cost = findings.Cost;
        _reply = QueryFailures.Of(findings, plan) ?? PageOf(findings);
    }

    private SearchOrder OrderFor(MomentTaken moment)
    {
        var request = new SearchRequest(Call: 0, query.TaskAfter(query.After), [new(moment.Partition, DotSet.Empty)], Skipped: []);
        var address = new ReplicaAddress(query.Quorum.N, moment.Partition);
        return new SearchOrder(moment.Node, address, request) { Scan = new ScanTerms(plan.Search.Budget, moment.Number) };
    }

    private QueryReply.Page PageOf(Findings findings)
    {
        var next = findings.Reached is { } end ? QueryCursor.Of(query, end) : null;
        if (!plan.IsTotal) return new QueryReply.Page([.. findings.Rows.Select(QueryMatch.Of)], next);

        var totals = new ScanTotals(plan, sources: []);
        totals.Add(findings);
        return totals.TryFinish(isLate: false)!;
    }
}
