using System.Globalization;
using System.Text.Json.Nodes;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Releases;

/// <summary>Saves what a version answers about its data, and compares the answers of a later version with it.</summary>
internal static class RecordedAnswers
{
    private const string Arrow = " => ";

    // A time to live is relative, so the moment of expiry is known only within the duration of a request or a restore.
    private static readonly TimeSpan Tolerance = TimeSpan.FromMinutes(2);

    public static async Task SaveAnswersAsync(this Recording recording, SampleData data, ClusterNode node)
    {
        List<string> answers = [], expiring = [], replies = [], tags = [];
        foreach (var path in data.Keys.Select(key => $"{key}?include_context=false"))
        {
            var reply = await node.GetAsync($"{path}&r=all");
            answers.Add($"{path}{(reply.Context is null ? null : "&context=")}{reply.Context} {reply.Body}");
            if (reply.ETag is not null) tags.Add($"{path} {reply.ETag}");
        }

        foreach (var path in data.ExpiringKeys.Select(key => $"{key}?include_context=false"))
        {
            var reply = await node.GetAsync($"{path}&r=all");
            expiring.Add($"{path} {EndOf(reply).UtcDateTime:yyyy-MM-ddTHH:mm:ssZ} {reply.Body}");
        }

        foreach (var path in data.Properties) answers.Add($"{path} {(await node.GetAsync(path)).Body}");
        foreach (var commands in data.RedisReads) replies.Add(commands + Arrow + await node.RedisAsync(commands));
        recording.Save("answers.txt", answers);
        recording.Save("expiring.txt", expiring);
        recording.Save("redis.txt", replies);
        recording.Save("etags.txt", tags);
    }

    /// <summary>Asserts that the node has all recorded data.</summary>
    /// <param name="recording">The expected answers.</param>
    /// <param name="node">The node to ask.</param>
    /// <param name="withContexts">Whether recorded contexts and ETags are checked. They are not valid after a restore.</param>
    public static async Task AssertAnswersAsync(this Recording recording, ClusterNode node, bool withContexts = true)
    {
        Assert.NotEmpty(recording.Lines("answers.txt"));
        await recording.AssertDocumentsAsync(node);
        foreach (var row in recording.Rows("answers.txt", 2))
        {
            // A context could fetch missing data from other nodes, so the read without it comes first.
            var plain = row[0].Split("&context=")[0];
            foreach (var path in withContexts ? [plain, row[0]] : (string[])[plain]) AssertBody(path, row[1], await ReadAsync(node, path));
        }

        foreach (var row in withContexts ? recording.Rows("etags.txt", 2) : []) Assert.Equal(row[1], (await ReadAsync(node, row[0])).ETag);

        foreach (var row in recording.Rows("expiring.txt", 3))
        {
            var (end, reply) = (DateTimeOffset.Parse(row[1], CultureInfo.InvariantCulture), await ReadAsync(node, row[0]));
            if (reply.Status == 404 && DateTimeOffset.UtcNow > end - Tolerance) continue;
            AssertBody(row[0], row[2], reply);
            Assert.Equal(end, EndOf(reply), Tolerance);
        }

        foreach (var line in recording.Lines("redis.txt"))
        {
            var commands = line.Split(Arrow)[0];
            Assert.Equal(line, commands + Arrow + await node.RedisAsync(commands));
        }
    }

    private static Task<NodeReply> ReadAsync(ClusterNode node, string path) =>
        node.GetAsync(path.Contains('?', StringComparison.Ordinal) ? $"{path}&r=1" : path);

    private static DateTimeOffset EndOf(NodeReply reply)
    {
        Assert.True(long.TryParse(reply.TimeToLive, CultureInfo.InvariantCulture, out var seconds), $"This key must expire: {reply}");
        return DateTimeOffset.UtcNow.AddSeconds(seconds);
    }

    private static void AssertBody(string path, string recorded, NodeReply reply) => Assert.True(
        reply.Body.StartsWith('{') && Includes(JsonNode.Parse(reply.Body), JsonNode.Parse(recorded)),
        $"{path}\nrecorded: {recorded}\nnow: {reply.Status} {reply.Body}");

    /// <summary>An answer may have gained members, but the value of a key must be the same.</summary>
    private static bool Includes(JsonNode? now, JsonNode? recorded) => (now, recorded) is (JsonObject more, JsonObject fewer)
        ? fewer.All(old => old.Key == "value" ? JsonNode.DeepEquals(more[old.Key], old.Value) : Includes(more[old.Key], old.Value))
        : JsonNode.DeepEquals(now, recorded);
}
