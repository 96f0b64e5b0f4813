using System.Diagnostics;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Queries;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Node.Http.Data;
using GossipCluster.Node.Http.Data.Types;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Http.Server;

namespace GossipCluster.Node.Http.Queries;

/// <summary>Finds keys by an index. It only parses requests, calls the store and translates the result.</summary>
internal sealed class QueryEndpoints(StoreGateway gateway)
{
    public void Map(IEndpointRouteBuilder data) =>
        data.MapRead("/types/{type}/buckets/{bucket}/query", QueryAsync).WithQuery(QueryParser.Names);

    /// <summary>Find keys by an index</summary>
    /// <remarks>
    /// Returns one page of `results`, each with `key` and `value`, in the order of the index. While the answer has `next`, send it as
    /// `after` to get the following page. A page with `partial` lacked a read quorum, and may miss acknowledged writes.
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
        if (QueryParser.ReadFilter(http.Request.Query, place.Type, out var filter) is { } badFilter) return badFilter;

        var query = new Query(bucket, filter, quorum) { Timeout = parameters.Timeout, NeedsMajority = decides };
        if (QueryParser.ReadPage(http.Request.Query, ref query) is { } badPage) return badPage;

        using var turn = await QueryTurns.OfProcess.WaitAsync(parameters.Timeout, http.RequestAborted);
        if (turn is null) return QueryTurns.Busy;

        var source = new HttpSource(http);
        return await gateway.Store.QueryAsync(query, ReadAsync, http.RequestAborted) switch
        {
            QueryReply.Page page => await ShowAsync(http, page, turn, parameters.Timeout),
            QueryReply.Building building => Refusal.Again("index-building", building.Sentence),
            QueryReply.Incomplete incomplete => Refusal.Again("query-incomplete", incomplete.Sentence),
            QueryReply.ReadFailed failed => Refusal.Of(failed.Reply, place.Type.DataType)!,
            var other => throw new UnreachableException(other.GetType().Name),
        };

        ValueTask<ReadReply> ReadAsync(ReadCommand command)
        {
            var read = command with { Source = source };
            return decides ? gateway.DecideAsync(read, place.Type) : gateway.Store.ReadAsync(read);
        }
    }

    private static async Task<IResult> ShowAsync(HttpContext http, QueryReply.Page page, IDisposable turn, TimeSpan patience)
    {
        if (page.Matches.FirstOrDefault(match => Placeholder.Is(match.Value)) is { } huge)
            return Refusal.ValueTooLarge with { Sentence = $"The value of '{huge.Key.Name}' is too large for a page. Send values=false." };

        var bytes = page.Matches.Sum(match => match.Key.Flat.Length + (match.Value is { } one ? TypeJson.BytesOf(one, int.MaxValue) : 0));
        if (bytes <= ReplyMemory.SmallBytes) return Show(page);

        using var reserved = await ReplyMemory.OfProcess.ReserveAsync(http, bytes, patience);
        if (reserved is null) return ReplyMemory.Busy;

        // The reservation now counts the page, so a slow client need not delay other queries.
        turn.Dispose();
        await Show(page).ExecuteAsync(http);
        return Results.Empty;
    }

    private static Answer Show(QueryReply.Page page)
    {
        var json = new JsonBuffer();
        json.Raw("{\"results\":["u8);
        foreach (var (key, value) in page.Matches)
        {
            json.Comma().Raw("{\"key\":"u8).String(key.Name);
            if (value is not null) TypeJson.WriteValue(json.Raw(",\"value\":"u8), value, allVersions: false);
            json.Raw((byte)'}');
        }

        json.Raw((byte)']');
        if (page.Next is { } next) json.Raw(",\"next\":"u8).String(next);
        if (page.IsPartial) json.Raw(",\"partial\":true"u8);
        return Answer.Json(json.Raw((byte)'}'));
    }
}
