using System.Globalization;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Data.Items;
using GossipCluster.Documents.Queries;
using GossipCluster.Documents.Shards;
using GossipCluster.Node.Http.Messages;

namespace GossipCluster.Node.Http.Queries;

/// <summary>Turns the parameters of a query into a <see cref="Query"/>.</summary>
internal sealed class QueryParser(QueryParameters parameters, BucketType type)
{
    private readonly Search _search = new()
    {
        Index = parameters["index"],
        Where = parameters["where"],
        Scope = parameters["scope"],
        Order = parameters["order"],
        Defaults = parameters["defaults"],
        Sum = parameters["sum"],
        Counts = parameters.Flag("count") ?? false,
        IsDescending = parameters.Flag("descending") ?? false,
    };

    /// <summary>True if the query selects only by an index and the bounds of its first member.</summary>
    private bool IsByBounds => _search is { Where: null, Scope: null, Order: null, Defaults: null };

    private bool IsPageByBounds => IsByBounds && _search is { Counts: false, Sum: null };

    /// <summary>Adds to a query which keys are wanted, and which page.</summary>
    public Refusal? Complete(ref Query query)
    {
        if (ReadFilter(out var filter) is { } badFilter) return badFilter;
        if (ReadLimit(query.Limit, out var limit) is { } badLimit) return badLimit;

        var page = query with
        {
            Filter = IsPageByBounds && filter is { HasCandidates: true } ? filter : null,
            IsDescending = _search.IsDescending,
            ReturnsValues = parameters.Flag("values") ?? true,
            Limit = limit,
        };

        // With decide=all, the read of each candidate decides.
        IReadOnlyList<QueryPlan?> plans = [null];
        var decidesEach = page.NeedsMajority && !page.Bucket.IsAtomic;
        var readsCandidates = page.Filter is not null && (type.DataType != DataType.Document || decidesEach);
        if (!readsCandidates && Plan(filter?.Narrow(_search) ?? _search, out plans) is { } noPlan) return noPlan;

        // A cursor keeps its index, also if a better one was declared since.
        var choices = plans.Select(plan => Resume(page with { Plan = plan }));
        if (choices.FirstOrDefault(choice => choice is not null) is not { } chosen)
            return Refusal.BadParameter("'after' must be the 'next' of a page with the same bucket, index, order and listed values.");

        query = chosen;
        return null;
    }

    private Query? Resume(Query query) => parameters["after"] is { Length: > 0 } cursor ? QueryCursor.Resume(query, cursor) : query;

    private Refusal? ReadFilter(out QueryFilter? filter)
    {
        filter = null;
        if (_search.Index is not { } index)
        {
            if (parameters.HasBounds) return Refusal.BadParameter($"A query needs 'index' for its bounds. {IndexesOf(type)}");
            return IsPageByBounds ? Refusal.BadParameter($"A query needs 'index' or 'where'. {IndexesOf(type)}") : null;
        }

        if (!type.Properties.Indexes.Names.Contains(index, StringComparer.Ordinal))
            return new Refusal(400, "no-such-index", $"There is no index '{index}'. {IndexesOf(type)}");
        if (!IsByBounds && !parameters.HasBounds) return null;

        filter = parameters["prefix"] is { } prefix
            ? QueryFilter.OfPrefix(index, prefix)
            : QueryFilter.OfRange(index, BoundOf("from", "above"), BoundOf("to", "below"));
        if (filter is not null) return null;
        return Refusal.BadParameter("Both ends of a range must be of one kind. 42 is a number, and \"42\" is a string.");
    }

    private Refusal? ReadLimit(int standard, out int limit)
    {
        limit = standard;
        if (parameters["limit"] is not { } text) return null;

        var isNumber = int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out limit);
        if (isNumber && limit is >= 1 and <= Query.LimitMax) return null;
        return Refusal.BadParameter($"'limit' must be an integer from 1 to {Query.LimitMax}. Get further pages with 'after'.");
    }

    private Refusal? Plan(Search search, out IReadOnlyList<QueryPlan?> plans)
    {
        plans = [];
        if (type.DataType != DataType.Document)
            return Refusal.BadParameter("Conditions, orders, counts and sums need the data type document. Use index=$key with bounds.");

        try
        {
            var planner = new QueryPlanner(search);
            plans = planner.PlansFor(type.Properties.Indexes);
            return plans.Count > 0 ? null : NoIndex(planner.FittingIndex);
        }
        catch (FormatException invalid)
        {
            return Refusal.BadParameter(invalid.Message);
        }
    }

    private Refusal NoIndex(string? fitting)
    {
        var cause = _search.Index is { } index ? $"The index '{index}' does not have this order." : "No index fits this query.";
        var cure = fitting is null
            ? "Add a test of one member for a value, or name an index in 'index' to read all of it."
            : $"It needs the index {fitting}.{ScopeAdviceFor(fitting)}";
        return new Refusal(400, "no-such-index", $"{cause} {cure} {IndexesOf(type)}") { Index = fitting };
    }

    /// <summary>Names a partial index that begins with the fitting members. .NET declares such an index for a class.</summary>
    private string? ScopeAdviceFor(string fitting)
    {
        if (_search.Index is not null) return null;

        var ordersKeys = _search.Order?.Contains("$key", StringComparison.Ordinal) == true;
        var wanted = ListOf(fitting);
        foreach (var name in type.Properties.Indexes.Names)
        {
            if (name.Split(" where ", 2) is not [var head, ['{', ..] condition]) continue;

            var members = ListOf(head);
            if (members == wanted || (!ordersKeys && members.StartsWith($"{wanted},", StringComparison.Ordinal)))
                return $" Or use the partial index {head}, by adding its condition as 'scope': {condition}.";
        }

        return null;

        static string ListOf(string index)
        {
            var plain = index.StartsWith("unique(", StringComparison.Ordinal) ? index["unique".Length..] : index;
            return plain is ['(', .. var inner, ')'] ? inner : plain;
        }
    }

    private QueryBound? BoundOf(string including, string excluding)
    {
        if (parameters[excluding] is { } excluded) return new QueryBound(excluded, IsIncluded: false);
        return (parameters["eq"] ?? parameters[including]) is { } included ? new QueryBound(included) : null;
    }

    private static string IndexesOf(BucketType type)
    {
        var names = type.Properties.Indexes.Names;
        var present = names.IsEmpty ? "no indexes" : $"the indexes {string.Join(", ", names)}";
        return $"The bucket type '{type.Name}' has {present}. To add one, list it in the type's property 'indexes'.";
    }
}
