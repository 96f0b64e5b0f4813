using System.Net;
using System.Text.Json;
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

    internal async Task<bool> HasIndexAsync(string bucketType, string index, CancellationToken cancel)
    {
        var (present, _) = await IndexesAsync($"/types/{Uri.EscapeDataString(bucketType)}/props", cancel);
        return present.Contains(index, StringComparer.Ordinal);
    }

    /// <summary>Reads the list again after each change, because another client may have replaced it at the same moment.</summary>
    private async Task AddMissingIndexesAsync(string path, IReadOnlyCollection<string> indexes, CancellationToken cancel)
    {
        for (var attempt = 1; ; attempt++)
        {
            var (present, unconfirmed) = await IndexesAsync(path, cancel);
            var all = new JsonArray([.. present.Union(indexes, StringComparer.Ordinal).Select(index => (JsonNode)index)]);
            if (all.Count == present.Length && !indexes.Any(unconfirmed.Contains)) return;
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
            using var response = await AddUntilCheckedAsync(path, names, cancel);
            var refusal = response.StatusCode == HttpStatusCode.BadRequest ? await Problem.OfAsync(response, cancel) : null;
            if (refusal?.Sentence.StartsWith("add_indexes is not a property", StringComparison.Ordinal) == true) continue;

            await ThrowUnlessDoneAsync(response, cancel);
            return true;
        }

        return false;
    }

    /// <summary>A node answers after some seconds that it is still checking a unique index, and goes on with that.</summary>
    private async Task<HttpResponseMessage> AddUntilCheckedAsync(string path, JsonArray names, CancellationToken cancel)
    {
        while (true)
        {
            var response = await PutPropertyAsync(path, "add_indexes", names.DeepClone().AsArray(), cancel);
            var problem = response.StatusCode == HttpStatusCode.ServiceUnavailable ? await Problem.OfAsync(response, cancel) : null;
            if (problem?.Title != "index-building") return response;

            response.Dispose();
        }
    }

    private Task<HttpResponseMessage> PutPropertyAsync(string path, string name, JsonNode value, CancellationToken cancel)
    {
        var body = new JsonObject { ["props"] = new JsonObject { [name] = value } };
        return SendAsync(HttpMethod.Put, path, body.ToJsonString(), null, repeatable: true, cancel);
    }

    private async Task<(string[] Present, string[] Unconfirmed)> IndexesAsync(string path, CancellationToken cancel)
    {
        try
        {
            var answer = await JsonAsync(HttpMethod.Get, path, cancel: cancel);
            return (NamesIn(answer.GetProperty("props"), "indexes"), NamesIn(answer, "unconfirmed_indexes"));
        }
        catch (GossipClusterException unknown) when (unknown.Title == Problem.UnknownType)
        {
            // A type such as "documents" is created by the first change of its properties.
            return ([], []);
        }

        static string[] NamesIn(JsonElement json, string member) =>
            json.TryGetProperty(member, out var all) ? [.. all.EnumerateArray().Select(index => index.GetString()!)] : [];
    }
}
