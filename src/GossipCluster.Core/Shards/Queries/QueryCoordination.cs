using GossipCluster.Core.Data.Indexes;
using GossipCluster.Core.Data.Queries;

namespace GossipCluster.Core.Shards.Queries;

/// <summary>Chooses the strategy for a query, and another one if that fails.</summary>
internal sealed class QueryCoordination(Query query, IndexRules rules)
{
    private static readonly TimeSpan RetryAfter = TimeSpan.FromMilliseconds(50);

    private QueryCost _earlierCost;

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

        if (query.Filter is not null && AreCandidatesBetter(reply, elapsed))
        {
            Use(new PageCoordination(query, rules));
            return Next(elapsed);
        }

        if (reply != QueryFailures.ReplicaLost && reply != QueryFailures.ProposerBuilding) return step;

        Use(StrategyFor(query, rules));
        return new QueryStep.Pause(RetryAfter);
    }

    private static QueryStrategy StrategyFor(Query query, IndexRules rules)
    {
        if (query.Plan is not { } plan) return new PageCoordination(query, rules);
        return query.Bucket.IsAtomic && rules.DecidesFirst ? new DecidedSearch(query, plan) : new SurveyedSearch(query, plan);
    }

    /// <summary>Candidates need no logs, are read in small steps, and can come from any replica that has built the index.</summary>
    private bool AreCandidatesBetter(QueryReply failure, TimeSpan elapsed) =>
        failure == QueryFailures.CopiesDiffer || failure == QueryFailures.TooManyLongArrays
        || (failure == QueryFailures.ProposerBuilding && elapsed >= query.Timeout / 4);

    private void Use(QueryStrategy next)
    {
        _earlierCost = Cost;
        Strategy = next;
    }
}
