using System.Diagnostics;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Documents.Shards;
using GossipCluster.Node.Http.Data;
using GossipCluster.Node.Http.Messages;

namespace GossipCluster.Node.Http.Queries;

/// <summary>Runs queries for the endpoints that return or delete their results.</summary>
internal sealed class BucketQueries(StoreGateway gateway, ScanLog scans)
{
    /// <summary>Reads the bucket, the quorum and the timeout of a request. <see cref="QueryParser"/> adds the rest.</summary>
    public Refusal? Begin(HttpContext http, out BucketType type, out Query query)
    {
        query = null!;
        var path = RequestPath.Of(http);
        var unknown = gateway.Resolve(path.Type, path.Bucket, out var place);
        type = place.Type;
        if (unknown is not null) return unknown;
        if (RequestParameters.Parse(http.Request, gateway.Options, out var parameters) is { } badParameter) return badParameter;
        if (!Negotiation.AcceptsJson(http.Request)) return Refusal.NotAcceptable;
        if (StoreGateway.KeyOf(type, path, "-", out var bucket) is { } badBucket) return badBucket;
        if (parameters.Resolve(type, place.Properties, out ReadQuorum quorum) is { } badQuorum) return badQuorum;
        if (parameters.ResolveRead(type, place.Properties, out var decides) is { } cannotDecide) return cannotDecide;

        var source = new HttpSource(http);
        query = new Query(bucket, Filter: null, quorum) { Timeout = parameters.Timeout, NeedsMajority = decides, Source = source };
        return null;
    }

    /// <summary>Returns either a page or a refusal. The caller must have one of the <see cref="QueryTurns"/>.</summary>
    public async Task<(QueryReply.Page? Page, Refusal? Refusal)> RunAsync(Query query, BucketType type, CancellationToken cancel)
    {
        var reply = await gateway.Store.QueryAsync(query, ReadAsync, cancel);
        if (query.Plan is { IsScan: true }) scans.Note(query, type, reply);
        return reply is QueryReply.Page page ? (page, null) : (null, RefusalOf(reply, query, type));

        ValueTask<ReadReply> ReadAsync(ReadCommand command)
        {
            var read = command with { Source = query.Source };
            return query.NeedsMajority ? gateway.DecideAsync(read, type) : gateway.Store.ReadAsync(read);
        }
    }

    private static Refusal RefusalOf(QueryReply reply, Query query, BucketType type) => reply switch
    {
        QueryReply.Building building => Refusal.Again("index-building", building.Sentence),
        QueryReply.Incomplete incomplete => Refusal.Again("query-incomplete", incomplete.Sentence),
        QueryReply.NotANumber invalid => new Refusal(400, "not-a-number", invalid.Sentence),
        QueryReply.TooLarge large => new Refusal(413, "operation-too-large", large.Sentence),
        QueryReply.OverBudget => new IndexAdvice(type, query.Plan!.Search).OverBudget(),
        QueryReply.ReadFailed failed => Refusal.Of(failed.Reply, type.DataType)!,
        _ => throw new UnreachableException(reply.GetType().Name),
    };
}
