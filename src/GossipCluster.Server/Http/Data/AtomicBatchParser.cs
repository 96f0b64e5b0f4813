using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Node.Http.Data.Types;
using GossipCluster.Node.Http.Messages;
using Microsoft.Extensions.Primitives;

namespace GossipCluster.Node.Http.Data;

/// <summary>Parses an atomic batch. One invalid operation refuses all of them.</summary>
internal sealed class AtomicBatchParser(StoreGateway gateway, BucketType type, string bucket, bool returnsBodies)
{
    private static readonly JsonReaderOptions Depth = new() { MaxDepth = (2 * OperationLimits.DepthMax) + 12 };

    private static readonly JsonSerializerOptions Strict = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        AllowDuplicateProperties = false,
        MaxDepth = Depth.MaxDepth,
    };

    private static readonly Refusal NotABatch = new(400, "bad-batch", "A batch must be a JSON object of the form {\"operations\":[…]}.");

    private static readonly Refusal BadEntry = Refusal.BadBatchEntry(
        "It must be an object with the string key, and exactly one of op, \"read\":true and \"delete\":true. "
        + "It can have if_match and if_none_match, and with an op also \"replace\":true and a ttl in seconds.");

    /// <summary>Returns null, or the error.</summary>
    public Refusal? Parse(ReadOnlySpan<byte> body, List<BatchStep> steps)
    {
        try
        {
            var reader = new Utf8JsonReader(body, Depth);
            if (Next(ref reader) != JsonTokenType.StartObject || Next(ref reader) != JsonTokenType.PropertyName) return NotABatch;
            if (!reader.ValueTextEquals("operations"u8) || Next(ref reader) != JsonTokenType.StartArray) return NotABatch;
            while (Next(ref reader) != JsonTokenType.EndArray)
            {
                var countMax = gateway.Options.BatchOperationsMax;
                if (steps.Count == countMax)
                    return new Refusal(413, "too-many-operations", $"The batch has more than {countMax} operations.");
                if (Add(body[BatchOperation.Skip(ref reader)], steps) is { } bad)
                    return bad with { Sentence = $"Nothing was changed. Operation {steps.Count + 1}: {bad.Sentence}" };
            }

            return Next(ref reader) == JsonTokenType.EndObject && !reader.Read() ? null : NotABatch;
        }
        catch (JsonException bad)
        {
            return Refusal.BadJson(bad.Message);
        }

        static JsonTokenType Next(ref Utf8JsonReader reader) => reader.Read() ? reader.TokenType : JsonTokenType.None;
    }

    private static Entry? EntryOf(ReadOnlySpan<byte> json)
    {
        try
        {
            return JsonSerializer.Deserialize<Entry>(json, Strict);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>In JSON, a tag needs no quotes of its own.</summary>
    private static StringValues HeaderOf(string? tag) => tag is null or "*" or ['"', ..] or ['W', '/', ..] ? tag : $"\"{tag}\"";

    private Refusal? Add(ReadOnlySpan<byte> json, List<BatchStep> steps)
    {
        if (EntryOf(json) is not { IsValid: true } entry) return BadEntry;
        if (!type.TryKey(bucket, entry.Key!, out _, out var badKey)) return Refusal.BadKey(badKey);
        if (Conditions.Parse(HeaderOf(entry.IfMatch), HeaderOf(entry.IfNoneMatch), out var conditions) is { } badTag) return badTag;

        var timeToLive = entry.Ttl is { } seconds ? RequestParameters.TimeToLiveOf(seconds) : null;
        if (entry.Ttl is not null && timeToLive is null)
            return Refusal.BadBatchEntry($"ttl must be a number of seconds from 0 to {BucketProperties.TimeToLiveSecondsMax}.");

        Operation? change = entry.Delete ? Operation.Delete.Instance : null;
        if (entry.Op is { } op)
        {
            var text = JsonMarshal.GetRawUtf8Value(op).ToArray();
            if (OperationParser.Parse(type.DataType, text, gateway.Options.Limits, out change, out _, type.IsRedis) is { } bad) return bad;
            if (entry.Replace) change = new Operation.Replace(change);
        }

        var operation = new Operation.Conditional(change) { IfMatch = conditions.IfMatch, IfNoneMatch = conditions.IfNoneMatch };
        var returnsValue = entry.Read || (returnsBodies && !entry.Delete);
        steps.Add(new BatchStep(entry.Key!, operation, StoreGateway.TimeToLiveOf(type, timeToLive), returnsValue));
        return null;
    }

    private sealed record Entry(
        string? Key, JsonElement? Op, bool Read, bool Delete, bool Replace, int? Ttl, string? IfMatch, string? IfNoneMatch)
    {
        [JsonIgnore]
        public bool IsValid => Key is not null && (Op is null ? Read != Delete && !Replace && Ttl is null : !Read && !Delete);
    }
}
