using System.Diagnostics;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Documents.Shards;
using GossipCluster.Node.Http.Data;
using GossipCluster.Node.Http.Data.Types;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Http.Server;
using GossipCluster.Node.Security;

namespace GossipCluster.Node.Http.Queries;

/// <summary>Finds keys by an index. It only parses requests, calls the store and translates the result.</summary>
internal sealed class QueryEndpoints(StoreGateway gateway)
{
    public const string Route = "/types/{type}/buckets/{bucket}/query";

    public void Map(IEndpointRouteBuilder data)
    {
        data.MapRead(Route, QueryAsync).WithQuery(QueryParameters.Names);
        data.MapPost(Route, (Delegate)QueryAsync).WithQuery(QueryParameters.Names).Needs(Access.Read, Access.Read);
    }

    /// <summary>Find keys by an index</summary>
    /// <remarks>
    /// Returns one page of `results`, each with `key` and `value`, in the order of the index. While the answer has `next`, send it as
    /// `after` to get the following page. A page with `partial` lacked a read quorum, and may miss acknowledged writes.
    /// With `count` or `sum`, it returns these instead; add the parts of all pages. POST takes the parameters as a JSON object.
    /// </remarks>
    internal async Task<IResult> QueryAsync(HttpContext http)
    {
        var path = RequestPath.Of(http);
        if (gateway.Resolve(path.Type, path.Bucket, out var place) is { } unknown) return unknown;
        if (RequestParameters.Parse(http.Request, gateway.Options, out var parameters) is { } badParameter) return badParameter;
        if (!Negotiation.AcceptsJson(http.Request)) return Refusal.NotAcceptable;
        if (StoreGateway.KeyOf(place.Type, path, "-", out var bucket) is { } badBucket) return badBucket;
        if (parameters.Resolve(place.Type, place.Properties, out ReadQuorum quorum) is { } badQuorum) return badQuorum;
        if (parameters.ResolveRead(place.Type, place.Properties, out var decides) is { } cannotDecide) return cannotDecide;

        var given = new QueryParameters();
        if ((given.AddUrl(http.Request.Query) ?? await AddBodyAsync(http, given)) is { } badName) return badName;

        var source = new HttpSource(http);
        var query = new Query(bucket, Filter: null, quorum) { Timeout = parameters.Timeout, NeedsMajority = decides, Source = source };
        if (new QueryParser(given, place.Type).Complete(ref query) is { } badQuery) return badQuery;

        using var turn = await QueryTurns.OfProcess.WaitAsync(parameters.Timeout, http.RequestAborted);
        if (turn is null) return QueryTurns.Busy;

        return await gateway.Store.QueryAsync(query, ReadAsync, http.RequestAborted) switch
        {
            QueryReply.Page page => await ShowAsync(http, new QueryAnswer(query, page, given.Flag("stats") ?? false), turn),
            QueryReply.Building building => Refusal.Again("index-building", building.Sentence),
            QueryReply.Incomplete incomplete => Refusal.Again("query-incomplete", incomplete.Sentence),
            QueryReply.NotANumber invalid => new Refusal(400, "not-a-number", invalid.Sentence),
            QueryReply.TooLarge large => new Refusal(413, "operation-too-large", large.Sentence),
            QueryReply.ReadFailed failed => Refusal.Of(failed.Reply, place.Type.DataType)!,
            var other => throw new UnreachableException(other.GetType().Name),
        };

        ValueTask<ReadReply> ReadAsync(ReadCommand command)
        {
            var read = command with { Source = source };
            return decides ? gateway.DecideAsync(read, place.Type) : gateway.Store.ReadAsync(read);
        }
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
