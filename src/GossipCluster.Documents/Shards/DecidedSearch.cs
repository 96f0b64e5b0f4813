using GossipCluster.Core.Shards.Requests;
using GossipCluster.Documents.Atomic;
using GossipCluster.Documents.Queries;

namespace GossipCluster.Documents.Shards;

/// <summary>Lets the proposer of an atomic bucket find the whole page, in one decision.</summary>
internal sealed class DecidedSearch(Query query, QueryPlan plan) : QueryStrategy
{
    private QueryReply? _reply;
    private QueryCost _cost;

    /// <inheritdoc cref="SearchBucket.PassesOn"/>
    public bool PassesOn { get; init; }

    public override QueryCost Cost => _cost;

    public override QueryStep Next(TimeSpan elapsed)
    {
        if (_reply is not null || elapsed >= query.Timeout) return new QueryStep.Answer(_reply ?? QueryFailures.TimedOut);

        var search = new SearchBucket(query.TaskAfter(query.After)) { PassesOn = PassesOn };
        var timeout = (query.Timeout - elapsed) / (PassesOn ? 4 : 1);
        var read = new DecidedRead(query.Bucket.HiddenSibling([]), search, query.Quorum.N, timeout) { Source = query.Source };
        return new QueryStep.Decide(read);
    }

    public override void Decided(ReadReply reply) => _reply = reply switch
    {
        ReadReply.Answered { Result: Findings findings } => PageOf(findings),
        _ when PassesOn => QueryFailures.ProposerBuilding,
        ReadReply.Answered => QueryFailures.ReplicaLost,
        _ => new QueryReply.ReadFailed(reply),
    };

    private QueryReply PageOf(Findings findings)
    {
        _cost = findings.Cost;
        if (findings.Outcome == SearchOutcome.NotReady) return QueryFailures.ProposerBuilding;
        if (QueryFailures.Of(findings, plan) is { } failure) return failure;

        var next = findings.Reached is { } end ? QueryCursor.Of(query, end) : null;
        return new QueryReply.Page([.. findings.Rows.Select(QueryMatch.Of)], next) { Total = plan.IsTotal ? findings.Total : null };
    }
}
