using System.Net;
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
        return new QueryAnswer(await JsonAsync(HttpMethod.Get, path, cancel: cancel)).ToPage();
    }

    /// <inheritdoc/>
    public async Task<JsonElement> SearchJsonAsync(
        string bucketType, string bucket, string query, QueryOptions? options = null, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(query);
        using var document = await SearchAsync(new DataKey(bucketType, bucket, Key: null), query, options, cancel);
        return document.RootElement.Clone();
    }

    /// <summary>The answer lies in pooled memory. A copy of it would be larger than the objects that are read from it.</summary>
    internal async Task<JsonDocument> SearchAsync(DataKey bucket, string query, QueryOptions? options, CancellationToken cancel)
    {
        var path = $"{bucket.BucketPath}/query{options?.Query()}";
        using var response = await SendAsync(HttpMethod.Post, path, query, context: null, repeatable: true, cancel, onlyReads: true);
        if (response.StatusCode == HttpStatusCode.MethodNotAllowed)
            throw NotDone(response, new Problem(Problem.OlderNodes, "A query with conditions needs version 0.6 on all nodes."));
        await ThrowUnlessDoneAsync(response, cancel);
        return await ParseAsync(response, cancel);
    }

    /// <inheritdoc/>
    public async Task<JsonElement> DeleteManyJsonAsync(
        string bucketType, string bucket, string deletion, QueryOptions? options = null, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(deletion);
        var path = $"{new DataKey(bucketType, bucket, Key: null).BucketPath}/deletions{options?.Query()}";

        // After a repeat on another node, a late first attempt could delete what the caller writes next.
        using var response = await SendAsync(HttpMethod.Post, path, deletion, context: null, repeatable: false, cancel);
        await ThrowUnlessDoneAsync(response, cancel);
        using var document = await ParseAsync(response, cancel);
        return document.RootElement.Clone();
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
