using GossipCluster.Documents.Indexes;
using GossipCluster.Documents.Queries;

namespace GossipCluster.Documents.Shards;

/// <summary>Chooses the strategy for a query, and another one if that fails.</summary>
internal sealed class QueryCoordination(Query whole, IndexRules rules)
{
    private static readonly TimeSpan RetryAfter = TimeSpan.FromMilliseconds(50);

    // While results are skipped, this asks for their keys.
    private Query _query = PartOf(whole, whole.Skip);
    private int _skipCount = whole.Skip;
    private bool _isPartial;
    private QueryCost _earlierCost;
    private bool _hasPassedOn;

    /// <summary>It gets the result of the last step.</summary>
    public QueryStrategy Strategy { get; private set; } = StrategyFor(PartOf(whole, whole.Skip), rules);

    public QueryCost Cost => _earlierCost.Plus(Strategy.Cost);

    /// <inheritdoc cref="QueryStrategy.Next"/>
    public QueryStep Next(TimeSpan elapsed)
    {
        var step = Strategy.Next(elapsed);
        if (step is not QueryStep.Answer { Reply: var reply }) return step;
        if (reply is QueryReply.Page page) return After(page, elapsed);
        if (Strategy is PageCoordination || elapsed + (2 * RetryAfter) >= _query.Timeout) return step;

        if (_query.Filter is not null && reply.Obstacle == QueryObstacle.NeedsCandidates)
        {
            Use(new PageCoordination(_query, rules));
            return Next(elapsed);
        }

        if (reply.Obstacle is not (QueryObstacle.ReplicaLost or QueryObstacle.ProposerBuilding)) return step;

        // Another proposer disturbs the writes of the bucket, so it is tried only once, and not at once.
        var passesOn = reply.Obstacle == QueryObstacle.ProposerBuilding && !_hasPassedOn && elapsed >= _query.Timeout / 8;
        _hasPassedOn |= passesOn;
        Use(passesOn ? new DecidedSearch(_query, _query.Plan!) { PassesOn = true } : StrategyFor(_query, rules));
        return new QueryStep.Pause(RetryAfter);
    }

    private static QueryStrategy StrategyFor(Query query, IndexRules rules)
    {
        if (query.Plan is not { } plan) return new PageCoordination(query, rules);
        if (!query.Bucket.IsAtomic || !rules.DecidesFirst) return new SurveyedSearch(query, plan);
        return plan.IsScan ? new DecidedScan(query, plan) : new DecidedSearch(query, plan);
    }

    private static Query PartOf(Query whole, int skipCount) =>
        skipCount == 0 ? whole : whole with { Limit = Math.Min(skipCount, whole.KeysMax), ReturnsValues = false };

    private QueryStep After(QueryReply.Page page, TimeSpan elapsed)
    {
        _isPartial |= page.IsPartial;
        var shown = _skipCount == 0 ? page : page with { Matches = [] };
        if (_skipCount == 0 || page.Next is not { } next) return new QueryStep.Answer(shown with { Cost = Cost, IsPartial = _isPartial });

        _skipCount -= page.Matches.Count;
        _query = QueryCursor.Resume(PartOf(whole, _skipCount), next)!;
        Use(StrategyFor(_query, rules));
        return Next(elapsed);
    }

    private void Use(QueryStrategy next)
    {
        _earlierCost = Cost;
        Strategy = next;
    }
}
