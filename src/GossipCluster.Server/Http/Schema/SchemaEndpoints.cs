using System.Globalization;
using System.Text.Json.Nodes;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Node.Http.Data;
using GossipCluster.Node.Http.Data.Types;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Http.Server;
using GossipCluster.Node.Security;

namespace GossipCluster.Node.Http.Schema;

/// <summary>Shows and changes bucket types and bucket properties.</summary>
internal sealed class SchemaEndpoints(
    IStore store, RequestBodies bodies, AuditLog audit, UniqueDeclarations declarations, DuplicateEndpoints duplicates)
{
    private const int BodyBytesMax = 64 << 10;

    private ISchema Schema => store.Schema;

    public void Map(IEndpointRouteBuilder types)
    {
        const string bucket = "/types/{type}/buckets/{bucket}/props";
        types.MapRead("/types", ListTypes).Needs(Access.Observe);
        types.MapPut("/types/{type}", (Delegate)PutNewTypeAsync).WithExamples(("a type of sets with five replicas", """{"props":{"datatype":"set","n_val":5,"w":"all"}}"""));
        types.MapRead("/types/{type}/props", GetProperties);
        types.MapPut("/types/{type}/props", (Delegate)PutPropertiesAsync).WithExamples(("wait for all replicas", """{"props":{"w":"all"}}"""));
        types.MapRead(bucket, GetProperties);
        types.MapPut(bucket, (Delegate)PutPropertiesAsync).WithExamples(("wait for all replicas", """{"props":{"w":"all"}}"""));
        types.MapDelete(bucket, (Delegate)DeletePropertiesAsync);
        duplicates.Map(types);
    }

    /// <summary>List the bucket types</summary>
    internal IResult ListTypes() => Answer.Json(new
    {
        Types = Schema.Types.Select(type => new
        {
            type.Name, Datatype = TypeJson.Of(type.DataType).Name, NVal = type.N, type.Properties.Retired,
            Regions = type.Properties.WaitsForRegions ? "all" : null,
            Storage = type.Properties.IsOnDisk ? "disk" : null,
        }),
    });

    /// <summary>Create a bucket type</summary>
    /// <remarks>
    /// `datatype` is required, and `n_val` is 3 by default. Neither can be changed later, nor can `atomic`. With `ttl`, new keys expire
    /// after that many seconds, or with 0 only if a write says so. `GossipCluster-Nodes` says on how many nodes the type is already active.
    /// If the type exists, its properties are changed. If another node creates a different type with the same name at the same time,
    /// one of the two requests is refused.
    /// </remarks>
    internal async Task<IResult> PutNewTypeAsync(HttpContext http)
    {
        var name = RequestPath.Of(http).Type;
        if (!Key.TryCreate(name, "b", "k", out _, out var badName)) return Refusal.BadKey(badName);
        if (Schema.Find(name) is not null) return await PutPropertiesAsync(http);
        using var body = await ReadAsync(http);
        if (body.Refusal is { } badBody) return badBody;
        if (PropertiesReader.ReadNew(body.Bytes, name, out var type) is { } reasons) return Refuse(http, reasons);

        // Another request may create the type at this moment, with other indexes.
        var change = new TypeChange(type) { AddedIndexes = type.Properties.Indexes.Names };
        return await ChangeTypeAsync(http, change, StatusCodes.Status201Created);
    }

    /// <summary>Read the properties of a bucket type or a bucket</summary>
    /// <remarks>Properties that a bucket does not have itself come from its type.</remarks>
    internal IResult GetProperties(HttpContext http)
    {
        var path = RequestPath.Of(http);
        if (Schema.Find(path.Type) is not { } type) return Refusal.UnknownType(path.Type);

        var answer = new JsonObject { ["props"] = Describe(Schema, type, path.Bucket) };
        if (type.UnconfirmedIndexes.Names is [_, ..] unconfirmed) answer["unconfirmed_indexes"] = new JsonArray([.. unconfirmed]);
        return Answer.Json(answer);
    }

    /// <summary>The properties of a bucket type or, if <paramref name="bucket"/> is not empty, of a bucket.</summary>
    public static JsonObject Describe(ISchema schema, BucketType type, string bucket)
    {
        var properties = bucket.Length > 0 ? schema.PropertiesOf(type, bucket) : type.Properties;
        var quorums = properties.Quorums;
        var props = new JsonObject();
        if (bucket.Length > 0) props["name"] = bucket;
        foreach (var (name, value) in PropertiesReader.Fixed) props[name] = value?.DeepClone();
        if (type.IsAtomic) props["atomic"] = true;
        props["basic_quorum"] = quorums.BasicQuorum;
        props["datatype"] = TypeJson.Of(type.DataType).Name;
        if (properties.DecidesAll || properties.OverridesDecide) props["decide"] = properties.DecidesAll ? "all" : "auto";
        props["dw"] = Quorum(quorums.Dw);
        if (type.Properties.TimeToLive is not null) props["evict"] = type.Properties.Evict;
        if (type.Properties.WaitsForRegions) props["regions"] = "all";
        if (type.DataType == DataType.Hll) props["hll_precision"] = properties.HllPrecision;
        if (type.Properties.Indexes.Names is [_, ..] indexes) props["indexes"] = new JsonArray([.. indexes]);
        if (properties.RefusesMultiKey || properties.OverridesMulti) props["multi"] = properties.RefusesMultiKey ? "one-key" : "any";
        props["n_val"] = type.N;
        props["node_confirms"] = Quorum(quorums.NodeConfirms);
        props["notfound_ok"] = quorums.NotFoundOk;
        props["pr"] = Quorum(quorums.Pr);
        props["priority"] = type.Properties.Priority;
        props["pw"] = Quorum(quorums.Pw);
        props["r"] = Quorum(quorums.R);
        props["retired"] = type.Properties.Retired;
        props["retry_window"] = (int)type.Properties.RetryWindow.TotalSeconds;
        if (type.Properties.ScanBudget is var budget and not BucketProperties.ScanBudgetDefault) props["scan_budget"] = budget;
        if (type.Properties.IsOnDisk) props["storage"] = "disk";
        if (type.Properties.TimeToLive is { } timeToLive) props["ttl"] = timeToLive == TimeToLive.Never ? 0 : (int)timeToLive.TotalSeconds;
        props["w"] = Quorum(quorums.W);
        return props;

        static JsonNode Quorum(QuorumValue value) => int.TryParse(value.ToString(), CultureInfo.InvariantCulture, out var count) ? count : value.ToString();
    }

    /// <summary>The properties of a bucket for a backup. A restore must not set those in which the bucket follows its type.</summary>
    public static JsonObject DescribeOwn(ISchema schema, string typeName, string bucket)
    {
        var type = schema.Find(typeName)!;
        var (props, properties) = (Describe(schema, type, bucket), schema.PropertiesOf(type, bucket));
        if (!properties.OverridesDecide) props.Remove("decide");
        if (!properties.OverridesMulti) props.Remove("multi");
        props.Remove("indexes");
        return props;
    }

    /// <summary>Change the properties of a bucket type or a bucket</summary>
    /// <remarks>
    /// Properties that are not given keep their values. With `retired`, keys of the type can only be read and deleted; this can be
    /// reverted. `add_indexes` and `remove_indexes` change single indexes of a type, and `indexes` replaces all.
    /// </remarks>
    internal async Task<IResult> PutPropertiesAsync(HttpContext http)
    {
        var path = RequestPath.Of(http);

        // An operator may set the properties before the first write has created the type.
        if (Find(path, out var type) is { } unknown)
        {
            var offered = BucketType.OfferedToRedis(path.Type) ?? BucketType.Offered(path.Type);
            if (offered is null || type is not null) return unknown;
            if (path.Bucket.Length > 0 && StoreGateway.KeyOf(offered, path, "k", out _) is { } badBucket) return badBucket;
            type = offered;
        }

        using var body = await ReadAsync(http);
        if (body.Refusal is { } badBody) return badBody;
        var bucket = path.Bucket.Length > 0 ? path.Bucket : null;
        var old = bucket is null ? type.Properties : Schema.PropertiesOf(type, bucket);
        if (PropertiesReader.Read(body.Bytes, type, old, bucket, out var change) is { } reasons) return Refuse(http, reasons);
        if (bucket is null) return await ChangeTypeAsync(http, change, StatusCodes.Status204NoContent);

        var reply = Schema.Find(type.Name) is null && await Schema.PutTypeAsync(type, http.RequestAborted) is { Refusal: not null } none
            ? none
            : await Schema.PutBucketAsync(path.Type, bucket, change.Type.Properties, http.RequestAborted);
        return End(http, reply, StatusCodes.Status204NoContent);
    }

    /// <summary>Reset a bucket's properties to those of its type</summary>
    internal async Task<IResult> DeletePropertiesAsync(HttpContext http)
    {
        var path = RequestPath.Of(http);
        return Find(path, out _) is { } unknown ? unknown : End(http, await Schema.PutBucketAsync(path.Type, path.Bucket, null, http.RequestAborted), StatusCodes.Status204NoContent);
    }

    /// <summary>Finds the bucket type and checks the name of the bucket, if the path has one.</summary>
    private Refusal? Find(RequestPath path, out BucketType type)
    {
        type = Schema.Find(path.Type)!;
        if (type is null) return Refusal.UnknownType(path.Type);
        return path.Bucket.Length == 0 || Key.TryCreate(path.Type, path.Bucket, "k", out _, out var bad) ? null : Refusal.BadKey(bad);
    }

    private async ValueTask<RequestBody> ReadAsync(HttpContext http)
    {
        var body = await bodies.ReadAsync(http, BodyBytesMax);
        return http.Request.HasJsonContentType() ? body : body.Refuse(new Refusal(415, "content-type-not-supported", "The Content-Type of properties must be application/json."));
    }

    /// <summary>A change that names a unique index succeeds only when that index is confirmed.</summary>
    private async Task<IResult> ChangeTypeAsync(HttpContext http, TypeChange change, int status)
    {
        var reply = await Schema.ChangeTypeAsync(change, http.RequestAborted);
        var result = End(http, reply, status);
        if (reply.Refusal is not null) return result;

        var named = change.AddedIndexes.AddRange(change.SetsIndexes ? change.Type.Properties.Indexes.Names : []);
        return await declarations.ConfirmAsync(change.Type.Name, named, http.RequestAborted) switch
        {
            null => result,
            { HasDuplicates: true } failed => new Refusal(409, "index-has-duplicates", failed.Sentence),
            { IsRunning: true } running => Refusal.Again("index-building", running.Sentence),
            var failed => Refusal.Again("index-unconfirmed", failed.Sentence),
        };
    }

    private IResult End(HttpContext http, SchemaReply reply, int status)
    {
        var path = RequestPath.Of(http);
        var place = path.Bucket.Length > 0 ? $"{path.Type}/{path.Bucket}" : path.Type;
        audit.Add(http, $"a change of the properties of {place}", reply.Refusal ?? "done");
        if (reply is { IsTemporary: true, Refusal: { } cause })
            return Refusal.Again(reply.MayStillHappen ? "timed-out" : "unavailable", cause);
        if (reply.Refusal is { } refused) return new Refusal(409, "schema-refused", refused);
        http.Response.Headers[Answer.NodesHeader] = reply.Nodes.ToString(CultureInfo.InvariantCulture);
        return Results.StatusCode(status);
    }

    /// <summary>Without reasons, the whole body is invalid.</summary>
    private static IResult Refuse(HttpContext http, SortedDictionary<string, string> reasons)
    {
        if (reasons.Count == 0)
            return new Refusal(400, "bad-properties", "bucket PUT must be a JSON object of the form:\n{\"props\":{...bucket properties...}}") { IsVerbatim = true };
        if (!Negotiation.WantsProblem(http.Request)) return Answer.Json(reasons, StatusCodes.Status400BadRequest);
        return new Refusal(400, "bad-properties", string.Join("; ", reasons.Select(reason => $"{reason.Key} {reason.Value}")));
    }
}
