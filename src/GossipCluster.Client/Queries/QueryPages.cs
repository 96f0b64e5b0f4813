using System.Runtime.CompilerServices;
using System.Text.Json;

namespace GossipCluster.Client;

/// <summary>Follows the cursors of a query. A node can end a page early, even before its first result.</summary>
internal sealed class QueryPages<T>(
    IndexQuery query, Func<IndexQuery, CancellationToken, Task<QueryPage<JsonElement>>> fetch, Func<Found<JsonElement>, T> parse)
{
    public async IAsyncEnumerable<Found<T>> AllAsync([EnumeratorCancellation] CancellationToken cancel)
    {
        var next = query.After;
        do
        {
            var page = await fetch(query with { After = next }, cancel);
            foreach (var found in page.Results) yield return Parse(found);
            next = page.Next;
        }
        while (next is not null);
    }

    /// <summary>Returns a page that is full, or the last one.</summary>
    public async Task<QueryPage<T>> FullPageAsync(CancellationToken cancel)
    {
        var results = new List<Found<T>>();
        var isPartial = false;
        var next = query.After;
        do
        {
            var page = await fetch(query with { After = next, PageSize = query.PageSize - results.Count }, cancel);
            results.AddRange(page.Results.Select(Parse));
            isPartial |= page.IsPartial;
            next = page.Next;
        }
        while (next is not null && results.Count < query.PageSize);
        return new QueryPage<T>(results, next) { IsPartial = isPartial };
    }

    private Found<T> Parse(Found<JsonElement> found) => new(found.Key, parse(found));
}
