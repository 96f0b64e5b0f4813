using GossipCluster.Documents.Indexes;
using GossipCluster.Documents.Queries;

namespace GossipCluster.Documents.Shards;

/// <summary>Chooses the strategy for a query, and another one if that fails.</summary>
internal sealed class QueryCoordination(Query query, IndexRules rules)
{
    private static readonly TimeSpan RetryAfter = TimeSpan.FromMilliseconds(50);

    private QueryCost _earlierCost;
    private bool _hasPassedOn;

    /// <summary>It gets the result of the last step.</summary>
    public QueryStrategy Strategy { get; private set; } = StrategyFor(query, rules);

    public QueryCost Cost => _earlierCost.Plus(Strategy.Cost);

    /// <inheritdoc cref="QueryStrategy.Next"/>
    public QueryStep Next(TimeSpan elapsed)
    {
        var step = Strategy.Next(elapsed);
        if (step is not QueryStep.Answer { Reply: var reply }) return step;
        if (reply is QueryReply.Page page) return new QueryStep.Answer(page with { Cost = Cost });
        if (Strategy is PageCoordination || elapsed + (2 * RetryAfter) >= query.Timeout) return step;

        if (query.Filter is not null && reply.Obstacle == QueryObstacle.NeedsCandidates)
        {
            Use(new PageCoordination(query, rules));
            return Next(elapsed);
        }

        if (reply.Obstacle is not (QueryObstacle.ReplicaLost or QueryObstacle.ProposerBuilding)) return step;

        // Another proposer disturbs the writes of the bucket, so it is tried only once, and not at once.
        var passesOn = reply.Obstacle == QueryObstacle.ProposerBuilding && !_hasPassedOn && elapsed >= query.Timeout / 8;
        _hasPassedOn |= passesOn;
        Use(passesOn ? new DecidedSearch(query, query.Plan!) { PassesOn = true } : StrategyFor(query, rules));
        return new QueryStep.Pause(RetryAfter);
    }

    private static QueryStrategy StrategyFor(Query query, IndexRules rules)
    {
        if (query.Plan is not { } plan) return new PageCoordination(query, rules);
        return query.Bucket.IsAtomic && rules.DecidesFirst ? new DecidedSearch(query, plan) : new SurveyedSearch(query, plan);
    }

    private void Use(QueryStrategy next)
    {
        _earlierCost = Cost;
        Strategy = next;
    }
}
