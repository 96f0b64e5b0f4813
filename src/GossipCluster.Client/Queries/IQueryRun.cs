using System.Numerics;
using System.Text.Json;

namespace GossipCluster.Client.Queries;

/// <summary>Translates a query. <paramref name="showsPartial"/> is true if the result has a place to say that it is partial.</summary>
internal delegate IQueryRun StartQuery(QueryExpressions query, QueryOptions options, bool showsPartial);

/// <summary>One run of a <see cref="DocumentQuery{T}"/>, in a cluster or on a device.</summary>
internal interface IQueryRun
{
    /// <summary>True if <see cref="FetchAsync"/> takes <see cref="IndexQuery.Skip"/>.</summary>
    bool CanSkip => false;

    Task<QueryPage<JsonElement>> FetchAsync(IndexQuery page, CancellationToken cancel);

    /// <inheritdoc cref="QueryPages{T}.RestOfScan"/>
    Func<string, CancellationToken, IAsyncEnumerable<QueryPage<JsonElement>>>? RestOfScan => null;

    /// <summary>The sum or count for each stored value, among the results that also meet a condition.</summary>
    Task<List<StoredGroup>> GroupsAsync(Subject subject, Clause among, CancellationToken cancel);

    /// <summary>Deletes the results, and returns their number.</summary>
    /// <param name="check">Sees each result first, and throws if it must not be deleted.</param>
    /// <param name="cancel">Ends the work.</param>
    Task<long> DeleteAsync(Action<Found<JsonElement>> check, CancellationToken cancel);

    /// <summary>The sum of the query, or its count if it has none.</summary>
    Task<TNumber> TotalAsync<TNumber>(CancellationToken cancel)
        where TNumber : INumber<TNumber>;
}

/// <summary>The total of the results with one value.</summary>
/// <param name="Value">Undefined for the results that lack the member.</param>
/// <param name="Amount">The text of their sum, or of their count.</param>
internal sealed record StoredGroup(JsonElement Value, string Amount);
