using System.Net;
using System.Text.Json.Nodes;

namespace GossipCluster.Client;

/// <content>The indexes of bucket types.</content>
public sealed partial class GossipClusterClient
{
    private const int IndexAttemptsMax = 10;

    // A node of 0.5 can only replace the whole list of indexes, so two calls of this client must not overlap.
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

    /// <summary>Reads the list again after each change, because another client may have replaced it at the same moment.</summary>
    private async Task AddMissingIndexesAsync(string path, IReadOnlyCollection<string> indexes, CancellationToken cancel)
    {
        for (var attempt = 1; ; attempt++)
        {
            var present = await IndexesAsync(path, cancel);
            var all = new JsonArray([.. present.Union(indexes, StringComparer.Ordinal).Select(index => (JsonNode)index)]);
            if (all.Count == present.Length) return;
            if (attempt > IndexAttemptsMax) break;
            if (await TryAddIndexesAsync(path, indexes, cancel)) continue;

            using var response = await PutPropertyAsync(path, "indexes", all, cancel);
            var mayHaveLostRace = response.StatusCode == HttpStatusCode.Conflict && attempt < IndexAttemptsMax;
            if (!mayHaveLostRace) await ThrowUnlessDoneAsync(response, cancel);
        }

        throw new GossipClusterException(Failure.Unavailable, "The bucket type has not kept its indexes. Do all nodes have version 0.5?");
    }

    /// <summary>False if only nodes of 0.5 have answered, which do not know this property.</summary>
    private async Task<bool> TryAddIndexesAsync(string path, IReadOnlyCollection<string> indexes, CancellationToken cancel)
    {
        for (var attempt = 0; attempt < _nodes.Count; attempt++)
        {
            var names = new JsonArray([.. indexes.Select(index => (JsonNode)index)]);
            using var response = await PutPropertyAsync(path, "add_indexes", names, cancel);
            var refusal = response.StatusCode == HttpStatusCode.BadRequest ? await Problem.OfAsync(response, cancel) : null;
            if (refusal?.Sentence.StartsWith("add_indexes is not a property", StringComparison.Ordinal) == true) continue;

            await ThrowUnlessDoneAsync(response, cancel);
            return true;
        }

        return false;
    }

    private Task<HttpResponseMessage> PutPropertyAsync(string path, string name, JsonArray value, CancellationToken cancel)
    {
        var body = new JsonObject { ["props"] = new JsonObject { [name] = value } };
        return SendAsync(HttpMethod.Put, path, body.ToJsonString(), null, repeatable: true, cancel);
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
