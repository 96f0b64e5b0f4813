using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace GossipCluster.Client;

/// <content>Requests for tools: bucket types, lists of keys and buckets, and resources that have no method of their own.</content>
public sealed partial class GossipClusterClient
{
    /// <inheritdoc/>
    public Task CreateTypeAsync(string name, string dataType, TimeSpan? timeToLive = null, CancellationToken cancel = default)
    {
        var properties = new JsonObject { ["datatype"] = dataType };
        if (timeToLive is { } time) properties["ttl"] = JsonNode.Parse(QueryText.SecondsOf(time));
        return PutTypeAsync(name, properties, cancel);
    }

    /// <inheritdoc/>
    public async Task SetStorageAsync(string bucketType, ValueStorage storage, CancellationToken cancel = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(bucketType);
        var value = storage switch
        {
            ValueStorage.Memory => "memory",
            ValueStorage.Disk => "disk",
            _ => throw new ArgumentOutOfRangeException(nameof(storage), storage, "The storage must be Memory or Disk."),
        };
        using var response = await PutPropertyAsync($"/types/{Uri.EscapeDataString(bucketType)}/props", "storage", value, cancel);
        await ThrowUnlessDoneAsync(response, cancel);
    }

    /// <inheritdoc/>
    public IAsyncEnumerable<string> KeysAsync(string bucketType, string bucket, CancellationToken cancel = default) =>
        NamesAsync($"{new DataKey(bucketType, bucket, null).BucketPath}/keys?keys=stream", "keys", cancel);

    /// <inheritdoc/>
    public IAsyncEnumerable<string> BucketsAsync(string bucketType, CancellationToken cancel = default) =>
        NamesAsync($"/types/{Uri.EscapeDataString(bucketType)}/buckets?buckets=stream", "buckets", cancel);

    /// <summary>Sends a request to any resource of the HTTP API, such as <c>/cluster/ring</c>.</summary>
    /// <returns>The JSON of the answer; undefined if it has no body.</returns>
    /// <exception cref="GossipClusterException">The request was refused, failed or got no answer.</exception>
    public async Task<JsonElement> JsonAsync(HttpMethod method, string path, string? json = null, CancellationToken cancel = default)
    {
        using var response = await SendAsync(method, path, json, cancel: cancel);
        try
        {
            return await response.Content.ReadAsStringAsync(cancel) is { Length: > 0 } body ? JsonElement.Parse(body) : default;
        }
        catch (JsonException wrong)
        {
            throw NotJson(response, wrong);
        }
    }

    /// <summary>Like <see cref="JsonAsync"/>, but returns the whole response, for headers and for bodies without an end. The caller disposes of it.</summary>
    /// <exception cref="GossipClusterException">The request was refused, failed or got no answer.</exception>
    public async Task<HttpResponseMessage> SendAsync(
        HttpMethod method, string path, string? json = null, HttpCompletionOption completion = HttpCompletionOption.ResponseContentRead, CancellationToken cancel = default)
    {
        var response = await SendAsync(method, path, json, null, repeatable: method == HttpMethod.Get, cancel, completion);
        if (response.IsSuccessStatusCode) return response;
        using (response) throw NotDone(response, await Problem.OfAsync(response, cancel));
    }

    /// <summary>The same definition twice is one change, so the request is repeated like a read.</summary>
    private async Task PutTypeAsync(string name, JsonObject properties, CancellationToken cancel)
    {
        var body = new JsonObject { ["props"] = properties }.ToJsonString();
        using var response = await SendAsync(HttpMethod.Put, $"/types/{Uri.EscapeDataString(name)}", body, null, repeatable: true, cancel);
        await ThrowUnlessDoneAsync(response, cancel);
    }

    private async IAsyncEnumerable<string> NamesAsync(string path, string member, [EnumeratorCancellation] CancellationToken cancel)
    {
        using var response = await SendAsync(HttpMethod.Get, path, null, null, repeatable: true, cancel, HttpCompletionOption.ResponseHeadersRead);
        await ThrowUnlessDoneAsync(response, cancel);
        await using var parts = JsonSerializer.DeserializeAsyncEnumerable(
            await response.Content.ReadAsStreamAsync(cancel), ListingJson.Default.Names, topLevelValues: true, cancel)
            .GetAsyncEnumerator(cancel);
        while (await NextAsync(parts, member) is { Length: > 0 } names)
        {
            foreach (var name in names) yield return name;
        }
    }

    /// <summary>The next names. The node ends a complete list with an empty part; an answer without it is incomplete.</summary>
    private static async Task<string[]> NextAsync(IAsyncEnumerator<Dictionary<string, string[]>?> parts, string member)
    {
        try
        {
            if (await parts.MoveNextAsync()) return parts.Current![member];
        }
        catch (Exception broken) when (broken is IOException or HttpRequestException or JsonException)
        {
            throw Incomplete("some keys could not be listed in time, or the connection to the node was lost", broken);
        }

        throw Incomplete("the answer ended too early", new EndOfStreamException());
    }

    private static GossipClusterException Incomplete(string reason, Exception inner) =>
        new(Failure.NoAnswer, $"The list is incomplete: {reason}. Try again.", inner) { IsRead = true };

    [JsonSerializable(typeof(Dictionary<string, string[]>), TypeInfoPropertyName = "Names")]
    private sealed partial class ListingJson : JsonSerializerContext;
}
