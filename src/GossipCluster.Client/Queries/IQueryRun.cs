using System.Numerics;
using System.Text.Json;

namespace GossipCluster.Client.Queries;

/// <summary>Translates a query. <paramref name="showsPartial"/> is true if the result has a place to say that it is partial.</summary>
internal delegate IQueryRun StartQuery(QueryExpressions query, QueryOptions options, bool showsPartial);

/// <summary>One run of a <see cref="DocumentQuery{T}"/>, in a cluster or on a device.</summary>
internal interface IQueryRun
{
    Task<QueryPage<JsonElement>> FetchAsync(IndexQuery page, CancellationToken cancel);

    /// <summary>The sum of the query, or its count if it has none.</summary>
    Task<TNumber> TotalAsync<TNumber>(CancellationToken cancel)
        where TNumber : INumber<TNumber>;
}
