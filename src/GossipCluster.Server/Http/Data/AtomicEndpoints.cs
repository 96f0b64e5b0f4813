using GossipCluster.Actors.Hosting;
using GossipCluster.Actors.Loop;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Operations;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Node.Http.Data.Types;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Http.Server;
using GossipCluster.Node.Security;

namespace GossipCluster.Node.Http.Data;

/// <summary>Changes or reads several keys of an atomic bucket at one moment.</summary>
internal sealed class AtomicEndpoints(StoreGateway gateway, ICluster cluster, RouteHints routes)
{
    public const string BatchRoute = $"{Bucket}/batch";

    private const string Bucket = "/types/{type}/buckets/{bucket}";

    private const string Example = """
        {"operations":[
          {"key":"stock","op":{"update":{"apples_counter":{"increment":-1}}},"if_match":"*"},
          {"key":"order-17","op":{"update":{"item_register":"apples"}},"if_none_match":"*"}]}
        """;

    // A subscription writes a record before each call of its handler. So it cannot see half of a restore, or change its records.
    private static readonly Refusal Restoring =
        Refusal.Unavailable("A backup is being restored into this cluster. Subscriptions go on when that has ended.");

    public void Map(IEndpointRouteBuilder data)
    {
        data.MapPost(BatchRoute, (Delegate)RunAsync)
            .WithQuery("returnbody", "timeout")
            .Needs(Access.Read, Access.Read)
            .WithExamples(("sell from a stock", Example));
        data.MapRead($"{Bucket}/snapshot", SnapshotAsync);
    }

    /// <summary>Run operations on an atomic bucket as one change</summary>
    /// <remarks>
    /// They run in order, and all of them take effect or none. `if_match` and `if_none_match` take an `etag` or `*`. The header
    /// `Idempotency-Key` covers the whole batch. Each result has the `value` and `etag` of a read, or with `returnbody` of a write.
    /// `"number":{"counter":KEY,"into":POINTER}` in place of `op` gives a document the next number, and its result has that `number`.
    /// </remarks>
    internal async Task<IResult> RunAsync(HttpContext http)
    {
        var path = RequestPath.Of(http);
        if (Resolve(gateway, path, out var type, out var bucket) is { } badBucket) return badBucket;
        if (RequestParameters.Parse(http.Request, gateway.Options, out var parameters) is { } badParameter) return badParameter;
        if (RefuseQuorum(type, parameters) is { } badQuorum) return badQuorum;
        if (!Negotiation.AcceptsJson(http.Request)) return Refusal.NotAcceptable;
        if (!http.Request.HasJsonContentType()) return Refusal.NotJson;
        if (gateway.ReadId(http.Request.Headers[Answer.IdempotencyHeader], type, out var id) is { } badId) return badId;

        using var body = await gateway.Bodies.ReadAsync(http, gateway.Options.BodyBytesMax);
        List<BatchStep> steps = [];
        var parser = new AtomicBatchParser(gateway, type, path.Bucket, parameters.ReturnBody, body);
        if ((body.Refusal ?? parser.Parse(steps)) is { } bad) return bad;

        var batch = new AtomicBatch(type.DataType, steps);
        var access = batch.OnlyReads ? Access.Read : Access.Write;
        if (AccessRequirement.MissingOf((Caller)http.User, access, type.Name, path.Bucket) is { } missing)
            return AccessRequirement.Refuse(missing);
        if (!batch.OnlyReads && type.Name == BucketType.OfSubscriptions && cluster.History.IsRestoring) return Restoring;
        if (!batch.OnlyReads && gateway.Bodies.RefuseGrowth(batch, bucket) is { } noMemory) return noMemory;

        _ = WriteQuorum.TryResolve(type.N, QuorumParameters.None, QuorumProperties.Standard, [], out var majority);
        var command = new WriteCommand(bucket, type.DataType, batch, majority)
        {
            Timeout = parameters.Timeout,
            Id = id,
            TimeToLive = null,
            Deciding = Deciding.Always,
            Source = new HttpSource(http),
        };
        routes.AddTo(http, bucket, type.N);
        var reply = await new OnLoop<WriteReply>(gateway.Store.WriteAsync(command), gateway.Options.AnswersOnLoop);
        return reply is WriteReply.Written { Result: BatchResult results }
            ? await ShowAsync(http, results, parameters)
            : Refusal.Of(reply, command)!;
    }

    /// <summary>Read all keys of an atomic bucket at one moment</summary>
    /// <remarks>
    /// Each line has a `key`, and the members of a read with `view=full`. The last line is `{"end":true}`; without it, keys are missing.
    /// Only the primaries of the bucket answer. `…/keys/KEY/replicas` names them.
    /// </remarks>
    internal async Task<IResult> SnapshotAsync(HttpContext http, ICluster cluster, IExports exports)
    {
        var path = RequestPath.Of(http);
        if (Resolve(gateway, path, out var type, out var bucket) is { } badBucket) return badBucket;

        var replica = new ReplicaAddress(type.N, cluster.State.Ring.PartitionOf(bucket.PlacementHash));
        Key? tooLarge = null;
        using var json = new JsonBuffer();
        await foreach (var part in exports.ExportAsync(replica, known: [], withDevices: false, http.RequestAborted))
        {
            if (part is null or { MayBeTorn: true }) return http.Response.HasStarted ? Results.Empty : NoSnapshot(part is null);

            if (!http.Response.HasStarted) http.Response.ContentType = Negotiation.JsonLines;
            if (!await ExportSender.TrySendAsync(http, part, json, () => WriteLines(part))) return ExportSender.NoMemory(http, part);
        }

        return Results.Empty;

        void WriteLines(ExportPart part)
        {
            foreach (var (key, value, end) in part.ReadValues())
            {
                if (!key.IsAtomic || key.Type != type.Name || key.Bucket != path.Bucket || key == tooLarge) continue;

                if (part.HasPiece) tooLarge = key;
                json.Raw((byte)'{').Name("key"u8).String(key.Name);
                var expires = end == DateTimeOffset.MaxValue ? null : end;
                new FullView(type, expires, gateway.Now).WriteMembers(json, part.HasPiece ? Placeholder.Value : value, allVersions: false);
                json.Raw("}\n"u8);
            }

            if (part.Next is null) json.Raw("{\"end\":true}\n"u8);
        }
    }

    private static Refusal? RefuseQuorum(BucketType type, RequestParameters parameters)
    {
        if (parameters.Resolve(type, type.Properties, out WriteQuorum quorum) is { } bad) return bad;

        var copies = Math.Max(Math.Max(quorum.W, quorum.Dw), Math.Max(quorum.Pw, quorum.NodeConfirms));
        return quorum.InAllRegions || copies > (type.N / 2) + 1
            ? Refusal.BadParameter("An atomic batch waits for a majority in the home region. It cannot wait for more copies or regions.")
            : null;
    }

    private static Refusal NoSnapshot(bool isOfThisNode) => Refusal.Unavailable(isOfThisNode
        ? "This node is not a primary of the bucket in its home region, or is sending too many snapshots and backups."
        : "A snapshot needs a majority of the bucket's primaries in its home region. Run gossip doctor.");

    /// <summary>The results of a change are never refused, because that would hide that it was applied.</summary>
    private static async Task<IResult> ShowAsync(HttpContext http, BatchResult results, RequestParameters parameters)
    {
        var bytes = results.Size;
        if (bytes > DatatypeEndpoints.SmallBytesMax) await Task.Yield();

        using var reserved =
            bytes > ReplyMemory.SmallBytes ? await ReplyMemory.OfProcess.ReserveAsync(bytes, parameters.Timeout, http.Abort) : null;
        var json = new JsonBuffer();
        json.Raw("{\"results\":["u8);
        foreach (var (state, number) in results.ReadKeys().Zip(results.ReadNumbers()))
        {
            json.Comma().Raw((byte)'{');
            if (state.Value is { } value) Write(json, value, state.ExpiresAt);
            if (number is { } given) json.Name("number"u8).Number(given);
            json.Raw((byte)'}');
        }

        await Answer.Json(json.Raw("]}"u8), StatusCodes.Status200OK).ExecuteAsync(http);
        return Results.Empty;
    }

    private static void Write(JsonBuffer json, DataValue value, DateTimeOffset? expires)
    {
        TypeJson.WriteValue(json.Name("value"u8), value, allVersions: false);
        json.Name("etag"u8).String(Conditions.ETagOf(value).Trim('"'));
        if (expires is { } end) json.Name("expires"u8).String(Answer.Time(end));
    }

    /// <summary>Looks up the atomic bucket that the path names.</summary>
    public static Refusal? Resolve(StoreGateway gateway, RequestPath path, out BucketType type, out Key bucket)
    {
        bucket = default;
        var unknown = gateway.Resolve(path.Type, path.Bucket, out var place);
        type = place.Type;
        if ((unknown ?? StoreGateway.KeyOf(type, path, "-", out _)) is { } bad) return bad;
        if (!type.IsAtomic)
            return new Refusal(
                400, "not-atomic", $"The bucket type '{type.Name}' is not atomic. Create one with the property \"atomic\":true.");

        bucket = Key.OfAtomicBucket(type.Name, path.Bucket);
        return null;
    }
}
