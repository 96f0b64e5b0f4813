using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Node.Http.Data.Types;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Http.Server;
using GossipCluster.Node.Logging;
using GossipCluster.Node.Security;
using GossipCluster.Node.Settings;

namespace GossipCluster.Node.Http.Data;

/// <summary>Runs many operations from one request.</summary>
internal sealed class BatchEndpoints(StoreGateway gateway)
{
    private const int StepBytes = 64 << 10;

    // Enough to fill several group commits, and a limit on the results that wait in memory to be sent.
    private const int RunningMax = 2048;

    // The store works on one group of writes while the results of another are sent.
    private const int GroupMax = RunningMax / 2;

    private static readonly Refusal BadLarge =
        Refusal.BadParameter("large query parameter must be 'true', and the batch must be one operation with \"replace\":true");

    public void Map(IEndpointRouteBuilder data) => data.MapPost("/batch", (Delegate)RunAsync)
        .WithQuery(
            "w", "dw", "pw", "node_confirms", "regions", "r", "pr", "n_val", "returnbody", "include_context", "value", "read_repair",
            "timeout", "view", "large")
        .RequireAuthorization(AccessRules.AnyToken)
        .WithExamples(("three operations", """{"operations":[{"type":"counters","bucket":"pages","key":"home","op":{"increment":1}},{"type":"sets","bucket":"tags","key":"home","read":true},{"type":"sets","bucket":"tags","key":"old","delete":true}]}"""));

    /// <summary>Run many operations in one request</summary>
    /// <remarks>
    /// Each operation has its own result, in the order of the operations. They run concurrently, so two operations on the same key may be applied in either order. A batch is not a
    /// transaction. If the body is not a batch, no operation is applied.
    /// </remarks>
    internal async Task<IResult> RunAsync(HttpContext http)
    {
        var isLines = http.Request.ContentType?.StartsWith(Negotiation.JsonLines, StringComparison.OrdinalIgnoreCase) == true;
        var large = http.Request.QueryString.HasValue ? http.Request.Query.First("large") : null;
        if (large is not (null or "true")) return BadLarge;
        var options = large is null ? gateway.Options : ForLarge(gateway.Options);
        if (RequestParameters.Parse(http.Request, options, out var parameters) is { } badParameter) return badParameter;
        if (FullView.Parse(http.Request, out var isFull) is { } badView) return badView;
        if (!isLines && !Negotiation.AcceptsJson(http.Request)) return Refusal.NotAcceptable;
        if (!isLines && !http.Request.HasJsonContentType()) return Refusal.NotJson;
        if (http.Request.Headers.ContainsKey(Answer.IdempotencyHeader)) return Refusal.OneKeyForABatch;
        if (Conditions.AreIn(http.Request)) return Conditions.InBatch;
        using var body = await gateway.Bodies.ReadAsync(http, options.BatchBodyBytesMax);
        List<BatchEntry> entries = [];
        var parser = new BatchParser(gateway, parameters, (Caller)http.User, body, new HttpSource(http));
        var bad = body.Refusal ?? parser.Parse(isLines, entries);
        bad ??= RefuseGrowth(entries);
        if (large is not null && bad == RequestBodies.MemoryShort) return Refusal.Again("memory-short", bad.Sentence);
        if (bad is not null) return bad;
        if (large is not null && entries is not [{ IsReplacement: true } or { Refusal: not null }]) return BadLarge;

        using var json = new JsonBuffer();
        var contentType = isLines ? Negotiation.JsonLines : Negotiation.Json;
        if (!isLines) json.Raw("{\"results\":["u8);
        var isFirst = true;
        foreach (var group in StartInOrder(entries, isFull, parameters.IncludeContext))
        {
            foreach (var result in await group)
            {
                if (!isLines && !isFirst) json.Raw((byte)',');
                isFirst = false;
                if (result.Value is null || !ReplyMemory.IsLarge(result.Value)) result.Write(json, parameters);
                else if (!await SendAsync(http, json, contentType) || !await SendLargeAsync(http, result, parameters)) return Results.Empty;
                if (isLines) json.Raw((byte)'\n');
                if (json.Length >= StepBytes && !await SendAsync(http, json, contentType)) return Results.Empty;
            }
        }

        if (!isLines) json.Raw("]}"u8);
        if (http.Response.HasStarted) await http.Response.BodyWriter.WriteAsync(json.Written);
        else await new Answer(StatusCodes.Status200OK, contentType, json.Written).ExecuteAsync(http);
        return Results.Empty;
    }

    /// <summary>While memory is short, a batch runs only if it does nothing but read and remove.</summary>
    private Refusal? RefuseGrowth(List<BatchEntry> entries) =>
        entries.Find(entry => entry.Write is { } write && write.Operation.AddsData).Write is { } growing
            ? gateway.Bodies.RefuseGrowth(growing.Operation)
            : null;

    /// <summary>The limits of a batch that is one whole value. Millions of elements can take minutes on a busy machine.</summary>
    private static HttpOptions ForLarge(HttpOptions options) => options with
    {
        BatchBodyBytesMax = (int)Math.Min(options.BodiesBytesMax, 1 << 30),
        TimeoutMax = TimeSpan.FromMinutes(10),
    };

    /// <summary>Sends and clears a buffer. False if the client has disconnected; operations that have started continue.</summary>
    private static async Task<bool> SendAsync(HttpContext http, JsonBuffer json, string? contentType)
    {
        if (!http.Response.HasStarted) http.Response.ContentType ??= contentType;
        for (var rest = json.Written; !rest.IsEmpty; rest = rest[Math.Min(rest.Length, StepBytes)..])
        {
            if ((await http.Response.BodyWriter.WriteAsync(rest[..Math.Min(rest.Length, StepBytes)])).IsCompleted) return false;
        }

        json.Clear();

        // After a wait for a slow client, this is a thread that serves other connections.
        if (!Thread.CurrentThread.IsThreadPoolThread) await Task.Yield();
        return true;
    }

    /// <summary>Its buffer is free when the reservation ends. The result of a write is never refused.</summary>
    private static async Task<bool> SendLargeAsync(HttpContext http, Result result, RequestParameters parameters)
    {
        using var reserved = await ReplyMemory.OfProcess.ReserveAsync(http, result.Value!, parameters.Timeout);
        using var json = new JsonBuffer();
        var shown = reserved is null && result.Copies is null ? new Result(ReplyMemory.Busy) : result;
        if (shown.Value is { } value && TypeJson.BytesOf(value, int.MaxValue) > LongAnswer.BytesMin)
            await LongAnswer.SendAsync(http, json, () => shown.Write(json, parameters));
        else shown.Write(json, parameters);
        return await SendAsync(http, json, contentType: null);
    }

    /// <summary>Starts operations ahead of the caller, as far as the limit allows. Consecutive writes go to the store together.</summary>
    private IEnumerable<Task<Result[]>> StartInOrder(List<BatchEntry> entries, bool isFull, bool hasContext)
    {
        var running = new Queue<(Task<Result[]> Results, int Weight)>();
        for (var (from, to, all) = (0, 1, 0); from < entries.Count; from = to++)
        {
            var (first, weight) = (entries[from], entries[from].Weight);
            while (first.Write is not null && to < entries.Count && entries[to].Write is not null && weight < GroupMax)
                weight += entries[to++].Weight;
            for (all += weight; all > RunningMax; all -= running.Dequeue().Weight) yield return running.Peek().Results;
            var results = first.Write is null ? ReadAsync(first, isFull, hasContext) : WriteAsync(entries[from..to], hasContext);
            running.Enqueue((results, weight));
        }

        while (running.TryDequeue(out var group)) yield return group.Results;
    }

    private async Task<Result[]> ReadAsync(BatchEntry entry, bool isFull, bool hasContext)
    {
        if (entry is not { Read: { } read, Type: { } type }) return [new Result(entry.Refusal)];
        var reply = await (entry.ReadDecides ? gateway.DecideAsync(read, type) : gateway.Store.ReadAsync(read));
        if (Refusal.Of(reply, type.DataType) is { } refusal) return [new Result(refusal)];
        var found = (ReadReply.Found)reply;
        var context = hasContext ? gateway.Encode(read.Key, read.Quorum.N, found.Clock, found.Value) : null;
        FullView? view = isFull ? new FullView(type, found.ExpiresAt, gateway.Now) : null;
        var tag = type.DataType == DataType.Document && !isFull ? Conditions.ETagOf(found.Value).Trim('"') : null;
        return [new Result(null, found.Value, context) { View = view, ETag = tag }];
    }

    private async Task<Result[]> WriteAsync(List<BatchEntry> entries, bool hasContext)
    {
        var writes = entries.Select(entry => entry.Write!).ToArray();
        var (replies, results) = (await gateway.Store.WriteAllAsync(writes), new Result[writes.Length]);
        for (var i = 0; i < results.Length; i++) results[i] = ResultOf(writes[i], replies[i], hasContext);
        return results;
    }

    private Result ResultOf(WriteCommand write, WriteReply reply, bool hasContext)
    {
        if (reply is not WriteReply.Written written) return new Result(Refusal.Of(reply, write));
        var context = hasContext ? gateway.Encode(write.Key, write.Quorum.N, written.Clock, written.Value) : null;
        return new Result(null, write.ReturnValue ? written.Value : null, context, written.Copies) { IsIdDropped = written.IsIdDropped };
    }

    private readonly record struct Result(Refusal? Refusal, DataValue? Value = null, string? Context = null, int? Copies = null)
    {
        public FullView? View { get; init; }

        public string? ETag { get; init; }

        public bool IsIdDropped { get; init; }

        public void Write(JsonBuffer json, in RequestParameters parameters)
        {
            json.Raw("{"u8).Name("status"u8).Number(Refusal?.Status ?? (Value is null ? 204 : 200));
            if (Refusal is not null) json.Name("error"u8).String(Refusal.Missing is null ? LogLine.OneLine(Refusal.Sentence) : "notfound").Name("title"u8).String(Refusal.Title);
            if (Refusal?.Stock is { } stock) json.Name("stock"u8).String(stock);
            if (Refusal is { IsUnapplied: true }) json.Name("applied"u8).Raw("false"u8);
            if (Value is not null && View is { } full) full.WriteMembers(json, Value, parameters.AllVersions);
            else if (Value is not null) TypeJson.WriteValue(json.Name("value"u8), Value, parameters.AllVersions);
            if (ETag is not null) json.Name("etag"u8).String(ETag);
            if (Context is not null) json.Name("context"u8).String(Context);
            if (Copies is { } copies) json.Name("copies"u8).Number(copies);
            if (IsIdDropped) json.Name("idempotency"u8).String("dropped");
            json.Raw((byte)'}');
        }
    }
}
