using System.Text.Json;

namespace GossipCluster.Client;

/// <content>Queries, and parts of values.</content>
public sealed partial class GossipClusterClient
{
    /// <inheritdoc/>
    public async Task<QueryPage<JsonElement>> QueryJsonAsync(
        string bucketType, string bucket, string index, IndexQuery query, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(query);
        var path = $"{new DataKey(bucketType, bucket, Key: null).BucketPath}/query{query.Query(index)}";
        var page = await JsonAsync(HttpMethod.Get, path, cancel: cancel);
        var results = page.GetProperty("results").EnumerateArray()
            .Select(result => new Found<JsonElement>(result.GetProperty("key").GetString()!, result.GetProperty("value")));
        var isPartial = page.TryGetProperty("partial", out var flag) && flag.GetBoolean();
        return new QueryPage<JsonElement>([.. results], TextOrNull(page, "next")) { IsPartial = isPartial };
    }

    /// <inheritdoc/>
    public async Task<ValuePart<JsonElement>> ReadPartJsonAsync(
        DataKey key, PartRange range, ReadOptions? options = null, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(range);
        options ??= ReadOptions.None;
        var path = key.DatatypePath + range.Query() + options.Query().Replace('?', '&');
        using var response = await SendAsync(HttpMethod.Get, path, null, options.AtLeast, repeatable: true, cancel);
        if (await IsMissingAsync(response, cancel)) return new ValuePart<JsonElement>([], Rank: 0, Total: 0);
        await ThrowUnlessDoneAsync(response, cancel);

        using var document = await ParseAsync(response, cancel);
        var part = document.RootElement;
        if (!part.TryGetProperty("total", out var total))
            throw new GossipClusterException(Failure.Refused, "This node cannot read a part of a value. That needs version 0.5.");
        var elements = part.GetProperty("value").Clone().EnumerateArray();
        return new ValuePart<JsonElement>([.. elements], part.GetProperty("rank").GetInt64(), total.GetInt64());
    }
}
