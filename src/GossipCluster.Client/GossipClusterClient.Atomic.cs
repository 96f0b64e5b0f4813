using System.Text.Json;
using System.Text.Json.Nodes;

namespace GossipCluster.Client;

/// <summary>One operation of an atomic batch.</summary>
/// <param name="Key">The key within the bucket.</param>
/// <param name="Operation">The change; null for a read or a delete.</param>
public sealed record AtomicItem(string Key, Operation? Operation = null)
{
    /// <summary>True deletes the key. It is no error if the key does not exist.</summary>
    public bool Deletes { get; init; }

    /// <summary>The batch takes effect only if the key still has this <see cref="Datum{T}.ETag"/>, or with <c>*</c> if it exists.</summary>
    public string? IfMatch { get; init; }

    /// <summary>The batch takes effect only if the key does not exist.</summary>
    public bool IfAbsent { get; init; }

    /// <inheritdoc cref="WriteOptions.TimeToLive"/>
    public TimeSpan? TimeToLive { get; init; }

    /// <summary>In place of an operation: stores the next number of a counter at a JSON pointer. The result is that number.</summary>
    public (string Counter, string Into)? Number { get; init; }

    internal bool OnlyReads => this is { Operation: null, Deletes: false, Number: null };
}

/// <content>Requests on several keys of an atomic bucket.</content>
public sealed partial class GossipClusterClient
{
    /// <inheritdoc/>
    public Task CreateAtomicTypeAsync(string name, string dataType, CancellationToken cancel = default) =>
        PutTypeAsync(name, new JsonObject { ["datatype"] = dataType, ["atomic"] = true }, cancel);

    /// <inheritdoc/>
    public async Task<IReadOnlyList<Datum<JsonElement>>> AtomicBatchAsync(
        string bucketType, string bucket, IReadOnlyCollection<AtomicItem> items, Guid? idempotencyKey = null,
        CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(items);
        var body = new JsonObject { ["operations"] = new JsonArray([.. items.Select(EntryOf)]) };
        using var response = await SendAsync(
            HttpMethod.Post, $"{new DataKey(bucketType, bucket, null).BucketPath}/batch", body.ToJsonString(), context: null,
            repeatable: true, cancel, makesId: idempotencyKey is null, id: idempotencyKey,
            onlyReads: items.All(item => item.OnlyReads));
        await ThrowUnlessDoneAsync(response, cancel);

        using var document = await ParseAsync(response, cancel);
        return [.. items.Zip(document.RootElement.GetProperty("results").EnumerateArray(), DatumOf)];
    }

    private static JsonObject EntryOf(AtomicItem item)
    {
        var entry = new JsonObject { ["key"] = item.Key };
        if (item.Operation is { } operation) entry["op"] = operation.Json.DeepClone();
        if (item.Deletes) entry["delete"] = true;
        if (item.Number is var (counter, into)) entry["number"] = new JsonObject { ["counter"] = counter, ["into"] = into };
        if (item.OnlyReads) entry["read"] = true;
        if (item.IfMatch is { } tag and not AbsentTag) entry["if_match"] = tag;
        if (item.IfAbsent || item.IfMatch == AbsentTag) entry["if_none_match"] = "*";
        if (item.TimeToLive is { } time) entry["ttl"] = JsonNode.Parse(QueryText.SecondsOf(time));
        return entry;
    }

    /// <summary>A write has no tag. It gets one that matches nothing, because null would remove a later condition.</summary>
    private static Datum<JsonElement> DatumOf(AtomicItem item, JsonElement result) => result.TryGetProperty("value", out var value)
        ? new(Exists: true, value.Clone(), Context: null) { ETag = TextOrNull(result, "etag") }
        : result.TryGetProperty("number", out var number) ? new(Exists: true, number.Clone(), Context: null) { ETag = string.Empty }
        : new(Exists: item.Operation is not null, default, Context: null) { ETag = item.Operation is null ? AbsentTag : string.Empty };
}
