using System.Globalization;
using System.Security.Cryptography;
using GossipCluster.Actors.Hosting;
using GossipCluster.Actors.Loop;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Node.Http.Data.Types;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Http.Server;
using Microsoft.AspNetCore.Http.Features;

namespace GossipCluster.Node.Http.Data;

/// <summary>Reads, changes and deletes single data. It only parses requests, calls the store and translates the result.</summary>
internal sealed class DatatypeEndpoints(StoreGateway gateway, ICluster cluster, RouteHints routes)
{
    public const string Route = "/types/{type}/buckets/{bucket}/datatypes/{key}";

    /// <summary>Larger bodies and values would hold an event loop for too long.</summary>
    public const int SmallBytesMax = 4 << 10;

    private const string KeyLetters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
    private const int MadeKeyLength = 22;

    private static readonly string[] ReadParameters =
        ["r", "pr", "regions", "n_val", "include_context", "value", "context", "read_repair", "timeout", "view", .. PartRequest.Parameters];
    private static readonly string[] WriteParameters =
        ["w", "dw", "pw", "node_confirms", "regions", "n_val", "returnbody", "include_context", "value", "timeout", "ttl"];
    private static readonly (string Name, string Json)[] Operations =
        [.. TypeJson.All.SelectMany(type => type.Examples.Select(example => ($"{type.Name}: {example.Name}", example.Json)))];

    public void Map(IEndpointRouteBuilder data)
    {
        const string bucket = "/types/{type}/buckets/{bucket}";
        data.MapRead(Route, ReadAsync).WithQuery(ReadParameters);
        data.MapRead(bucket + "/keys/{key}", ReadAsync).WithQuery(ReadParameters);
        data.MapPost(Route, (Delegate)WriteAsync).WithConditions().WithQuery(WriteParameters).WithExamples(Operations);
        data.MapPost(bucket + "/datatypes", (Delegate)CreateAsync).WithConditions().WithQuery(WriteParameters).WithExamples(Operations);
        data.MapRead(bucket + "/datatypes", () => Results.NotFound()).ExcludeFromDescription();
        data.MapDelete(bucket + "/keys/{key}", (Delegate)DeleteAsync).WithConditions()
            .WithQuery("w", "dw", "pw", "node_confirms", "regions", "n_val", "timeout");
    }

    /// <summary>Read a datum</summary>
    /// <remarks>
    /// Returns the type, the value and, for sets, maps, registers and flags, the context. Send the context with a later remove: it then removes only what this answer shows. The
    /// address with `keys` returns the same as the one with `datatypes`. If the key expires, `GossipCluster-TTL` says in how many seconds.
    /// `ETag` identifies the value, for `If-Match` in a later write. For a part of a list or sorted set, the answer has the `total`
    /// number of elements and the `rank` of its first one, but no `ETag`.
    /// </remarks>
    internal Task<IResult> ReadAsync(HttpContext http) => ReadKeyAsync(http, BodyForm.Operation);

    public async Task<IResult> ReadKeyAsync(HttpContext http, BodyForm form)
    {
        var path = RequestPath.Of(http);
        if (gateway.Resolve(path.Type, path.Bucket, out var place) is { } unknown) return unknown;
        if (RequestParameters.Parse(http.Request, gateway.Options, out var parameters) is { } badParameter) return badParameter;
        if (!Negotiation.AcceptsJson(http.Request)) return Refusal.NotAcceptable;
        if (StoreGateway.KeyOf(place.Type, path, path.Key, out var key) is { } badKey) return badKey;
        if (parameters.Resolve(place.Type, place.Properties, out ReadQuorum quorum) is { } badQuorum) return badQuorum;
        if (FullView.Parse(http.Request, out var isFull) is { } badView) return badView;
        if (PartRequest.Parse(http.Request, place.Type.DataType, out var part) is { } badPart) return badPart;
        var context = parameters.Context ?? StoreGateway.TokenHeader(http.Request);
        if (gateway.Decode(key, context, out var atLeast, out _) is { } badToken) return badToken;
        if (parameters.ResolveRead(place.Type, place.Properties, out var decides) is { } cannotDecide) return cannotDecide;

        routes.AddTo(http, key, quorum.N);
        var read = new ReadCommand(key, quorum)
        {
            Timeout = parameters.Timeout,
            AtLeast = atLeast,
            AwaitRepair = parameters.AwaitRepair,
            Source = new HttpSource(http),
        };
        var onLoop = gateway.Options.AnswersOnLoop && part is null;
        var decision = decides ? StoreGateway.DecisionOf(read, place.Type) : null;
        var reply = decision is not null
            ? StoreGateway.ReadReplyOf(await new OnLoop<WriteReply>(gateway.Store.WriteAsync(decision), onLoop))
            : await new OnLoop<ReadReply>(gateway.Store.ReadAsync(read), onLoop);
        var token = reply switch
        {
            ReadReply.Found found => gateway.Encode(key, quorum.N, found.Clock, found.Value),
            ReadReply.NotFound missing => gateway.Encode(key, quorum.N, missing.Clock, value: null),
            _ => null,
        };
        if (token is not null) http.Response.Headers[Answer.ContextHeader] = token;
        if (decides) http.Response.Headers[Answer.TimeHeader] = gateway.Now.ToString("O", CultureInfo.InvariantCulture);
        if (decides && place.Type.DataType == DataType.Register && cluster.History.FenceMin is > 0 and var fence)
            http.Response.Headers[Answer.FenceHeader] = fence.ToString(CultureInfo.InvariantCulture);
        if (reply is ReadReply.Found { ExpiresAt: { } end })
            http.Response.Headers[Answer.TimeToLiveHeader] = FullView.SecondsLeft(end, gateway.Now).ToString(CultureInfo.InvariantCulture);
        if (Refusal.Of(reply, place.Type.DataType) is { } refusal) return refusal;
        var datum = (ReadReply.Found)reply;
        FullView? view = isFull ? new FullView(place.Type, datum.ExpiresAt, gateway.Now) : null;
        var answer = new ValueAnswer(datum.Value, parameters, token, form) { View = view };
        if (part?.Of(datum.Value, out var within) is { } elements) answer = answer with { Value = elements, Part = within };
        return await answer.ShowAsync(http, mayRefuse: true);
    }

    /// <summary>Change a datum</summary>
    /// <remarks>
    /// The body is one operation for the data type of the bucket type. A key that does not exist is created. With a context, a remove affects only what that context covers; without
    /// one, it affects everything that the node has. `GossipCluster-Copies` says how many nodes have the write. After a 503 because of a quorum, the write may have been applied. With
    /// `ttl` and without a body, only the time changes after which the key expires.
    /// </remarks>
    internal Task<IResult> WriteAsync(HttpContext http) => WriteKeyAsync(http, RequestPath.Of(http).Key, location: null);

    /// <summary>Create a datum with a generated key</summary>
    /// <remarks>Like a write with a key, but the node generates the key and returns its address in `Location`.</remarks>
    internal Task<IResult> CreateAsync(HttpContext http)
    {
        // If the client sends the request again, it must get the same key.
        var path = RequestPath.Of(http);
        var key = Guid.TryParse(http.Request.Headers[Answer.IdempotencyHeader].ToString().Trim('"'), out var id)
            ? string.Concat(SHA256.HashData(id.ToByteArray()).Take(MadeKeyLength).Select(number => KeyLetters[number % KeyLetters.Length]))
            : RandomNumberGenerator.GetString(KeyLetters, MadeKeyLength);
        return WriteKeyAsync(http, key, $"/types/{Uri.EscapeDataString(path.Type)}/buckets/{Uri.EscapeDataString(path.Bucket)}/keys/{key}");
    }

    /// <summary>Delete a datum</summary>
    /// <remarks>With a context, changes that it does not cover are kept. Without one, everything that the node has is deleted.</remarks>
    internal async Task<IResult> DeleteAsync(HttpContext http)
    {
        var path = RequestPath.Of(http);
        if (gateway.Resolve(path.Type, path.Bucket, out var place) is { } unknown) return unknown;
        if (RequestParameters.Parse(http.Request, gateway.Options, out var parameters) is { } badParameter) return badParameter;
        if (StoreGateway.KeyOf(place.Type, path, path.Key, out var key) is { } badKey) return badKey;
        if (parameters.Resolve(place.Type, place.Properties, out WriteQuorum quorum) is { } badQuorum) return badQuorum;
        var context = StoreGateway.TokenHeader(http.Request, alsoVclock: true);
        if (gateway.Decode(key, context, out var observed, out var seen) is { } badToken) return badToken;
        if (gateway.ReadId(http.Request.Headers[Answer.IdempotencyHeader], place.Type, out var id) is { } badId) return badId;
        if (Conditions.Parse(http.Request, out var conditions) is { } badCondition) return badCondition;

        var command = new WriteCommand(key, place.Type.DataType, Operation.Delete.Instance.After(seen), quorum)
        {
            Timeout = parameters.Timeout,
            Observed = observed,
            Id = id,
            TimeToLive = StoreGateway.TimeToLiveOf(place.Type, renewed: null),
            Source = new HttpSource(http),
        };
        command = conditions.ApplyTo(command, parameters.WritesDecide || place.Properties.DecidesAll);
        return await AnswerAsync(http, command, await gateway.Store.WriteAsync(command), parameters, location: null, BodyForm.Operation);
    }

    public async Task<IResult> WriteKeyAsync(HttpContext http, string name, string? location, BodyForm form = BodyForm.Operation)
    {
        var path = RequestPath.Of(http);
        if (gateway.Resolve(path.Type, path.Bucket, out var place) is { } unknown) return unknown;
        if (RequestParameters.Parse(http.Request, gateway.Options, out var parameters) is { } badParameter) return badParameter;
        if (!Negotiation.AcceptsJson(http.Request)) return Refusal.NotAcceptable;
        var isTouch = parameters.TimeToLive is not null && form == BodyForm.Operation && location is null
            && http.Features.Get<IHttpRequestBodyDetectionFeature>()?.CanHaveBody == false;
        if (!isTouch && http.Request.ContentType != Negotiation.Json && !http.Request.HasJsonContentType()) return Refusal.NotJson;
        if (StoreGateway.KeyOf(place.Type, path, name, out var key) is { } badKey) return badKey;
        if (parameters.Resolve(place.Type, place.Properties, out WriteQuorum quorum) is { } badQuorum) return badQuorum;
        if (gateway.ReadId(http.Request.Headers[Answer.IdempotencyHeader], place.Type, out var id) is { } badId) return badId;
        if (Conditions.Parse(http.Request, out var conditions) is { } badCondition) return badCondition;

        using var body = await gateway.Bodies.ReadAsync(http, gateway.Options.BodyBytesMax);
        if (body.Refusal is { } badBody) return badBody;
        var type = place.Type.DataType;
        Operation operation = Operation.Touch.Instance;
        string? context = null;
        if (!isTouch && Parse(place.Type, body.Bytes, form, out operation, out context) is { } badOperation) return badOperation;
        if (gateway.Bodies.RefuseGrowth(operation, key) is { } noMemory) return noMemory;

        context ??= StoreGateway.TokenHeader(http.Request);
        if (gateway.Decode(key, context, out var observed, out var seen) is { } badToken && StoreGateway.UsesContext(type)) return badToken;

        var command = new WriteCommand(key, type, operation.After(seen), quorum)
        {
            Timeout = parameters.Timeout,
            Observed = observed,
            Id = id,
            TimeToLive = StoreGateway.TimeToLiveOf(place.Type, parameters.TimeToLive),
            ReturnValue = parameters.ReturnBody,
            Source = new HttpSource(http),
        };
        command = conditions.ApplyTo(command, parameters.WritesDecide || place.Properties.DecidesAll);
        routes.AddTo(http, key, quorum.N);
        var reply = await new OnLoop<WriteReply>(gateway.Store.WriteAsync(command), gateway.Options.AnswersOnLoop && !parameters.ReturnBody);
        return await AnswerAsync(http, command, reply, parameters, location, form);
    }

    private Refusal? Parse(BucketType type, ReadOnlyMemory<byte> body, BodyForm form, out Operation operation, out string? context) =>
        OperationParser.Parse(type.DataType, body, gateway.Options.Limits, out operation, out context, type.IsRedis, form);

    private ValueTask<IResult> AnswerAsync(
        HttpContext http, WriteCommand command, WriteReply reply, in RequestParameters parameters, string? location, BodyForm form)
    {
        if (reply is not WriteReply.Written written) return new(Refusal.Of(reply, command)!);
        var (response, token) = (http.Response, gateway.Encode(command.Key, command.Quorum.N, written.Clock, written.Value));
        response.Headers[Answer.ContextHeader] = token;
        response.Headers[Answer.CopiesHeader] = written.Copies.ToString(CultureInfo.InvariantCulture);
        if (written.IsIdDropped) response.Headers[Answer.IdempotencyStateHeader] = "dropped";
        if (location is not null) response.Headers.Location = location;
        var status = location is null ? StatusCodes.Status200OK : StatusCodes.Status201Created;
        if (command.ReturnValue && written.Value is { } value)
            return new ValueAnswer(value, parameters, token, form) { Status = status }.ShowAsync(http, mayRefuse: false);

        // Results.StatusCode would create a scope of services and a logger for each request.
        response.StatusCode = location is null ? StatusCodes.Status204NoContent : status;
        return new(Results.Empty);
    }
}
