using System.Text.Json;
using System.Text.Json.Nodes;

namespace GossipCluster.Client.Queries;

/// <content>Deletes the results. The client names them, because it leaves out the matches that their class reads differently.</content>
internal sealed partial class QueryRun
{
    private const int AttemptsMax = 5;

    /// <summary>Reads a page again if some of its documents have changed, because they may still match.</summary>
    public async Task<long> DeleteAsync(Action<Found<JsonElement>> check, CancellationToken cancel)
    {
        var count = 0L;
        string? after = null;
        for (var attempt = 1; !_search.Where.IsFalse;)
        {
            var request = QuerySyntax.RequestOf(_search with { Order = [] });
            request["limit"] = PageSizeMax;
            request["etags"] = true;
            var answer = await SendAsync(request, after, cancel);
            var results = _check.Filter(answer.ToPage()).Results;
            foreach (var found in results) check(found);

            var deleted = await DeleteAsync(results, answer, cancel);
            count += deleted;
            attempt = deleted > 0 || results.Count == 0 ? 1 : attempt + 1;
            if (attempt > AttemptsMax) throw KeepChanging(count);
            if (deleted < results.Count) continue;
            if (answer.Next is null) break;

            after = answer.Next;
        }

        return count;
    }

    private static GossipClusterException KeepChanging(long count) =>
        new(Failure.Refused, $"{count} documents were deleted. Others were changed before each of {AttemptsMax} attempts to delete them.")
        {
            Title = Problem.ConditionFailed,
        };

    private async Task<long> DeleteAsync(IReadOnlyList<Found<JsonElement>> results, QueryAnswer answer, CancellationToken cancel)
    {
        if (results.Count == 0) return 0;

        var tags = answer.Results.ToDictionary(QueryAnswer.KeyOf, result => result.GetProperty("etag").GetString(), StringComparer.Ordinal);
        var documents = new JsonObject(results.Select(found => KeyValuePair.Create(found.Key, (JsonNode?)tags[found.Key])));
        var request = new JsonObject { ["documents"] = documents }.ToJsonString();
        var reply = await _client.DeleteManyJsonAsync(_bucket.BucketType, _bucket.Bucket, request, _options, cancel);
        return reply.GetProperty("deleted").GetInt64();
    }
}
