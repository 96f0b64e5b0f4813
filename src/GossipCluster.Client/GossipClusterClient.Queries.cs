using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace GossipCluster.Client;

/// <content>Indexes, queries, and parts of values.</content>
public sealed partial class GossipClusterClient
{
    private const int IndexAttemptsMax = 10;

    // A request replaces the whole list of indexes, so two calls of this client must not overlap.
    private readonly SemaphoreSlim _addingIndexes = new(1, 1);

    /// <inheritdoc/>
    public async Task AddIndexesAsync(string bucketType, IReadOnlyCollection<string> indexes, CancellationToken cancel = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(bucketType);
        ArgumentNullException.ThrowIfNull(indexes);
        await _addingIndexes.WaitAsync(cancel);
        try
        {
            await AddMissingIndexesAsync($"/types/{Uri.EscapeDataString(bucketType)}/props", indexes, cancel);
        }
        finally
        {
            _addingIndexes.Release();
        }
    }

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

    /// <summary>Reads the list again after each change, because another client may have replaced it at the same moment.</summary>
    private async Task AddMissingIndexesAsync(string path, IReadOnlyCollection<string> indexes, CancellationToken cancel)
    {
        for (var attempt = 1; ; attempt++)
        {
            var present = await IndexesAsync(path, cancel);
            var all = new JsonArray([.. present.Union(indexes, StringComparer.Ordinal).Select(index => (JsonNode)index)]);
            if (all.Count == present.Length) return;
            if (attempt > IndexAttemptsMax) break;

            var body = new JsonObject { ["props"] = new JsonObject { ["indexes"] = all } };
            using var response = await SendAsync(HttpMethod.Put, path, body.ToJsonString(), null, repeatable: true, cancel);
            var mayHaveLostRace = response.StatusCode == HttpStatusCode.Conflict && attempt < IndexAttemptsMax;
            if (!mayHaveLostRace) await ThrowUnlessDoneAsync(response, cancel);
        }

        throw new GossipClusterException(Failure.Unavailable, "The bucket type has not kept its indexes. Do all nodes have version 0.5?");
    }

    private async Task<string[]> IndexesAsync(string path, CancellationToken cancel)
    {
        try
        {
            var properties = (await JsonAsync(HttpMethod.Get, path, cancel: cancel)).GetProperty("props");
            return properties.TryGetProperty("indexes", out var all) ? [.. all.EnumerateArray().Select(index => index.GetString()!)] : [];
        }
        catch (GossipClusterException unknown) when (unknown.Title == Problem.UnknownType)
        {
            // A type such as "documents" is created by the first change of its properties.
            return [];
        }
    }
}
