using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Data.Types;
using GossipCluster.Node.Http.Data;
using GossipCluster.Node.Http.Data.Types;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Http.Server;
using GossipCluster.Node.Security;

namespace GossipCluster.Node.Http.Queries;

/// <summary>Finds, counts and adds up keys. It only parses requests, calls the store and translates the result.</summary>
internal sealed class QueryEndpoints(StoreGateway gateway, BucketQueries queries, RouteHints routes)
{
    public const string Route = "/types/{type}/buckets/{bucket}/query";

    public void Map(IEndpointRouteBuilder data)
    {
        data.MapRead(Route, QueryAsync).WithQuery(QueryParameters.Names);
        data.MapPost(Route, (Delegate)QueryAsync).WithQuery(QueryParameters.Names).Needs(Access.Read, Access.Read);
    }

    /// <summary>Find keys by a condition or an index</summary>
    /// <remarks>
    /// Returns one page of `results`, each with `key` and `value`, in the wanted order. While the answer has `next`, send it as
    /// `after` to get the following page. A page with `partial` lacked a read quorum, and may miss acknowledged writes.
    /// With `count` or `sum`, it returns these instead; add the parts of all pages. POST takes the parameters as a JSON object.
    /// </remarks>
    internal async Task<IResult> QueryAsync(HttpContext http)
    {
        if (queries.Begin(http, out var type, out var query) is { } badRequest) return badRequest;

        var given = new QueryParameters();
        if ((given.AddUrl(http.Request.Query) ?? await AddBodyAsync(http, given)) is { } badName) return badName;
        if (new QueryParser(given, type, gateway.Store.Schema).Complete(ref query) is { } badQuery) return badQuery;

        if (type.IsAtomic) routes.AddTo(http, query.Bucket, type.N);
        using var turn = await QueryTurns.OfProcess.WaitAsync(query.Timeout, http.RequestAborted);
        if (turn is null) return QueryTurns.Busy;

        var (page, refusal) = await queries.RunAsync(query, type, http.RequestAborted);
        if (page is null) return refusal!;
        return await ShowAsync(http, new QueryAnswer(query, page, given.Flag("stats") ?? false, given.Flag("etags") ?? false), turn);
    }

    private async ValueTask<Refusal?> AddBodyAsync(HttpContext http, QueryParameters given)
    {
        if (!HttpMethods.IsPost(http.Request.Method)) return null;

        using var body = await gateway.Bodies.ReadAsync(http, QueryParameters.BodyBytesMax);
        return body.Refusal ?? (body.Bytes.IsEmpty ? Refusal.EmptyBody : given.AddBody(body.Bytes.Span));
    }

    private static async Task<IResult> ShowAsync(HttpContext http, QueryAnswer answer, IDisposable turn)
    {
        var page = answer.Page;
        if (page.Matches.FirstOrDefault(match => Placeholder.Is(match.Value)) is { } huge)
            return Refusal.ValueTooLarge with { Sentence = $"The value of '{huge.Key.Name}' is too large for a page. Send values=false." };

        var bytes = page.Matches.Sum(match => match.Key.Flat.Length + (match.Value is { } one ? TypeJson.BytesOf(one, int.MaxValue) : 0));
        if (bytes <= ReplyMemory.SmallBytes) return answer.ToJson((int)bytes);

        using var reserved = await ReplyMemory.OfProcess.ReserveAsync(http, bytes, answer.Query.Timeout);
        if (reserved is null) return ReplyMemory.Busy;

        // The reservation now counts the page, so a slow client need not delay other queries.
        turn.Dispose();
        await answer.ToJson(ReplyMemory.SmallBytes).ExecuteAsync(http);
        return Results.Empty;
    }
}
