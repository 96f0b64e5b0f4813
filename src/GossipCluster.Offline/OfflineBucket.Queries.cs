using System.Text.Json;
using GossipCluster.Client;
using GossipCluster.Client.Queries;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Queries;
using GossipCluster.Offline.Rules;

namespace GossipCluster.Offline;

/// <content>Queries.</content>
public sealed partial class OfflineBucket
{
    internal IBucketIndexes Indexes { private get; init; } = null!;

    /// <summary>Starts a query for one class. It sees the waiting changes, and needs no network.</summary>
    /// <remarks>The first query that tests or sorts by a member builds its index, which stays in the file.</remarks>
    public DocumentQuery<T> Query<T>()
    {
        return new DocumentQuery<T>(Start, Name, new QueryExpressions(typeof(T), _json), new QueryOptions());

        DeviceQueryRun Start(QueryExpressions query, QueryOptions options, bool showsPartial) =>
            new(Copy, Indexes, query, options, showsPartial) { Delete = DeleteUnchangedAsync };
    }

    /// <summary>Each delete is a change of its own, so that the refusal of one does not undo the others.</summary>
    private async Task<int> DeleteUnchangedAsync(IReadOnlyList<Found<JsonElement>> documents, CancellationToken cancel)
    {
        var count = 0;
        foreach (var (key, json) in documents)
        {
            var text = json.GetRawText();
            var writing = WriteAsync((rules, now) => HasText(rules, key, text) ? rules.Make([Step.Delete(key)], now) : null, cancel);
            if (await writing.ConfigureAwait(false)) count++;
        }

        return count;
    }

    private static bool HasText(BucketCopy rules, string key, string text) => rules.Read(key).AsSpan().Trim().SequenceEqual(text);
}
