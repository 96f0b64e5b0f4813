using GossipCluster.Actors.Store;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Data.Items;
using GossipCluster.Documents.Queries;
using GossipCluster.Documents.Shards;
using GossipCluster.Node.Http.Messages;

namespace GossipCluster.Node.Http.Queries;

/// <summary>Turns the parameters of a query into a <see cref="Query"/>.</summary>
internal sealed class QueryParser(QueryParameters parameters, BucketType type, ISchema schema)
{
    private static readonly Refusal OlderNodes = new(
        409, "older-nodes", "A query with functions, groups, or tests of a text or of two members needs version 0.7 on all nodes.");

    private readonly Search _search = new()
    {
        Index = parameters["index"],
        Where = parameters["where"],
        Scope = parameters["scope"],
        Order = parameters["order"],
        Defaults = parameters["defaults"],
        Sum = parameters["sum"],
        Group = parameters["group"],
        Counts = parameters.Flag("count") ?? false,
        IsDescending = parameters.Flag("descending") ?? false,
    };

    /// <summary>True if the query selects only by an index and the bounds of its first member.</summary>
    private bool IsByBounds => _search is { Where: null, Scope: null, Order: null, Defaults: null };

    private bool IsTotal => _search is not { Counts: false, Sum: null, Group: null };

    private bool IsPageByBounds => IsByBounds && !IsTotal;

    /// <summary>Adds to a query which keys are wanted, and which page.</summary>
    public Refusal? Complete(ref Query query)
    {
        if (ReadFilter(out var filter) is { } badFilter) return badFilter;
        if (ReadSkip(out var skip) is { } badSkip) return badSkip;

        var page = query with
        {
            Filter = IsPageByBounds && filter is { HasCandidates: true } ? filter : null,
            IsDescending = _search.IsDescending,
            ReturnsValues = parameters.Flag("values") ?? true,
            Skip = skip,
        };

        // With decide=all, the read of each candidate decides.
        IEnumerable<QueryPlan?> plans = [null];
        var decidesEach = page.NeedsMajority && !page.Bucket.IsAtomic;
        var readsCandidates = page.Filter is not null && (type.DataType != DataType.Document || decidesEach);
        if (!readsCandidates && Plan(filter?.Narrow(_search) ?? _search, out plans) is { } noPlan) return noPlan;

        var chosen = parameters["after"] is { Length: > 0 } cursor
            ? QueryCursor.Resume(page, plans, cursor)
            : page with { Plan = plans.First() };
        if (chosen is null)
            return Refusal.BadParameter("'after' must be the 'next' of a page with the same bucket, index, order and listed values.");
        if (ReadLimit(chosen, out var limit) is { } badLimit) return badLimit;

        query = chosen with { Limit = limit };
        return null;
    }

    private Refusal? ReadFilter(out QueryFilter? filter)
    {
        filter = null;
        if (_search.Index is not { } index)
        {
            if (parameters.HasBounds) return Refusal.BadParameter($"A query needs 'index' for its bounds. {IndexAdvice.IndexesOf(type)}");
            return IsPageByBounds ? Refusal.BadParameter($"A query needs 'index' or 'where'. {IndexAdvice.IndexesOf(type)}") : null;
        }

        if (!type.Properties.Indexes.Names.Contains(index, StringComparer.Ordinal))
            return new Refusal(400, "no-such-index", $"There is no index '{index}'. {IndexAdvice.IndexesOf(type)}");
        if (!IsByBounds && !parameters.HasBounds) return null;

        filter = parameters["prefix"] is { } prefix
            ? QueryFilter.OfPrefix(index, prefix)
            : QueryFilter.OfRange(index, BoundOf("from", "above"), BoundOf("to", "below"));
        if (filter is not null) return null;
        return Refusal.BadParameter("Both ends of a range must be of one kind. 42 is a number, and \"42\" is a string.");
    }

    private Refusal? ReadSkip(out int skip)
    {
        if (!parameters.TryNumber("skip", standard: 0, out skip) || skip > Query.SkipMax)
            return Refusal.BadParameter($"'skip' must be an integer from 0 to {Query.SkipMax}. Get further pages with 'after'.");
        return skip > 0 && IsTotal ? Refusal.BadParameter("A count or a sum covers all matches. Leave out 'skip'.") : null;
    }

    /// <summary>The greatest limit does not depend on the plan, because a client cannot know that.</summary>
    private Refusal? ReadLimit(Query query, out int limit)
    {
        var max = query.ReturnsValues || _search.Index is not null ? Query.LimitMax : Query.ScannedKeysMax;
        if (!parameters.TryNumber("limit", query.Limit, out limit) || limit < 1 || limit > max)
            return Refusal.BadParameter($"'limit' must be an integer from 1 to {max}. Get further pages with 'after'.");

        limit = Math.Min(limit, query.KeysMax);
        return null;
    }

    private Refusal? Plan(Search search, out IEnumerable<QueryPlan?> plans)
    {
        plans = [];
        if (type.DataType != DataType.Document)
            return Refusal.BadParameter("Conditions, orders, counts and sums need the data type document. Use index=$key with bounds.");
        if (!parameters.TryNumber("budget", type.Properties.ScanBudget, out var budget))
            return Refusal.BadParameter($"'budget' must be a number of documents from 0 to {int.MaxValue}.");

        try
        {
            var planner = new QueryPlanner(search with { Budget = budget });
            var isUpgraded = schema.AllNodesCan(Capability.FreeQueries);
            if (planner.IsComputed && !isUpgraded) return OlderNodes;

            var byIndex = planner.PlansFor(type.Properties.Indexes);
            var mayScan = search.Index is null && budget > 0 && isUpgraded;
            plans = mayScan ? byIndex.Concat(ScanBy(planner)) : byIndex;
            return byIndex.Count > 0 || mayScan ? null : new IndexAdvice(type, search).NoIndex(isUpgrading: budget > 0);
        }
        catch (FormatException invalid)
        {
            return Refusal.BadParameter(invalid.Message);
        }

        static IEnumerable<QueryPlan> ScanBy(QueryPlanner planner)
        {
            yield return planner.Scan();
        }
    }

    private QueryBound? BoundOf(string including, string excluding)
    {
        if (parameters[excluding] is { } excluded) return new QueryBound(excluded, IsIncluded: false);
        return (parameters["eq"] ?? parameters[including]) is { } included ? new QueryBound(included) : null;
    }
}
