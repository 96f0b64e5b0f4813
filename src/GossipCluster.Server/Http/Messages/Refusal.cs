using System.Globalization;
using System.Text;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Documents.Data;
using GossipCluster.Node.Logging;

namespace GossipCluster.Node.Http.Messages;

/// <summary>An error that answers a request: one line of text, or problem details (RFC 9457) if the client accepts them.</summary>
/// <param name="Status">The HTTP status.</param>
/// <param name="Title">An error code for programs, in kebab-case. It never changes.</param>
/// <param name="Sentence">The message for people: what is wrong and what to do. Without the newline that ends it in a text answer.</param>
internal sealed record Refusal(int Status, string Title, string Sentence) : IResult
{
    private const int OperationTextMax = 1000;

    /// <summary>When the client may try again; null if the same request would fail again.</summary>
    public TimeSpan? RetryAfter { get; init; }

    /// <summary>Whether the store has counted this failure. Otherwise it is added to the traffic when it is sent.</summary>
    private bool IsCounted { get; init; }

    /// <summary>With <see cref="NotFound"/>: the data type of the missing key.</summary>
    public DataType? Missing { get; init; }

    /// <summary>Why a decrement of a limit is refused: <c>sold-out</c> or <c>out-of-reach</c>.</summary>
    public string? Stock { get; init; }

    /// <summary>The name of the index that the refusal is about.</summary>
    public string? Index { get; init; }

    /// <summary>With <c>no-such-index</c>: the budget that a scan would exceed.</summary>
    public int? Budget { get; init; }

    /// <summary>True if the write was not applied, although <see cref="Title"/> leaves that open.</summary>
    public bool IsUnapplied { get; init; }

    /// <summary>True if this node has lost the node that it passed the write to. A client can repeat the write here at once.</summary>
    public bool IsCoordinatorLost { get; init; }

    /// <summary>True if the message contains no text from the client, so that it may keep its line breaks.</summary>
    public bool IsVerbatim { get; init; }

    public static Refusal EmptyBody { get; } = new(400, "bad-json", "Couldn't decode JSON: the body is empty");

    public static Refusal NotUtf8 { get; } = new(400, "bad-json", "Malformed JSON submitted, invalid UTF-8");

    public static Refusal LoneSurrogate { get; } = new(400, "bad-json", "Couldn't decode JSON: half of a surrogate pair (\\ud800 to \\udfff) needs its other half");

    public static Refusal Fault { get; } = Again("internal-fault", "An internal error occurred in this node and was logged. The request may have been applied.");

    public static Refusal OutOfMemory { get; } = Again(
        "internal-fault", "This node ran out of memory. The request may have been applied. Send smaller requests, or give the node more memory.");

    public static Refusal NotJson { get; } = new(406, "content-type-not-acceptable", "The Content-Type of an operation must be application/json.");

    public static Refusal NotAcceptable { get; } = new(406, "not-acceptable", "The answer would be application/json, but the Accept header does not allow that.");

    public static Refusal TooDeep { get; } = new(400, "too-deep", $"Maps can be nested at most {OperationLimits.DepthMax} levels deep.");

    public static Refusal ValueTooLarge { get; } = new(
        422, "value-too-large",
        "The key is too large to be read whole. Read parts of it with Redis commands, or copy it with gossip backup.");

    /// <summary>Leaves out the parser's advice about a trailing comma, which a client cannot follow.</summary>
    public static Refusal BadJson(string why)
    {
        var cause = why.Replace(" in this mode. Change the reader options", string.Empty, StringComparison.Ordinal);
        return new Refusal(400, "bad-json", $"Couldn't decode JSON: {cause}");
    }

    public static Refusal BadOperation(DataType type, string operation) => new(400, "bad-operation", $"Invalid operation on datatype '{NameOf(type)}': {Cut(operation)}");

    public static Refusal BadField(string name) => new(400, "bad-field", $"Invalid map field name '{Cut(name)}'");

    public static Refusal BadContext(string sentence) => new(400, "bad-context", sentence);

    public static Refusal BadPosition(string sentence) => new(400, "bad-position", sentence);

    public static Refusal BadKey(string sentence) => new(400, "bad-key", sentence);

    public static Refusal BadParameter(string sentence) => new(400, "bad-parameter", sentence);

    public static Refusal BadBatchEntry(string sentence) => new(400, "bad-batch-operation", sentence);

    public static Refusal BadIdempotencyKey { get; } = new(400, "bad-idempotency-key", "The Idempotency-Key must be a UUID of version 7, such as 019b3f5c-8a7e-7c3d-9b1f-2e4a6c8d0f13.");

    public static Refusal OneKeyForABatch { get; } = new(400, "bad-idempotency-key", "A batch has no Idempotency-Key. Give each operation its own idempotency_key.");

    public const string ExpiredAdvice =
        "The write was not applied now. It may have been applied when it was sent before, so read the key before you write again.";

    public static Refusal IdempotencyKeyExpired(string sentence) => new(400, "idempotency-key-expired", sentence);

    public static Refusal UnknownType(string type) => new(404, "unknown-bucket-type", $"Unknown bucket type: {Cut(type)}");

    public static Refusal UnknownMember(string name) => new(404, "unknown-member", $"No node with this name is in the ring or has left it: {Cut(name)}");

    public static Refusal NotFound(DataType type) => new(404, "not-found", "The key does not exist.") { Missing = type };

    public static Refusal RingRefused(string sentence) => new(409, "ring-refused", sentence);

    public static Refusal BodyTooLarge(long bytesMax) => new(413, "body-too-large", $"The body is larger than {bytesMax} bytes. Split it into several requests.");

    public static Refusal TooManyItems(int itemsMax) =>
        new(413, "operation-too-large", $"The operation has more than {itemsMax} elements and fields. Split it into several requests.");

    /// <summary>The node did nothing. The client can send the same request again, by default after a second.</summary>
    public static Refusal Unavailable(string sentence, TimeSpan? retryAfter = null) => Again("unavailable", sentence, retryAfter);

    /// <summary>A 503 that the client may answer with the same request, by default after a second.</summary>
    public static Refusal Again(string title, string sentence, TimeSpan? retryAfter = null) => new(503, title, sentence) { RetryAfter = retryAfter ?? TimeSpan.FromSeconds(1) };

    /// <summary>The error for a write that was not acknowledged; null if it was.</summary>
    public static Refusal? Of(WriteReply reply, WriteCommand write) => reply switch
    {
        WriteReply.Written => null,
        WriteReply.Refused { Error.Problem: OperationProblem.NotPresent }
            when write.Operation.WithoutConditions() is Operation.Delete or Operation.Touch or EditDocument =>
            NotFound(write.Type),
        WriteReply.Refused refused => Of(refused.Error),
        WriteReply.Unsatisfied unsatisfied => Again("quorum-not-reached", unsatisfied.Sentence) with
        {
            IsCounted = true,
            IsUnapplied = unsatisfied.IsUnapplied,
            IsCoordinatorLost = unsatisfied.IsCoordinatorLost,
        },
        WriteReply.Unavailable unavailable => Unavailable(unavailable.Sentence, unavailable.RetryAfter) with { IsCounted = true },
        _ => throw new System.Diagnostics.UnreachableException(reply.GetType().Name),
    };

    /// <summary>The error for a read without a value; null if there is a value.</summary>
    public static Refusal? Of(ReadReply reply, DataType type) => reply switch
    {
        ReadReply.Found found => Placeholder.Is(found.Value) ? ValueTooLarge : null,
        ReadReply.NotFound => NotFound(type),
        ReadReply.Unsatisfied unsatisfied => Again("quorum-not-reached", unsatisfied.Sentence) with { IsCounted = true },
        ReadReply.Unavailable unavailable => Unavailable(unavailable.Sentence, unavailable.RetryAfter) with { IsCounted = true },
        _ => throw new System.Diagnostics.UnreachableException(reply.GetType().Name),
    };

    /// <summary>Leaves out that the request may have been applied, if it is a read.</summary>
    public Refusal For(HttpRequest request) => HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method)
        ? this with { Sentence = Sentence.Replace(" The request may have been applied.", string.Empty, StringComparison.Ordinal) }
        : this;

    public Task ExecuteAsync(HttpContext httpContext)
    {
        var isTraffic = httpContext.Request.Path.Value
            is "/batch" or "/types/-/buckets/-/datatypes" or RequestPath.Datum or RequestPath.Document or "/types/-/buckets/-/keys/-";
        if (Status is 429 or >= 500 && !IsCounted && isTraffic)
            httpContext.RequestServices?.GetService<Telemetry.TrafficHistory>()?.Count(!HttpMethods.IsGet(httpContext.Request.Method), seconds: 0, hasFailed: true);
        if (RetryAfter is { } wait) httpContext.Response.Headers.RetryAfter = Math.Max(1, (long)Math.Ceiling(wait.TotalSeconds)).ToString(CultureInfo.InvariantCulture);
        if (Stock is not null) httpContext.Response.Headers[Answer.StockHeader] = Stock;
        var (contentType, body) = Negotiation.WantsProblem(httpContext.Request) ? (Negotiation.Problem, Problem())
            : Missing is { } type ? (Negotiation.Json, $$"""{"type":"{{NameOf(type)}}","error":"notfound"}""")
            : ("text/plain", (IsVerbatim ? Sentence : LogLine.OneLine(Sentence)) + "\n");
        return new Answer(Status, contentType, Encoding.UTF8.GetBytes(body)).ExecuteAsync(httpContext);
    }

    private static string NameOf(DataType type) => type.ToString().ToLowerInvariant();

    private static Refusal Of(OperationError error) => error.Problem switch
    {
        OperationProblem.NotPresent when error.Type == DataType.Document => new Refusal(404, "not-found", error.Sentence),
        OperationProblem.NoParent or OperationProblem.WrongKind => new Refusal(409, "document-mismatch", error.Sentence),
        OperationProblem.NumberChanged => new Refusal(409, "number-changed", error.Sentence),
        OperationProblem.Duplicate => new Refusal(409, "duplicate-value", error.Sentence),
        OperationProblem.GuardFailed => new Refusal(412, "guard-failed", error.Sentence),
        OperationProblem.LocalGuardFailed => new Refusal(412, "local-guard-failed", error.Sentence),
        OperationProblem.NotPresent => new Refusal(412, "not-present", error.Sentence),
        OperationProblem.ConditionFailed => new Refusal(412, "condition-failed", error.Sentence),
        OperationProblem.ContextOutdated => new Refusal(409, "context-outdated", error.Sentence),
        OperationProblem.TooLarge => new Refusal(413, "operation-too-large", error.Sentence),
        OperationProblem.TooDeep => new Refusal(400, "too-deep", error.Sentence),
        OperationProblem.BadField => new Refusal(400, "bad-field", error.Sentence),
        OperationProblem.CounterOverflow => new Refusal(400, "counter-overflow", error.Sentence),
        OperationProblem.WrongType or OperationProblem.BadRegisters => new Refusal(400, "bad-operation", $"Invalid operation on datatype '{NameOf(error.Type)}': {error.Sentence}"),
        OperationProblem.ContextNotSeen => Again("context-not-seen", error.Sentence),
        OperationProblem.NeedsState => Again("no-primary", error.Sentence),
        OperationProblem.Expired => IdempotencyKeyExpired($"{error.Sentence} {ExpiredAdvice}"),
        OperationProblem.IdReused => new Refusal(422, "idempotency-key-reused", error.Sentence),
        OperationProblem.LimitReached => new Refusal(409, "limit-reached", error.Sentence) { Stock = "out-of-reach" },
        OperationProblem.SoldOut => new Refusal(409, "limit-reached", error.Sentence) { Stock = "sold-out" },
        OperationProblem.OlderNodes => new Refusal(409, "older-nodes", error.Sentence),
        OperationProblem.Retired => new Refusal(409, "type-retired", error.Sentence),
        _ => throw new System.Diagnostics.UnreachableException($"No status for {error.Problem}."),
    };

    private static string Cut(string text) => text.Length <= OperationTextMax ? text : string.Concat(text.AsSpan(0, OperationTextMax), "…");

    private string Problem()
    {
        using var json = new JsonBuffer();
        json.Raw("{"u8).Name("title"u8).String(Title).Name("status"u8).Number(Status).Name("detail"u8).String(LogLine.OneLine(Sentence));
        if (Missing is { } type) json.Name("datatype"u8).String(NameOf(type));
        if (Stock is not null) json.Name("stock"u8).String(Stock);
        if (Index is not null) json.Name("index"u8).String(Index);
        if (Budget is { } budget) json.Name("budget"u8).Number(budget);
        if (IsUnapplied) json.Name("applied"u8).Raw("false"u8);
        if (IsCoordinatorLost) json.Name("coordinator"u8).String("lost");
        return Encoding.UTF8.GetString(json.Raw("}"u8).Written.Span);
    }
}
