using System.Text.Json;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Specs;

public sealed class DocumentSplitSpec : ClusterTest
{
    private const int Documents = 1000;
    private const string Order = """ "op":{"put":{"address":{"city":"old","zip":"old"},"lines":["first"],"note":"x","views":10}} """;
    private const string Delete = """ "delete":true """;

    private const string LeftEdit =
        """ "op":{"set":{"/address/city":"left"},"remove":["/note"],"increment":{"/views":1},"append":{"/lines":["left"]}} """;

    private const string RightEdit =
        """ "op":{"set":{"/address/zip":"right","/paid":true},"increment":{"/views":2},"append":{"/lines":["right"]}} """;

    private const string Merged =
        """^{"address":{"city":"left","zip":"right"},"lines":\["first",("left","right"|"right","left")\],"paid":true,"views":13}$""";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);
    private static readonly string[] Deleted = ["deleted-left", "deleted-right", "raced"];

    [Fact(DisplayName = "Edits of both sides of a split all stay, and a delete leaves no part of a document that was edited meanwhile")]
    public async Task Edits_merge_and_deletes_win()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, new ClusterPlan { LinkFaults = true, Extra = ["--partitions", "8"] });
        var (left, right) = (cluster[0], cluster[1]);
        foreach (var bucket in Deleted.Append("edited")) await WriteAsync(left, bucket, Order);
        await Healing.WaitConvergedAsync(cluster, Patience, Cancel);
        await Task.WhenAll(WriteAsync(left, "raced", Delete), RunAsync(right, "raced", RightEdit));

        await cluster.Links.PartitionAsync([left], [right, cluster[2]]);
        await Task.WhenAll(WaitUnreachableAsync(left, count: 2), WaitUnreachableAsync(right, count: 1));
        await Task.WhenAll(WriteAsync(left, "edited", LeftEdit), WriteAsync(right, "edited", RightEdit));
        await Task.WhenAll(WriteAsync(left, "deleted-left", Delete), WriteAsync(right, "deleted-left", RightEdit));
        await Task.WhenAll(WriteAsync(left, "deleted-right", LeftEdit), WriteAsync(right, "deleted-right", Delete));
        Assert.All(await ReadAsync(left, "edited"), json => Assert.DoesNotContain("right", json, StringComparison.Ordinal));
        await cluster.Links.HealAllAsync();
        await Healing.WaitConvergedAsync(cluster, Patience, Cancel);

        var merged = await ReadAsync(left, "edited");
        Assert.All(merged, json => Assert.Matches(Merged, json));
        foreach (var node in cluster)
        {
            Assert.Equal(merged, await ReadAsync(node, "edited"));
            foreach (var bucket in Deleted) Assert.All(await ReadAsync(node, bucket), json => Assert.Equal("not-found", json));
            Assert.Equal(["edited"], await node.Client.BucketsAsync("documents", Cancel).ToListAsync(Cancel));
        }

        // What the other side has written into the old documents must not appear in new ones.
        await WriteAsync(right, "deleted-left", """ "op":{"patch":{"address":{}}} """);
        Assert.All(await ReadAsync(right, "deleted-left"), json => Assert.Equal("""{"address":{}}""", json));
    }

    private static Task WaitUnreachableAsync(ClusterNode node, int count) => Eventually.EqualAsync(
        count, async cancel => (await node.Client.MembersAsync(cancel)).Count(member => !member.Reachable), Patience, Cancel);

    private static async Task WriteAsync(ClusterNode node, string bucket, string action) =>
        Assert.All(await RunAsync(node, bucket, action), result => Assert.True(StatusOf(result) == 204, result.GetRawText()));

    /// <summary>The node's own copy of each document, or the title of the error.</summary>
    private static async Task<string[]> ReadAsync(ClusterNode node, string bucket)
    {
        var results = await RunAsync(node, bucket, """ "read":true """, "&r=1");
        return [.. results.Select(result => result.GetProperty(StatusOf(result) == 200 ? "value" : "title").ToString())];
    }

    private static int StatusOf(JsonElement result) => result.GetProperty("status").GetInt32();

    /// <summary>Runs an operation on all documents of a bucket. A busy node gets it again, with the same idempotency keys.</summary>
    private static async Task<JsonElement[]> RunAsync(ClusterNode node, string bucket, string action, string query = "")
    {
        var operations = Enumerable.Range(0, Documents).Select(key =>
            $$"""{"type":"documents","bucket":"{{bucket}}","key":"{{key}}","idempotency_key":"{{Guid.CreateVersion7()}}",{{action}}}""");
        var body = $$"""{"operations":[{{string.Join(',', operations)}}]}""";
        using var client = new GossipClusterClient(node.Client.Options with { RequestTimeout = Patience });
        JsonElement[] results = [];
        await Eventually.TrueAsync(
            async cancel =>
            {
                var answer = await client.JsonAsync(HttpMethod.Post, $"/batch?timeout=30000{query}", body, cancel);
                results = [.. answer.GetProperty("results").EnumerateArray()];
                return results.Where(result => StatusOf(result) == 503).Select(result => result.GetRawText()).FirstOrDefault();
            },
            Patience,
            Cancel);
        Assert.Equal(Documents, results.Length);
        return results;
    }
}
