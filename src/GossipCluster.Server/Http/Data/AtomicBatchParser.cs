using System.Text.Json;
using System.Text.Json.Serialization;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Documents.Atomic;
using GossipCluster.Node.Http.Data.Types;
using GossipCluster.Node.Http.Messages;
using Microsoft.Extensions.Primitives;

namespace GossipCluster.Node.Http.Data;

/// <summary>Parses an atomic batch. One invalid operation refuses all of them.</summary>
internal sealed class AtomicBatchParser(StoreGateway gateway, BucketType type, string bucket, bool returnsBodies, RequestBody request)
{
    private static readonly JsonReaderOptions Depth = new() { MaxDepth = (2 * OperationLimits.DepthMax) + 12 };

    private static readonly JsonSerializerOptions Strict = new()
    {
        TypeInfoResolver = Answer.Options.TypeInfoResolver,
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        AllowDuplicateProperties = false,
        MaxDepth = Depth.MaxDepth,
        Converters = { new PlaceConverter() },
    };

    private static readonly Refusal NotABatch = new(400, "bad-batch", "A batch must be a JSON object of the form {\"operations\":[…]}.");

    private static readonly Refusal BadEntry = Refusal.BadBatchEntry(
        "It must be an object with the string key, and exactly one of op, number, \"read\":true and \"delete\":true. "
        + "A number has the strings counter and into. "
        + "An operation can have if_match and if_none_match, and with an op also \"replace\":true and a ttl in seconds.");

    private static readonly Refusal BadChange = new(
        400, "bad-operation",
        "A change is an array of objects with a key, and op, number or \"delete\":true. They can have if_match and if_none_match.");

    private static readonly Refusal TtlInChange = new(400, "bad-operation", "'ttl' is not allowed in the change of a device.");

    private static readonly Refusal UnreachableKey =
        Refusal.BadKey("A device cannot write a key with the character U+0000, because no HTTP path can name it.");

    /// <summary>Returns null, or the error.</summary>
    public Refusal? Parse(List<BatchStep> steps)
    {
        var body = request.Bytes.Span;
        try
        {
            var reader = new Utf8JsonReader(body, Depth);
            if (Next(ref reader) != JsonTokenType.StartObject || Next(ref reader) != JsonTokenType.PropertyName) return NotABatch;
            if (!reader.ValueTextEquals("operations"u8) || Next(ref reader) != JsonTokenType.StartArray) return NotABatch;
            if (AddAll(ref reader, body, steps, isOfDevice: false) is { } bad) return bad;

            return Next(ref reader) == JsonTokenType.EndObject && !reader.Read() ? null : NotABatch;
        }
        catch (JsonException bad)
        {
            return Refusal.BadJson(bad.Message);
        }
    }

    /// <summary>Parses the operations of a device's change, which are known to be JSON.</summary>
    public Refusal? ParseChange(ReadOnlySpan<byte> operations, List<BatchStep> steps)
    {
        try
        {
            var reader = new Utf8JsonReader(operations, Depth);
            return Next(ref reader) == JsonTokenType.StartArray ? AddAll(ref reader, operations, steps, isOfDevice: true) : BadChange;
        }
        catch (JsonException)
        {
            return DocumentRefusals.TooDeep;
        }
    }

    private static JsonTokenType Next(ref Utf8JsonReader reader) => reader.Read() ? reader.TokenType : JsonTokenType.None;

    private Refusal? AddAll(ref Utf8JsonReader reader, ReadOnlySpan<byte> json, List<BatchStep> steps, bool isOfDevice)
    {
        while (Next(ref reader) != JsonTokenType.EndArray)
        {
            var countMax = gateway.Options.BatchOperationsMax;
            if (steps.Count == countMax) return new Refusal(413, "too-many-operations", $"The batch has more than {countMax} operations.");
            if (Add(json[BatchOperation.Skip(ref reader)], steps, isOfDevice) is { } bad)
                return bad with { Sentence = $"Nothing was changed. Operation {steps.Count + 1}: {bad.Sentence}" };
        }

        return null;
    }

    private Entry? EntryOf(ReadOnlySpan<byte> json)
    {
        try
        {
            var entry = JsonSerializer.Deserialize<Entry>(json, Strict);

            // This refuses duplicate members. The parser of documents does that itself, and names them.
            if (entry?.Op is { } op && type.DataType != DataType.Document) JsonSerializer.Deserialize<JsonElement>(json[op], Strict);
            return entry;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>In JSON, a tag needs no quotes of its own.</summary>
    private static StringValues HeaderOf(string? tag) => tag is null or "*" or ['"', ..] or ['W', '/', ..] ? tag : $"\"{tag}\"";

    private Refusal? Add(ReadOnlySpan<byte> json, List<BatchStep> steps, bool isOfDevice)
    {
        var entry = EntryOf(json);
        if (isOfDevice && entry is { Ttl: not null }) return TtlInChange;
        if (isOfDevice && entry is not { IsValid: true, Read: false, Replace: false }) return BadChange;
        if (entry is not { IsValid: true }) return BadEntry;
        if (isOfDevice && !entry.Delete && entry.HasNul) return UnreachableKey;
        if (!type.TryKey(bucket, entry.Key!, out _, out var badKey)) return Refusal.BadKey(badKey);
        if (Conditions.Parse(HeaderOf(entry.IfMatch), HeaderOf(entry.IfNoneMatch), out var conditions) is { } badTag) return badTag;

        var timeToLive = entry.Ttl is { } seconds ? RequestParameters.TimeToLiveOf(seconds) : null;
        if (entry.Ttl is not null && timeToLive is null)
            return Refusal.BadBatchEntry($"ttl must be a number of seconds from 0 to {BucketProperties.TimeToLiveSecondsMax}.");

        Operation? change = entry.Delete ? Operation.Delete.Instance : null;
        if (entry.Op is { } op)
        {
            if (type.DataType == DataType.Document && request.ReserveDocument(json[op], Depth) is { } noMemory) return noMemory;
            var text = json[op].ToArray();
            if (OperationParser.Parse(type.DataType, text, gateway.Options.Limits, out change, out _, type.IsRedis) is { } bad) return bad;
            if (entry.Replace) change = new Operation.Replace(change);
        }

        var operation = new Operation.Conditional(change) { IfMatch = conditions.IfMatch, IfNoneMatch = conditions.IfNoneMatch };
        var returnsValue = entry.Read || (returnsBodies && entry.Op is not null);
        var step = new BatchStep(entry.Key!, operation, StoreGateway.TimeToLiveOf(type, timeToLive), returnsValue);
        steps.Add(entry.Number is null ? step : step with { Numbering = entry.Number });
        return null;
    }

    /// <summary>Reads only where a value is, which takes no memory.</summary>
    private sealed class PlaceConverter : JsonConverter<Range>
    {
        public override Range Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            BatchOperation.Skip(ref reader);

        public override void Write(Utf8JsonWriter writer, Range value, JsonSerializerOptions options) => throw new NotSupportedException();
    }

    private sealed record Entry(
        string? Key, Range? Op, bool Read, bool Delete, bool Replace, int? Ttl, string? IfMatch, string? IfNoneMatch, Numbering? Number)
    {
        [JsonIgnore]
        public bool IsValid => Key is not null && ActionCount == 1
            && (Op is not null || (!Replace && Ttl is null))
            && Number is null or { Counter: not null, Into: not null };

        [JsonIgnore]
        public bool HasNul => (Key + Number?.Counter).Contains('\0', StringComparison.Ordinal);

        private int ActionCount => (Op is null ? 0 : 1) + (Number is null ? 0 : 1) + (Read ? 1 : 0) + (Delete ? 1 : 0);
    }
}
