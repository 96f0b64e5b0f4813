using System.Text;
using System.Text.Json;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Node.Http.Data;

namespace GossipCluster.Node.Tests.Http.Data;

/// <summary>Many operations in one request.</summary>
public class BatchTests(MemoryNode node) : BatchContract(node), IClassFixture<MemoryNode>
{
    [Fact]
    public async Task Operations_run_concurrently_and_are_answered_in_order()
    {
        await using var own = new MemoryNode();
        await own.InitializeAsync();
        var entered = 0;
        var all = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        own.Store.OnWriteAsync = async command =>
        {
            if (Interlocked.Increment(ref entered) == 100) all.SetResult();
            await all.Task;
            return command.Key.Name == "k7" ? new WriteReply.Unsatisfied("request timed out") : null;
        };

        var reply = await own.PostAsync("/batch?include_context=false", Batch(Enumerable.Range(0, 100).Select(i => Increment($"k{i}"))));

        var results = Results(reply);
        Assert.Equal(100, results.Length);
        Assert.Equal("""{"status":503,"error":"request timed out","title":"quorum-not-reached"}""", results[7]);
        Assert.All(results.Where((_, i) => i != 7), result => Assert.Equal("""{"status":204,"copies":1}""", result));
    }

    [Fact]
    public async Task A_replacement_decides_because_two_nodes_would_both_add_their_counts()
    {
        await using var own = new MemoryNode();
        await own.InitializeAsync();
        var deciding = Deciding.Never;
        own.Store.OnWrite = command =>
        {
            deciding = command.Deciding;
            return null;
        };

        await own.PostAsync("/batch", Batch(["""{"type":"counters","bucket":"b","key":"k","op":1,"replace":true}"""]));

        Assert.Equal(Deciding.Always, deciding);
    }

    [Fact]
    public async Task A_batch_is_bounded_in_operations_and_bytes()
    {
        await using var own = new MemoryNode(MemoryNode.Options with { BatchOperationsMax = 3, BatchBodyBytesMax = 2048 });
        await own.InitializeAsync();

        Assert.Equal(200, (await own.PostAsync("/batch", Batch(Enumerable.Range(0, 3).Select(i => Increment($"a{i}"))))).Status);
        Assert.Equal(413, (await own.PostAsync("/batch", Batch(Enumerable.Range(0, 4).Select(i => Increment($"b{i}"))))).Status);
        Assert.Equal(413, (await own.PostAsync("/batch", Batch([Increment(new string('x', 2048))]))).Status);
        Assert.Equal(404, (await own.GetAsync("/types/counters/buckets/b/datatypes/b0")).Status);
    }

    [Fact]
    public async Task Only_a_single_replacement_can_be_larger_than_a_batch()
    {
        var limits = MemoryNode.Options with { BodyBytesMax = 2048, BatchBodyBytesMax = 2048, BodiesBytesMax = 1 << 20 };
        await using var own = new MemoryNode(limits);
        await own.InitializeAsync();

        Assert.Equal(413, (await own.PostAsync("/batch", Batch([Replacement(1000)]))).Status);
        Assert.Contains("204", Results(await own.PostAsync("/batch?large=true", Batch([Replacement(1000)])))[0], StringComparison.Ordinal);
        Assert.Equal(400, (await own.PostAsync("/batch?large=true", Batch([Increment("a")]))).Status);
        Assert.Equal(400, (await own.PostAsync("/batch?large=true", Batch([Replacement(1), Replacement(1)]))).Status);
        Assert.Equal(400, (await own.PostAsync("/batch?large=yes", Batch([Replacement(1)]))).Status);
    }

    [Fact]
    public async Task A_replacement_is_refused_if_the_node_has_memory_for_its_body_but_not_for_its_elements()
    {
        await using var own = new MemoryNode { Room = new MemoryRoom(() => (Free: 100L << 20, Total: 200L << 20)) };
        await own.InitializeAsync();

        var refused = await own.PostAsync("/batch", Batch([Replacement(290_000)]));

        Assert.Equal(503, refused.Status);
        Assert.Contains("not have enough memory", refused.Body, StringComparison.Ordinal);
        Assert.Equal(404, (await own.GetAsync("/types/sets/buckets/b/datatypes/k")).Status);
        Assert.Contains("204", Results(await own.PostAsync("/batch", Batch([Replacement(1000)])))[0], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_large_replacement_needs_twice_the_memory_of_another_body()
    {
        await using var own = new MemoryNode { Room = new MemoryRoom(() => (Free: 150L << 20, Total: 200L << 20)) };
        await own.InitializeAsync();
        var op = new { append = Enumerable.Repeat(new string('x', 1 << 20), 9) };
        var replacement = JsonSerializer.Serialize(new { type = "lists", bucket = "b", key = "k", op, replace = true });

        Assert.Equal(503, (await own.PostAsync("/batch?large=true", Batch([replacement]))).Status);
        Assert.Equal(200, (await own.PostAsync("/batch", Batch([]).PadRight(replacement.Length))).Status);
    }

    [Fact]
    public async Task A_delete_can_have_a_condition_and_other_operations_cannot()
    {
        await using var own = new MemoryNode();
        await own.InitializeAsync();
        const string Key = """ "type":"documents","bucket":"b","key":"k" """;
        await RunAsync(""" "op":{"put":{"a":1}} """);
        var tag = JsonElement.Parse(await RunAsync(""" "read":true """)).GetProperty("etag").GetString();

        Assert.Contains("if_match needs", await RunAsync($$""" "op":{"put":{} },"if_match":"{{tag}}" """), StringComparison.Ordinal);
        Assert.Contains("\"status\":412", await RunAsync(""" "delete":true,"if_match":"0000000000000007" """), StringComparison.Ordinal);
        Assert.Contains("\"status\":204", await RunAsync($$""" "delete":true,"if_match":"{{tag}}" """), StringComparison.Ordinal);
        Assert.Contains("\"status\":404", await RunAsync(""" "read":true """), StringComparison.Ordinal);

        async Task<string> RunAsync(string members) => Results(await own.PostAsync("/batch", Batch([$"{{{Key},{members}}}"])))[0];
    }

    private static string Replacement(int elements)
    {
        var op = new { add_all = Enumerable.Range(0, elements).Select(number => $"{number}") };
        return JsonSerializer.Serialize(new { type = "sets", bucket = "b", key = "k", op, replace = true });
    }
}

/// <summary>The tests that every node must pass.</summary>
public abstract class BatchContract(IHttpNode node)
{
    private IHttpNode Node => node;

    [Theory]
    [InlineData("counters", "5", "7", "7")]
    [InlineData("limits", """{"initial":9}""", """{"initial":4,"decrement":1}""", "3")]
    [InlineData("sets", """{"add":"a"}""", """{"add":"b"}""", """["b"]""")]
    [InlineData("maps", """{"update":{"n_counter":1,"f_flag":"enable"}}""", """{"update":{"n_counter":2}}""", """{"n_counter":2}""")]
    public async Task A_replacement_gives_the_same_value_each_time(string type, string before, string op, string value)
    {
        var key = Node.NewKey();
        await Node.PostAsync(Node.PathOf(type, key), before);
        var batch = Batch([$$"""{"type":"{{type}}","bucket":"b","key":"{{key}}","op":{{op}},"replace":true}"""]);

        for (var count = 0; count < 3; count++)
        {
            var result = Assert.Single(Results(await Node.PostAsync("/batch?returnbody=true&timeout=0", batch)));
            Assert.Equal(value, JsonElement.Parse(result).GetProperty("value").GetRawText());
        }
    }

    [Theory]
    [InlineData(""" "delete":true, "replace":true """, 400)]
    [InlineData(""" "op":1, "replace":true, "context":"AAAA" """, 400)]
    [InlineData(""" "op":1, "ttl":5, "expires":"2100-01-01T00:00:00Z" """, 400)]
    [InlineData(""" "op":1, "expires":"2001-01-01T00:00:00Z" """, 400)]
    [InlineData(""" "op":1, "expires":"2001-01-01T00:00:00Z", "replace":true """, 204)]
    [InlineData(""" "op":1, "expires":"2100-01-01T00:00:00Z" """, 204)]
    public async Task Replace_and_expires_are_refused_where_they_have_no_meaning(string members, int status)
    {
        var batch = Batch([$$"""{"type":"counters","bucket":"b","key":"{{Node.NewKey()}}",{{members}}}"""]);

        var result = Assert.Single(Results(await Node.PostAsync("/batch?timeout=0", batch)));

        Assert.Equal(status, JsonElement.Parse(result).GetProperty("status").GetInt32());
    }

    [Fact]
    public async Task Each_operation_has_its_own_result()
    {
        var key = Node.NewKey();
        await Node.PostAsync(Node.PathOf("sets", key), """{"add_all":["b","a"]}""");

        var results = Results(await Node.PostAsync("/batch?include_context=false", $$$"""
            {"operations":[
            {"type":"sets","bucket":"b","key":"{{{key}}}","read":true},
            {"key":"{{{key}}}","op":{"increment":5},"bucket":"b","type":"counters"},
            {"type":"counters","bucket":"b","key":"{{{Node.NewKey()}}}","read":true},
            {"type":"counters","bucket":"b","key":"{{{Node.NewKey()}}}","delete":true},
            {"type":"nosuch","bucket":"b","key":"k","read":true},
            {"type":"counters","bucket":"b","key":"k","op":{"add":"x"}},
            {"type":"sets","bucket":"b","key":"{{{Node.NewKey()}}}","op":{"remove":"x"}},
            {"type":"counters","bucket":"b","key":"k"},
            {"type":"counters","bucket":"b","key":"k","read":true,"op":1},
            {"type":"counters","bucket":"b","op":1},
            {"type":"counters","bucket":"b","key":"","op":1},
            {"type":1,"bucket":"b","key":"k","op":1},
            {"type":"counters","bucket":"b","key":"k","op":1,"more":2},
            {"type":"sets","bucket":"b","key":"k","op":{"add":"x","context":"AAAA"}},
            7
            ]}
            """));

        Assert.Equal("""{"status":200,"value":["a","b"]}""", results[0]);
        Assert.StartsWith("{\"status\":204,\"copies\":", results[1], StringComparison.Ordinal);
        Assert.Equal("""{"status":404,"error":"notfound","title":"not-found"}""", results[2]);
        Assert.Equal("""{"status":404,"error":"notfound","title":"not-found"}""", results[3]);
        Assert.Equal("""{"status":404,"error":"Unknown bucket type: nosuch","title":"unknown-bucket-type"}""", results[4]);
        Assert.Equal("""{"status":400,"error":"Invalid operation on datatype 'counter': {\"add\":\"x\"}","title":"bad-operation"}""", results[5]);
        Assert.Equal("""{"status":412,"error":"Precondition failed: not present: \"x\"","title":"not-present"}""", results[6]);
        Assert.All(results[7..], result => Assert.StartsWith("{\"status\":400,\"error\":\"", result, StringComparison.Ordinal));
        Assert.Equal("""{"type":"counter","value":5}""", (await Node.GetAsync(Node.PathOf("counters", key))).Body);
    }

    [Fact]
    public async Task Values_and_contexts_work_as_in_single_operations()
    {
        var key = Node.NewKey();
        var add = $$$"""{"type":"sets","bucket":"b","key":"{{{key}}}","op":{"add":"x"}}""";

        var first = JsonDocument.Parse(Results(await Node.PostAsync("/batch?returnbody=true", Batch([add])))[0]).RootElement;
        var token = first.GetProperty("context").GetString();
        await Node.PostAsync("/batch", Batch([add]));
        var kept = Results(await Node.PostAsync("/batch?returnbody=true&include_context=false", Batch([$$$"""{"type":"sets","bucket":"b","key":"{{{key}}}","op":{"remove":"x","context":"{{{token}}}"}}"""])));
        var gone = Results(await Node.PostAsync("/batch?include_context=false", Batch([$$$"""{"type":"sets","bucket":"b","key":"{{{key}}}","delete":true}"""])));

        Assert.Equal((200, """["x"]"""), (first.GetProperty("status").GetInt32(), first.GetProperty("value").GetRawText()));
        Assert.StartsWith("""{"status":200,"value":["x"],"copies":""", kept[0], StringComparison.Ordinal);
        Assert.StartsWith("{\"status\":204", gone[0], StringComparison.Ordinal);
        Assert.Equal(404, (await Node.GetAsync(Node.PathOf("sets", key))).Status);
    }

    [Fact]
    public async Task Each_line_with_an_operation_gets_a_line_with_its_result()
    {
        var (one, two) = (Node.NewKey(), Node.NewKey());

        var reply = await Node.SendAsync("POST", "/batch?include_context=false", Encoding.UTF8.GetBytes($"{Increment(one)}\n\n{Increment(two)}\r\n{{\"type\":\"counters\",\"bucket\":\"b\",\"key\":\"\",\"read\":true}}"), "application/x-ndjson");
        var nothing = await Node.SendAsync("POST", "/batch", [], "application/x-ndjson");

        Assert.Equal("application/x-ndjson", reply.ContentType);
        var lines = reply.Body.Split('\n');
        Assert.Equal(4, lines.Length);
        Assert.StartsWith("{\"status\":204", lines[0], StringComparison.Ordinal);
        Assert.StartsWith("{\"status\":400", lines[2], StringComparison.Ordinal);
        Assert.Equal((200, string.Empty), (nothing.Status, nothing.Body));
        Assert.Equal("""{"type":"counter","value":1}""", (await Node.GetAsync(Node.PathOf("counters", two))).Body);
    }

    [Theory]
    [InlineData("")]
    [InlineData("[]")]
    [InlineData("3")]
    [InlineData("{\"operations\":3}")]
    [InlineData("{\"operation\":[]}")]
    [InlineData("{\"operations\":[{]}")]
    [InlineData("{\"operations\":[]} x")]
    public async Task An_invalid_batch_is_400_and_none_of_its_operations_run(string body)
    {
        var key = Node.NewKey();

        Assert.Equal(400, (await Node.PostAsync("/batch", body)).Status);
        Assert.Equal(400, (await Node.PostAsync("/batch", $"{{\"operations\":[{Increment(key)}],\"x\":")).Status);
        Assert.Equal(404, (await Node.GetAsync(Node.PathOf("counters", key))).Status);
    }

    [Fact]
    public async Task A_batch_has_the_parameters_and_content_types_of_single_operations()
    {
        Assert.Equal(400, (await Node.PostAsync("/batch?w=x", Batch([]))).Status);
        Assert.Equal(406, (await Node.SendAsync("POST", "/batch", "{}"u8.ToArray(), "text/plain")).Status);
        Assert.Equal("POST", (await Node.GetAsync("/batch")).Header("Allow"));
        Assert.Equal("""{"results":[]}""", (await Node.PostAsync("/batch", Batch([]))).Body);
        Assert.Equal(["""{"status":400,"error":"Specified w/dw/pw/node_confirms values invalid for bucket n value of 3","title":"bad-parameter"}"""], Results(await Node.PostAsync("/batch?w=4", Batch([Increment("k")]))));
    }

    [Fact]
    public async Task A_large_batch_is_complete()
    {
        var bucket = Node.NewKey();

        var results = Results(await Node.PostAsync("/batch", Batch(Enumerable.Range(0, 10_000).Select(i => $$$"""{"type":"counters","bucket":"{{{bucket}}}","key":"{{{i % 5000}}}","op":1}"""))));
        var reads = Results(await Node.PostAsync("/batch?include_context=false", Batch(Enumerable.Range(0, 5000).Select(i => $$$"""{"type":"counters","bucket":"{{{bucket}}}","key":"{{{i}}}","read":true}"""))));

        Assert.Equal(10_000, results.Count(result => result.StartsWith("{\"status\":204", StringComparison.Ordinal)));
        Assert.Equal(5000, reads.Count(result => result == """{"status":200,"value":2}"""));
    }

    [Fact]
    public async Task Results_keep_their_order_between_groups_of_writes()
    {
        var isValid = Enumerable.Range(0, 2200).Select(i => i is not (0 or 1 or 1100 or 1102 or 2199)).ToArray();
        var batch = Batch(isValid.Select(valid => valid ? Increment(Node.NewKey()) : "{}"));

        var results = Results(await Node.PostAsync("/batch?timeout=0", batch));

        Assert.Equal(isValid, results.Select(result => result.StartsWith("{\"status\":204", StringComparison.Ordinal)));
    }

    private protected static string Batch(IEnumerable<string> operations) => $"{{\"operations\":[{string.Join(',', operations)}]}}";

    private protected static string Increment(string key) => $$$"""{"type":"counters","bucket":"b","key":"{{{key}}}","op":{"increment":1}}""";

    private protected static string[] Results(Reply reply)
    {
        Assert.True(reply.Status == 200, reply.ToString());
        return [.. JsonDocument.Parse(reply.Body).RootElement.GetProperty("results").EnumerateArray().Select(result => result.GetRawText())];
    }
}
