using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Cli.Writing;
using GossipCluster.Client;

namespace GossipCluster.Cli.Transfer;

/// <summary>Counts the documents that meet a condition, and lets a node delete them.</summary>
internal sealed class DeleteMatches(GossipClusterClient node, string type, string bucket, JsonObject where, KeyProgress deleted)
{
    private const int KeysAtOnce = 2_000;

    public async Task<long> CountAsync(CancellationToken cancel)
    {
        var request = new JsonObject { ["where"] = where.DeepClone(), ["count"] = true };
        var count = 0L;
        while (true)
        {
            var answer = await node.SearchJsonAsync(type, bucket, request.ToJsonString(), options: null, cancel);
            count += answer.GetProperty("count").GetInt64();
            if (!answer.TryGetProperty("next", out var next)) return count;

            request["after"] = next.GetString();
        }
    }

    public async Task RunAsync(CancellationToken cancel)
    {
        var request = new JsonObject { ["where"] = where.DeepClone(), ["limit"] = KeysAtOnce }.ToJsonString();
        JsonElement answer;
        do
        {
            answer = await RetryTimes.Default.RepeatAsync(SendAsync, cancel);
            deleted.Add(answer.GetProperty("deleted").GetInt32());
        }
        while (answer.TryGetProperty("more", out _));

        Task<JsonElement> SendAsync() => node.DeleteManyJsonAsync(type, bucket, request, options: null, cancel);
    }
}
