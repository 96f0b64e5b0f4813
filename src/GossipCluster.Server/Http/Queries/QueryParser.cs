using System.Globalization;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Shards.Queries;
using GossipCluster.Node.Http.Messages;

namespace GossipCluster.Node.Http.Queries;

/// <summary>Reads the parameters of a query.</summary>
internal static class QueryParser
{
    /// <summary>All parameters of the route.</summary>
    public static readonly string[] Names =
    [
        "index", "eq", "prefix", "from", "above", "to", "below", "descending", "limit", "after", "values",
        "r", "pr", "regions", "timeout",
    ];

    // A query can have one parameter of each row.
    private static readonly string[][] Alternatives = [["eq", "prefix", "from", "above"], ["eq", "prefix", "to", "below"]];

    /// <summary>Reads which keys are wanted. The filter is valid only if the result is null.</summary>
    public static Refusal? ReadFilter(IQueryCollection parameters, BucketType type, out QueryFilter filter)
    {
        filter = null!;
        if (RefuseNames(parameters) is { } badName) return badName;
        if (parameters.First("index") is not { } index) return Refusal.BadParameter($"A query needs 'index'. {IndexesOf(type)}");
        if (!type.Properties.Indexes.Names.Contains(index, StringComparer.Ordinal))
            return new Refusal(400, "no-such-index", $"There is no index '{index}'. {IndexesOf(type)}");

        var found = parameters.First("prefix") is { } prefix
            ? QueryFilter.OfPrefix(index, prefix)
            : QueryFilter.OfRange(index, BoundOf(parameters, "from", "above"), BoundOf(parameters, "to", "below"));
        if (found is null) return Refusal.BadParameter("Both ends of a range must be of one kind. 42 is a number, and \"42\" is a string.");

        filter = found;
        return null;
    }

    /// <summary>Adds to a query which page is wanted.</summary>
    public static Refusal? ReadPage(IQueryCollection parameters, ref Query query)
    {
        if (FlagOf(parameters, "descending", false) is not { } descends) return Refusal.BadParameter("'descending' must be true or false.");
        if (FlagOf(parameters, "values", true) is not { } hasValues) return Refusal.BadParameter("'values' must be true or false.");

        var limit = query.Limit;
        if (parameters.First("limit") is { } text && !int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out limit))
            limit = 0;
        if (limit is < 1 or > Query.LimitMax)
            return Refusal.BadParameter($"'limit' must be an integer from 1 to {Query.LimitMax}. Get further pages with 'after'.");

        query = query with { IsDescending = descends, ReturnsValues = hasValues, Limit = limit };
        if (parameters.First("after") is not { Length: > 0 } cursor) return null;
        if (QueryCursor.Resume(query, cursor) is not { } resumed)
            return Refusal.BadParameter("'after' must be the 'next' of a page with the same bucket, index and direction.");

        query = resumed;
        return null;
    }

    /// <summary>Other routes ignore unknown parameters. Here, a misspelled bound would select keys that the client does not mean.</summary>
    private static Refusal? RefuseNames(IQueryCollection parameters)
    {
        foreach (var (name, values) in parameters)
        {
            if (!Names.Contains(name, StringComparer.OrdinalIgnoreCase))
                return Refusal.BadParameter($"A query has no parameter '{name}'. It has {string.Join(", ", Names)}.");
            if (values.Count > 1) return Refusal.BadParameter($"A query can have '{name}' only once.");
        }

        foreach (var names in Alternatives)
        {
            if (Array.FindAll(names, parameters.ContainsKey) is [var one, var other, ..])
                return Refusal.BadParameter($"A query cannot have both '{one}' and '{other}'.");
        }

        return null;
    }

    private static QueryBound? BoundOf(IQueryCollection parameters, string including, string excluding)
    {
        if (parameters.First(excluding) is { } excluded) return new QueryBound(excluded, IsIncluded: false);
        return (parameters.First("eq") ?? parameters.First(including)) is { } included ? new QueryBound(included) : null;
    }

    private static bool? FlagOf(IQueryCollection parameters, string name, bool standard)
    {
        if (parameters.First(name) is not { } text) return standard;
        return bool.TryParse(text, out var flag) ? flag : null;
    }

    private static string IndexesOf(BucketType type)
    {
        var names = type.Properties.Indexes.Names;
        var present = names.IsEmpty ? "no indexes" : $"the indexes {string.Join(", ", names)}";
        return $"The bucket type '{type.Name}' has {present}. To add one, list it in the type's property 'indexes'.";
    }
}
