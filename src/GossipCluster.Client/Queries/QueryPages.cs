using System.Runtime.CompilerServices;
using System.Text.Json;

namespace GossipCluster.Client;

/// <summary>Follows the cursors of a query. A node can end a page early, even before its first result.</summary>
internal sealed class QueryPages<T>(
    IndexQuery query,
    Func<IndexQuery, CancellationToken, Task<QueryPage<JsonElement>>> fetch,
    Func<List<Found<JsonElement>>, IEnumerable<Found<T>>> parse)
{
    private const int PageSizeMax = 1_000;

    /// <summary>How many results to fetch and drop, before those that the caller gets.</summary>
    public int Dropped { get; init; }

    /// <summary>Returns all pages after the cursor of a scan, with less work than <c>fetch</c>.</summary>
    public Func<string, CancellationToken, IAsyncEnumerable<QueryPage<JsonElement>>>? RestOfScan { get; init; }

    /// <summary>Remembers the keys, because a write can move a document to a later page.</summary>
    public async IAsyncEnumerable<Found<T>> AllAsync([EnumeratorCancellation] CancellationToken cancel)
    {
        HashSet<string>? seen = null;
        await foreach (var page in PagesAsync(cancel))
        {
            using var memory = page.Memory;
            seen ??= new HashSet<string>(page.Results.Count, StringComparer.Ordinal);
            var wanted = new List<Found<JsonElement>>(page.Results.Count);
            foreach (var found in page.Results)
            {
                if (seen.Add(found.Key) && seen.Count > Dropped) wanted.Add(found);
            }

            foreach (var found in parse(wanted)) yield return found;
        }
    }

    /// <summary>Returns a page that is full, or the last one.</summary>
    public async Task<QueryPage<T>> FullPageAsync(CancellationToken cancel)
    {
        var results = new List<Found<T>>();
        var isPartial = false;
        var part = query;
        var toDrop = Dropped;
        do
        {
            var wanted = query.PageSize - results.Count;
            var page = await fetch(part with { PageSize = toDrop > 0 ? Math.Min(PageSizeMax, toDrop + wanted) : wanted }, cancel);
            using var memory = page.Memory;
            results.AddRange(parse([.. page.Results.Skip(toDrop)]));
            toDrop = Math.Max(0, toDrop - page.Results.Count);
            isPartial |= page.IsPartial;
            part = part with { After = page.Next, Skip = 0 };
        }
        while (part.After is not null && results.Count < query.PageSize);

        return new QueryPage<T>(results, part.After) { IsPartial = isPartial };
    }

    private async IAsyncEnumerable<QueryPage<JsonElement>> PagesAsync([EnumeratorCancellation] CancellationToken cancel)
    {
        var page = await fetch(query, cancel);
        yield return page;

        while (page.Next is { } next)
        {
            if (page.IsScanned && RestOfScan is not null)
            {
                await foreach (var later in RestOfScan(next, cancel)) yield return later;
                yield break;
            }

            page = await fetch(query with { After = next, Skip = 0 }, cancel);
            yield return page;
        }
    }
}
