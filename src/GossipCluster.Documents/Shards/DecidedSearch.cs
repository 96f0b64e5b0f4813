using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Shards.Coordination;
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

        _ = WriteQuorum.TryResolve(query.Quorum.N, QuorumParameters.None, QuorumProperties.Standard, [], out var majority);
        var search = new SearchBucket(query.TaskAfter(query.After)) { PassesOn = PassesOn };
        return new QueryStep.Decide(new WriteCommand(query.Bucket.HiddenSibling([]), DataType.Document, search, majority)
        {
            Timeout = (query.Timeout - elapsed) / (PassesOn ? 4 : 1),
            TimeToLive = null,
            Deciding = Deciding.Always,
            Source = query.Source,
        });
    }

    public override void Decided(WriteReply reply) => _reply = reply switch
    {
        WriteReply.Written { Result: Findings findings } => PageOf(findings),
        _ when PassesOn => QueryFailures.ProposerBuilding,
        WriteReply.Refused refused => new QueryReply.ReadFailed(new ReadReply.Unsatisfied(refused.Error.Sentence)),
        WriteReply.Unsatisfied unsatisfied => new QueryReply.ReadFailed(new ReadReply.Unsatisfied(unsatisfied.Sentence)),
        WriteReply.Unavailable away => new QueryReply.ReadFailed(new ReadReply.Unavailable(away.Sentence, away.RetryAfter)),
        _ => QueryFailures.ReplicaLost,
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
