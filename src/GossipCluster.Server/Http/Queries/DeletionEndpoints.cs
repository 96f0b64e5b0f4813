using GossipCluster.Actors.Store;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Documents.Shards;
using GossipCluster.Node.Http.Data;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Http.Server;

namespace GossipCluster.Node.Http.Queries;

/// <summary>Deletes many keys of a bucket in one request.</summary>
internal sealed class DeletionEndpoints(StoreGateway gateway, BucketQueries queries)
{
    private const int AttemptsMax = 5;

    private static readonly string[] InUrl = ["w", "dw", "pw", "r", "pr", "regions", "timeout"];

    private static readonly Refusal Incomplete =
        Refusal.Again("query-incomplete", "Too few replicas have answered, so some keys may remain.");

    private static readonly Refusal TestsNothing =
        Refusal.BadParameter("Nothing was deleted, because the condition tests nothing. To delete all keys, send \"all\":true.");

    private static readonly Refusal KeepChanging =
        new(409, "condition-failed", $"Some matches were changed before each of {AttemptsMax} attempts to delete them.");

    public void Map(IEndpointRouteBuilder data) => data
        .MapPost("/types/{type}/buckets/{bucket}/deletions", (Delegate)DeleteAsync)
        .WithQuery(InUrl)
        .WithExamples(("the results of a query", """{"where":{"/state":"closed"}}"""), ("all keys", """{"all":true}"""));

    /// <summary>Delete a bucket, or the results of a query</summary>
    /// <remarks>
    /// The body has `"all":true`, or a `where` as in a query, or `documents`, an object with the `etag` of each key. A document that has
    /// changed since it matched is not deleted. The answer says how many keys were `deleted`. With `limit`, it can have `more`; then send
    /// the request again. The keys are not deleted at one moment, and a request that has failed can be repeated.
    /// </remarks>
    internal async Task<IResult> DeleteAsync(HttpContext http)
    {
        if (queries.Begin(http, out var type, out var query) is { } badRequest) return badRequest;
        if (RequestParameters.Parse(http.Request, gateway.Options, out var parameters) is { } badParameter) return badParameter;
        if (!http.Request.HasJsonContentType()) return Refusal.NotJson;

        // Other routes ignore unknown parameters. Here, one could be meant to spare some keys.
        if (http.Request.Query.Keys.Except(InUrl, StringComparer.OrdinalIgnoreCase).FirstOrDefault() is { } unknown)
            return Refusal.BadParameter($"Nothing was deleted. The URL of a deletion has no parameter '{unknown}'.");

        var properties = gateway.Store.Schema.PropertiesOf(type, query.Bucket.Bucket);
        if (parameters.Resolve(type, properties, out WriteQuorum quorum) is { } badQuorum) return badQuorum;

        var (wanted, badBody) = await ReadAsync(http);
        if (wanted is null) return badBody!;

        var decides = parameters.WritesDecide || properties.DecidesAll;
        var deleter = new KeyDeleter(gateway.Store, type, query, quorum, decides, http.RequestAborted);
        var refusal = wanted switch
        {
            { Documents: { } listed } => await deleter.DeleteAsync(listed),
            { Query: { } given } => await DeleteMatchesAsync(http, given, query, type, deleter, wanted.Limit),
            _ => await DeleteAllAsync(query, deleter, wanted.Limit, http.RequestAborted),
        };
        if (refusal is not null && deleter.Count == 0) return refusal;
        if (refusal is not null) return refusal with { Sentence = $"At least {deleter.Count} keys were deleted. {refusal.Sentence}" };
        return AnswerOf(wanted, deleter.Count);
    }

    private static Answer AnswerOf(Deletion wanted, long count)
    {
        var json = new JsonBuffer();
        json.Raw((byte)'{').Name("deleted"u8).Number(count);
        if (count >= wanted.Limit) json.Name("more"u8).Boolean(true);
        return Answer.Json(json.Raw((byte)'}'));
    }

    private async Task<(Deletion?, Refusal?)> ReadAsync(HttpContext http)
    {
        using var body = await gateway.Bodies.ReadAsync(http, Deletion.BodyBytesMax);
        if (body.Refusal is { } badBody) return (null, badBody);
        return Deletion.Parse(body.Bytes.Span, out var wanted) is { } invalid ? (null, invalid) : (wanted, null);
    }

    private async Task<Refusal?> DeleteAllAsync(Query query, KeyDeleter deleter, long limit, CancellationToken cancel)
    {
        await foreach (var part in gateway.Store.KeysAsync(query.Bucket.Type, query.Bucket.Bucket, cancel))
        {
            if (part is null) return Incomplete;

            for (var done = 0; done < part.Count && deleter.Count < limit;)
            {
                var keys = part.Skip(done).Take((int)Math.Min(limit - deleter.Count, part.Count)).ToList();
                if (await deleter.DeleteAsync(keys.ConvertAll(name => new DoomedKey(name, Tag: null))) is { } refusal) return refusal;
                done += keys.Count;
            }

            if (deleter.Count >= limit) break;
        }

        return null;
    }

    /// <summary>Reads a page again if some of its documents have changed, because they may still match.</summary>
    private async Task<Refusal?> DeleteMatchesAsync(
        HttpContext http, QueryParameters given, Query query, BucketType type, KeyDeleter deleter, long limit)
    {
        if (new QueryParser(given, type, gateway.Store.Schema).Complete(ref query) is { } badQuery) return badQuery;
        if (query.Plan!.MatchesAll) return TestsNothing;

        for (var attempt = 1; deleter.Count < limit;)
        {
            var (page, refusal) = await NextPageAsync(query with { Limit = (int)Math.Min(limit - deleter.Count, Query.LimitMax) });
            if (page is null || page.IsPartial) return refusal ?? Incomplete;

            var countBefore = deleter.Count;
            var matches = page.Matches.Select(match => new DoomedKey(match.Key.Name, ValueTag.Of(match.Value!))).ToList();
            if (await deleter.DeleteAsync(matches) is { } failure) return failure;

            var isDone = deleter.Count - countBefore == matches.Count;
            attempt = isDone || deleter.Count > countBefore ? 1 : attempt + 1;
            if (attempt > AttemptsMax) return KeepChanging;
            if (!isDone) continue;
            if (page.Next is not { } next) break;

            query = QueryCursor.Resume(query, next)!;
        }

        return null;

        async Task<(QueryReply.Page?, Refusal?)> NextPageAsync(Query part)
        {
            using var turn = await QueryTurns.OfProcess.WaitAsync(part.Timeout, http.RequestAborted);
            return turn is null ? (null, QueryTurns.Busy) : await queries.RunAsync(part, type, http.RequestAborted);
        }
    }
}
