using System.Text.Json;
using System.Text.Unicode;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Documents.Data;
using GossipCluster.Node.Http.Data.Types;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Security;

namespace GossipCluster.Node.Http.Data;

/// <summary>Parses a batch: <c>{"operations":[…]}</c>, or one operation on each line.</summary>
/// <remarks>Invalid JSON refuses the whole batch before any operation runs. An invalid operation refuses only that operation.</remarks>
internal sealed class BatchParser(StoreGateway gateway, RequestParameters parameters, Caller caller, RequestBody request, HttpSource source)
{
    // The depth of an operation plus the levels around it.
    private const int JsonDepthMax = (2 * OperationLimits.DepthMax) + 12;

    private static readonly JsonReaderOptions ReaderOptions = new() { MaxDepth = JsonDepthMax };

    private static readonly Refusal NotABatch = new(
        400, "bad-batch", "A batch must be a JSON object of the form {\"operations\":[…]}, or application/x-ndjson with one operation on each line.");
    private static readonly Refusal BadEntry = Refusal.BadBatchEntry(
        "Each operation of a batch must be an object with the strings type, bucket and key, exactly one of op, \"read\":true and "
        + "\"delete\":true, and if you like a context, an idempotency_key, \"replace\":true, "
        + "and a ttl in seconds or a time in expires.");
    private static readonly Refusal Expired = Refusal.BadBatchEntry("The time in expires has passed.");
    private static readonly Refusal BadReplacement = Refusal.BadBatchEntry("\"replace\":true needs an op, and takes no context.");
    private static readonly Refusal BadCondition = Refusal.BadBatchEntry("In a batch, if_none_match needs \"replace\":true.");
    private static readonly Refusal BadMatch = Refusal.BadBatchEntry("In a batch, if_match needs \"delete\":true.");
    private static readonly Refusal BadExemption = Refusal.BadBatchEntry("allow_duplicates needs \"replace\":true.");
    private static readonly Refusal BadIdentity =
        Refusal.BadBatchEntry("identity needs \"replace\":true, and the put of a document in an atomic bucket.");
    private static readonly Conditions IfMissing = new(IfMatch: null, IfNoneMatch: [ValueTag.Any]);

    private readonly Dictionary<(string Type, string Bucket), Target> _targets = [];

    // The answer to the whole batch if a replacement has got no memory.
    private Refusal? _memoryShort;

    /// <summary>Parses the batch.</summary>
    /// <returns>Null, or the error that refuses the whole batch.</returns>
    public Refusal? Parse(bool isLines, List<BatchEntry> entries)
    {
        var body = request.Bytes;
        if (!Utf8.IsValid(body.Span)) return Refusal.NotUtf8;
        try
        {
            return (isLines ? ParseLines(body, entries) : ParseObject(body, entries)) ?? _memoryShort;
        }
        catch (JsonException bad)
        {
            return Refusal.BadJson(bad.Message);
        }
    }

    private Refusal? ParseLines(ReadOnlyMemory<byte> body, List<BatchEntry> entries)
    {
        foreach (var range in body.Span.Split((byte)'\n'))
        {
            if (body.Span[range].ContainsAnyExcept(" \r\t"u8) is false) continue;
            if (entries.Count == gateway.Options.BatchOperationsMax) return TooMany();
            entries.Add(ParseEntry(body[range]));
        }

        return null;
    }

    private Refusal? ParseObject(ReadOnlyMemory<byte> body, List<BatchEntry> entries)
    {
        var reader = new Utf8JsonReader(body.Span, ReaderOptions);
        CheckRest(reader);
        if (Next(ref reader) != JsonTokenType.StartObject || Next(ref reader) != JsonTokenType.PropertyName) return NotABatch;
        if (!reader.ValueTextEquals("operations"u8) || Next(ref reader) != JsonTokenType.StartArray) return NotABatch;
        while (Next(ref reader) != JsonTokenType.EndArray)
        {
            if (entries.Count == gateway.Options.BatchOperationsMax) return TooMany();
            entries.Add(ParseEntry(body[BatchOperation.Skip(ref reader)]));
        }

        return Next(ref reader) == JsonTokenType.EndObject ? null : NotABatch;

        static JsonTokenType Next(ref Utf8JsonReader reader) => reader.Read() ? reader.TokenType : JsonTokenType.None;
    }

    /// <summary>Throws unless the rest completes one value of JSON. It takes no memory, however many tokens there are.</summary>
    private static void CheckRest(Utf8JsonReader reader)
    {
        while (reader.Read()) reader.Skip();
    }

    /// <summary>About how many elements, names and values an operation has. It takes no memory, unlike parsing them.</summary>
    private static int CountItems(ReadOnlySpan<byte> operation)
    {
        var reader = new Utf8JsonReader(operation, ReaderOptions);
        var count = 0;
        while (reader.Read())
        {
            if (reader.TokenType is JsonTokenType.PropertyName or JsonTokenType.String or JsonTokenType.Number) count++;
        }

        return count;
    }

    private static Refusal? RefuseReplacement(in BatchOperation given, string? context, BucketType type, Operation content) => given switch
    {
        { Identity: not null } when !given.Replace || !type.IsAtomic || content is not EditDocument { Root: DocumentStep.SetObject } =>
            BadIdentity,
        { Replace: true } => given.Op is null || context is not null ? BadReplacement : null,
        { OnlyCreates: true } => BadCondition,
        { AllowsDuplicates: true } => BadExemption,
        _ => null,
    };

    private static Refusal? ConditionsOf(in BatchOperation given, out Conditions conditions)
    {
        conditions = given.OnlyCreates ? IfMissing : default;
        if (given.IfMatch is not { } tag) return null;

        return given.Delete ? Conditions.Parse(tag == "*" ? tag : $"\"{tag.Trim('"')}\"", default, out conditions) : BadMatch;
    }

    private Refusal TooMany() => new(413, "too-many-operations", $"The batch has more than {gateway.Options.BatchOperationsMax} operations. Split it into several requests.");

    private BatchEntry ParseEntry(ReadOnlyMemory<byte> json)
    {
        var reader = new Utf8JsonReader(json.Span, ReaderOptions);
        var parsed = BatchOperation.Parse(ref reader);
        CheckRest(reader);
        if (parsed is not { } given) return new BatchEntry(BadEntry);
        var target = TargetOf(given.Type, given.Bucket);
        if ((given.Read ? target.NoRead : target.NoWrite) is { } missing) return new BatchEntry(AccessRequirement.Refuse(missing));
        if (given.AllowsDuplicates && AccessRequirement.MissingOf(caller, Access.Admin, given.Type, given.Bucket) is { } admin)
            return new BatchEntry(AccessRequirement.Refuse(admin));
        if (target.Refusal is { } badTarget) return new BatchEntry(badTarget);
        if (!target.Place.Type.TryKey(given.Bucket, given.Key, out var key, out var badKey)) return new BatchEntry(Refusal.BadKey(badKey));

        var ((type, properties), context) = (target.Place, given.Context);
        Operation operation = Operation.Delete.Instance;
        if (given.Op is { } op)
        {
            if (type.DataType == DataType.Document) _memoryShort ??= request.ReserveDocument(json.Span[op], ReaderOptions);
            else if (given.Replace) _memoryShort ??= request.ReserveReplacement(json[op].Length, CountItems(json.Span[op]));
            if (_memoryShort is not null) return new BatchEntry(_memoryShort);
            var limits = given.Replace ? gateway.Options.Limits.ForReplacement() : gateway.Options.Limits;
            var bad = OperationParser.Parse(type.DataType, json[op], limits, out operation, out var inner, type.IsRedis);
            if (bad is not null) return new BatchEntry(bad);
            context = inner ?? context;
        }

        if (RefuseReplacement(given, context, type, operation) is { } badReplacement) return new BatchEntry(badReplacement);
        if (given.Replace) operation = given.ReplacementBy(operation);
        if (ConditionsOf(given, out var conditions) is { } badCondition) return new BatchEntry(badCondition);

        var badContext = gateway.Decode(key, context, out var clock, out var seen);
        if (badContext is not null && (given.Op is null || StoreGateway.UsesContext(type.DataType))) return new BatchEntry(badContext);
        if (gateway.ReadId(given.IdempotencyKey, type, out var id) is { } badId) return new BatchEntry(badId);
        var ttl = given.Ttl is { } seconds ? RequestParameters.TimeToLiveOf(seconds) : null;
        if (given.Ttl is not null && (ttl is null || given.Expires is not null)) return new BatchEntry(BadEntry);

        // A replacement has the time itself. If that has passed, the old value must still end.
        if (!given.Replace) ttl ??= gateway.TimeUntil(given.Expires);
        if (ttl <= TimeSpan.Zero) return new BatchEntry(Expired);
        var timeout = parameters.Timeout;
        if (given.Read)
        {
            if (parameters.ResolveRead(type, properties, out var decides) is { } cannotDecide) return new BatchEntry(cannotDecide);
            var read = new ReadCommand(key, target.Reads)
            {
                Timeout = timeout,
                AtLeast = clock,
                AwaitRepair = parameters.AwaitRepair,
                Source = source,
            };
            return new(null, type, read) { ReadDecides = decides };
        }

        var write = new WriteCommand(key, type.DataType, operation.After(seen), target.Writes)
        {
            Timeout = timeout,
            Observed = clock,
            Id = id,
            TimeToLive = StoreGateway.TimeToLiveOf(type, ttl),
            ReturnValue = parameters.ReturnBody && !given.Delete,
            Source = source,
        };
        var writeDecides = parameters.WritesDecide || properties.DecidesAll || (given.Replace && type.DataType != DataType.Limit);
        return new(null, type, Write: conditions.ApplyTo(write, writeDecides));
    }

    /// <summary>The type and quorums of a bucket. Most batches use few buckets, so they are kept.</summary>
    private Target TargetOf(string type, string bucket)
    {
        if (_targets.TryGetValue((type, bucket), out var known)) return known;
        var (writes, reads) = (default(WriteQuorum), default(ReadQuorum));
        var refusal = gateway.Resolve(type, bucket, out var place)
            ?? parameters.Resolve(place.Type, place.Properties, out writes)
            ?? parameters.Resolve(place.Type, place.Properties, out reads);
        return _targets[(type, bucket)] = new Target(place, writes, reads, refusal, Missing(Access.Read), Missing(Access.Write));

        string? Missing(Access access) => AccessRequirement.MissingOf(caller, access, type, bucket);
    }

    /// <summary>With a refusal, no operation can run in the bucket. NoRead and NoWrite are permissions that the caller lacks.</summary>
    private sealed record Target(Place Place, WriteQuorum Writes, ReadQuorum Reads, Refusal? Refusal, string? NoRead, string? NoWrite);
}

/// <summary>One operation of a batch: an error, or a read or a write with its bucket type.</summary>
internal readonly record struct BatchEntry(Refusal? Refusal, BucketType? Type = null, ReadCommand? Read = null, WriteCommand? Write = null)
{
    public bool ReadDecides { get; init; }

    public bool IsReplacement => Write?.Operation.WithoutConditions() is Operation.Replace;

    /// <summary>Its share of the limit on concurrent operations. One that returns a value counts more, as it may be large.</summary>
    public int Weight => Read is not null || Write is { ReturnValue: true } ? 16 : 1;
}
