using System.Text;
using System.Text.Json.Nodes;
using GossipCluster.Client;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Items;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Node.Tests.Telemetry;

namespace GossipCluster.Node.Tests.Http.Data;

/// <summary>A remove with a context takes exactly what the client has read of a counter, or is refused.</summary>
/// <remarks>The first node increments, and another one removes. If the key has one copy, that node must forward the remove.</remarks>
[Collection(LocalClusterTests.Name)]
public sealed class CounterResetTests(LocalCluster cluster)
{
    private const string ContextHeader = "GossipCluster-Context";
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    public static MatrixTheoryData<string, int> Places => new(["counter", "map"], [3, 1]);

    public static MatrixTheoryData<string, int, bool> PlacesAndIdempotency => new(["counter", "map"], [3, 1], [false, true]);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [MemberData(nameof(PlacesAndIdempotency))]
    public async Task A_remove_with_the_context_of_a_read_leaves_the_later_increment(string datatype, int copies, bool hasIdempotencyKeys)
    {
        var (node, hits) = await NewCounterAsync(datatype, copies, hasIdempotencyKeys);
        await hits.IncrementAsync(1);
        await hits.IncrementAsync(4);
        var read = await hits.ReadAsync();
        await hits.IncrementAsync(16);

        var removed = await hits.RemoveAsync(node, read.Token!);

        Assert.Equal(5, hits.ValueOf(read));
        Assert.Equal((204, string.Empty), (removed.Status, removed.Body));
        Assert.Equal(16, await hits.ValueAsync());
    }

    [Theory]
    [MemberData(nameof(PlacesAndIdempotency))]
    public async Task A_remove_in_a_batch_leaves_the_later_increment(string datatype, int copies, bool hasIdempotencyKeys)
    {
        var (node, hits) = await NewCounterAsync(datatype, copies, hasIdempotencyKeys);
        await hits.IncrementAsync(1);
        await hits.IncrementAsync(4);
        var read = await hits.ReadInBatchAsync(node);
        await hits.IncrementAsync(16);

        var removed = await hits.RemoveInBatchAsync(node, (string)read["context"]!);

        Assert.Equal(5, hits.ValueOf(read));
        Assert.Equal(204, (int)removed["status"]!);
        Assert.Equal(16, await hits.ValueAsync());
    }

    [Theory]
    [MemberData(nameof(PlacesAndIdempotency))]
    public async Task A_second_remove_with_the_same_context_takes_nothing_more(string datatype, int copies, bool hasIdempotencyKeys)
    {
        var (node, hits) = await NewCounterAsync(datatype, copies, hasIdempotencyKeys);
        await hits.IncrementAsync(1);
        var read = await hits.ReadAsync();
        await hits.IncrementAsync(4);
        await hits.RemoveAsync(cluster, read.Token!);
        await hits.IncrementAsync(16);

        var repeated = await hits.RemoveAsync(node, read.Token!);

        Assert.Equal((204, string.Empty), (repeated.Status, repeated.Body));
        Assert.Equal(20, await hits.ValueAsync());
    }

    [Theory]
    [MemberData(nameof(Places))]
    public async Task The_context_of_a_write_with_a_body_removes_the_value_of_that_body(string datatype, int copies)
    {
        var (node, hits) = await NewCounterAsync(datatype, copies, hasIdempotencyKeys: false);
        await hits.IncrementAsync(1);
        var written = await hits.IncrementAsync(4, returnsBody: true);
        await hits.IncrementAsync(16);

        var removed = await hits.RemoveAsync(node, written.Token!);

        Assert.Equal(5, hits.ValueOf(written));
        Assert.Equal((204, string.Empty), (removed.Status, removed.Body));
        Assert.Equal(16, await hits.ValueAsync());
    }

    [Theory]
    [MemberData(nameof(Places))]
    public async Task The_context_of_a_write_without_a_body_is_409_once_the_counter_has_changed(string datatype, int copies)
    {
        var (node, hits) = await NewCounterAsync(datatype, copies, hasIdempotencyKeys: false);
        await hits.IncrementAsync(1);
        var written = await hits.IncrementAsync(4);
        await hits.IncrementAsync(16);

        var refused = await hits.RemoveAsync(node, written.Token!);
        var refusedInBatch = await hits.RemoveInBatchAsync(node, written.Token!);

        Assert.Equal(409, refused.Status);
        Assert.Contains("Read the key again", refused.Body, StringComparison.Ordinal);
        Assert.Equal((409, "context-outdated"), ((int)refusedInBatch["status"]!, (string?)refusedInBatch["title"]));
        Assert.Equal(21, await hits.ValueAsync());
    }

    [Fact]
    public async Task The_client_reports_an_outdated_context_and_can_delete_after_a_new_read()
    {
        using var client = new GossipClusterClient(new GossipClusterClientOptions { Nodes = [cluster.Address], RequestTimeout = Patience });
        var hits = new Hits(cluster, "counters", isInMap: false, hasIdempotencyKeys: false);
        var key = new DataKey("counters", "b", hits.Key);
        var written = await hits.IncrementAsync(1);
        await hits.IncrementAsync(4);

        var refused = await Assert.ThrowsAsync<GossipClusterException>(() => client.DeleteAsync(key, written.Token, Cancel));
        var read = await client.Counters.ReadAsync("b", hits.Key, cancel: Cancel);
        var isDeleted = await client.DeleteAsync(key, read.Context, Cancel);

        Assert.Equal((Failure.Refused, "context-outdated", false), (refused.Failure, refused.Title, refused.MayHaveBeenApplied));
        Assert.Equal(5, (long)read.Value);
        Assert.True(isDeleted);
        Assert.Equal(404, (await hits.ReadAsync()).Status);
    }

    /// <summary>Returns a new counter, and a node that is neither its writer nor the first in its preference list.</summary>
    private async Task<(LocalNode Node, Hits Hits)> NewCounterAsync(string datatype, int copies, bool hasIdempotencyKeys)
    {
        var type = $"reset-{datatype}-{copies}";
        var properties = Encoding.UTF8.GetBytes($$$"""{"props":{"datatype":"{{{datatype}}}","n_val":{{{copies}}}}}""");
        var created = await cluster.SendAsync("PUT", $"/types/{type}", properties, "application/json");
        Assert.True(created.Status is 201 or 204, created.ToString());
        foreach (var node in cluster.Nodes)
        {
            await Eventually.EqualAsync(200, async _ => (await node.GetAsync($"/types/{type}/props")).Status, Patience, Cancel);
        }

        await cluster.WaitSettledAsync();
        var hits = new Hits(cluster, type, datatype == "map", hasIdempotencyKeys);
        var partition = Partitions.Of(Key.Of(type, "b", hits.Key).Hash, LocalCluster.PartitionCount);
        var placement = await cluster.GetAsync($"/cluster/ring/partitions/{partition}");
        var first = (string)JsonNode.Parse(placement.Body)!["preference"]![0]!;
        return (cluster.Nodes.Skip(1).First(node => node.Name != first), hits);
    }

    /// <summary>The requests for one counter, which is a key or the field of a map. Writes wait for all copies.</summary>
    private sealed class Hits(IHttpNode writer, string type, bool isInMap, bool hasIdempotencyKeys)
    {
        private const string RemoveField = """{"remove":["hits_counter"]}""";

        public string Key { get; } = writer.NewKey();

        private string Path => writer.PathOf(type, Key);

        public async Task<Reply> IncrementAsync(int amount, bool returnsBody = false)
        {
            var operation = isInMap ? $$$"""{"update":{"hits_counter":{{{amount}}}}}""" : $"{amount}";
            var reply = await writer.PostAsync($"{Path}?pw=all&returnbody={(returnsBody ? "true" : "false")}", operation, IdHeaders());
            Assert.True(reply.Status is 200 or 204, reply.ToString());
            return reply;
        }

        public Task<Reply> ReadAsync() => writer.GetAsync($"{Path}?pr=all");

        public async Task<long> ValueAsync() => ValueOf(await ReadAsync());

        public long ValueOf(Reply reply)
        {
            Assert.True(reply.Status == 200, reply.ToString());
            return ValueOf(JsonNode.Parse(reply.Body)!);
        }

        public long ValueOf(JsonNode body) => (long)(isInMap ? body["value"]!["hits_counter"] : body["value"])!;

        public Task<Reply> RemoveAsync(IHttpNode node, string context)
        {
            (string, string)[] headers = [(ContextHeader, context), .. IdHeaders()];
            return isInMap
                ? node.PostAsync($"{Path}?pw=all", RemoveField, headers)
                : node.SendAsync("DELETE", $"/types/{type}/buckets/b/keys/{Key}?pw=all", null, null, headers);
        }

        public Task<JsonNode> ReadInBatchAsync(IHttpNode node) => BatchAsync(node, new JsonObject { ["read"] = true });

        public Task<JsonNode> RemoveInBatchAsync(IHttpNode node, string context)
        {
            var operation = new JsonObject { ["context"] = context };
            if (isInMap) operation["op"] = JsonNode.Parse(RemoveField);
            else operation["delete"] = true;
            if (hasIdempotencyKeys) operation["idempotency_key"] = Guid.CreateVersion7().ToString();
            return BatchAsync(node, operation);
        }

        private async Task<JsonNode> BatchAsync(IHttpNode node, JsonObject operation)
        {
            operation["type"] = type;
            operation["bucket"] = "b";
            operation["key"] = Key;
            var reply = await node.PostAsync("/batch?pw=all", $$"""{"operations":[{{operation.ToJsonString()}}]}""");
            Assert.True(reply.Status == 200, reply.ToString());
            return Assert.Single(JsonNode.Parse(reply.Body)!["results"]!.AsArray())!;
        }

        private (string, string)[] IdHeaders() => hasIdempotencyKeys ? [("Idempotency-Key", Guid.CreateVersion7().ToString())] : [];
    }
}
