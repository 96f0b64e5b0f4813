using System.Text.Json;

namespace GossipCluster.Node.Tests.Http.Schema;

/// <summary>Bucket types, bucket properties, and lists of keys and buckets.</summary>
public class SchemaTests(MemoryNode node) : SchemaContract(node), IClassFixture<MemoryNode>
{
    [Theory]
    [InlineData("", """{"add_indexes":["/b","/c"]}""", 204, "/a /b /c")]
    [InlineData("", """{"remove_indexes":["/a","/x"],"add_indexes":["/c"],"w":1}""", 204, "/b /c")]
    [InlineData("", """{"indexes":["/c","/a"]}""", 204, "/c /a")]
    [InlineData("", """{"w":1}""", 204, "/a /b")]
    [InlineData("", """{"add_indexes":["c"]}""", 400, "/a /b")]
    [InlineData("", """{"add_indexes":"/c"}""", 400, "/a /b")]
    [InlineData("", """{"add_indexes":["/c"],"remove_indexes":["/c"]}""", 400, "/a /b")]
    [InlineData("/buckets/b", """{"add_indexes":["/c"]}""", 400, "/a /b")]
    public async Task A_change_touches_only_the_indexes_that_it_names(string bucket, string props, int status, string indexes)
    {
        await using var fresh = new MemoryNode();
        await fresh.InitializeAsync();
        await fresh.SendAsync("PUT", "/types/documents/props", """{"props":{"add_indexes":["/a","/b"]}}"""u8.ToArray(), "application/json");

        var body = System.Text.Encoding.UTF8.GetBytes($$"""{"props":{{props}}}""");
        var reply = await fresh.SendAsync("PUT", $"/types/documents{bucket}/props", body, "application/json");

        Assert.Equal((status, indexes), (reply.Status, string.Join(' ', fresh.Store.Schema.Find("documents")!.Properties.Indexes.Names)));
    }

    [Fact]
    public async Task The_properties_of_redis_can_be_set_before_its_first_command()
    {
        await using var fresh = new MemoryNode();
        await fresh.InitializeAsync();

        var reply = await fresh.SendAsync("PUT", "/types/redis/props", """{"props":{"evict":true}}"""u8.ToArray(), "application/json");

        Assert.Equal(204, reply.Status);
        Assert.True(fresh.Store.Schema.Find("redis") is { IsRedis: true, Properties.Evict: true });
    }

    [Fact]
    public async Task A_database_of_redis_has_its_own_decide_and_multi()
    {
        await using var fresh = new MemoryNode();
        await fresh.InitializeAsync();

        Assert.Equal(204, await PutAsync("redis/buckets/1", """{"multi":"one-key"}"""));
        Assert.Equal(204, await PutAsync("redis", """{"decide":"all"}"""));
        Assert.Equal(400, await PutAsync("redis", """{"decide":true}"""));
        Assert.Equal(400, await PutAsync("limits/buckets/b", """{"decide":"all"}"""));
        Assert.Equal(400, await PutAsync("sets", """{"multi":"one-key"}"""));

        Assert.Matches("""decide":"all.*multi":"one-key""", (await fresh.GetAsync("/types/redis/buckets/1/props")).Body);
        Assert.Matches("""decide":"all(?!.*"multi")""", (await fresh.GetAsync("/types/redis/buckets/0/props")).Body);

        Assert.Equal(204, await PutAsync("redis/buckets/2", """{"decide":"all","multi":"any"}"""));
        Assert.Equal(204, await PutAsync("redis/buckets/2", """{"w":2}"""));
        Assert.Equal(204, await PutAsync("redis/buckets/3", """{"w":2}"""));
        Assert.Equal(204, await PutAsync("redis", """{"decide":"auto","multi":"one-key"}"""));

        Assert.Matches("""decide":"all.*multi":"any""", (await fresh.GetAsync("/types/redis/buckets/2/props")).Body);
        Assert.Matches("""^(?!.*"decide").*multi":"one-key""", (await fresh.GetAsync("/types/redis/buckets/3/props")).Body);

        async Task<int> PutAsync(string place, string props) => (await fresh.SendAsync(
            "PUT", $"/types/{place}/props", System.Text.Encoding.UTF8.GetBytes($$"""{"props":{{props}}}"""), "application/json")).Status;
    }
}

/// <summary>The tests that every node must pass.</summary>
public abstract class SchemaContract(IHttpNode node)
{
    private IHttpNode Node => node;

    [Fact]
    public async Task A_type_shows_its_properties()
    {
        var reply = await Node.GetAsync("/types/counters/props");

        Assert.Equal("application/json", reply.ContentType);
        var props = JsonDocument.Parse(reply.Body).RootElement.GetProperty("props");
        Assert.Equal("counter", props.GetProperty("datatype").GetString());
        Assert.Equal(3, props.GetProperty("n_val").GetInt32());
        Assert.True(props.GetProperty("allow_mult").GetBoolean());
        Assert.True(props.GetProperty("active").GetBoolean());
        Assert.True(props.GetProperty("notfound_ok").GetBoolean());
        Assert.False(props.GetProperty("basic_quorum").GetBoolean());
        foreach (var name in new[] { "r", "w", "dw", "rw" }) Assert.Equal("quorum", props.GetProperty(name).GetString());
        foreach (var name in new[] { "pr", "pw", "node_confirms" }) Assert.Equal(0, props.GetProperty(name).GetInt32());
        Assert.False(props.TryGetProperty("name", out _));
        Assert.False(props.TryGetProperty("hll_precision", out _));
        Assert.Contains("\"hll_precision\":14", (await Node.GetAsync("/types/hlls/props")).Body, StringComparison.Ordinal);
        Assert.Equal(404, (await Node.GetAsync("/types/nosuch/props")).Status);
        Assert.Equal(404, (await Node.SendAsync("PUT", "/types/nosuch/props", """{"props":{}}"""u8.ToArray(), "application/json")).Status);
        Assert.Equal((200, string.Empty), await StatusOf("HEAD", "/types/counters/props"));
    }

    [Fact]
    public async Task A_retired_type_allows_reads_and_deletes_and_can_be_activated_again()
    {
        var type = Node.NewKey();
        var key = $"/types/{type}/buckets/b/datatypes/k";
        Assert.Equal(201, (await Put($"/types/{type}", "{\"props\":{\"datatype\":\"counter\"}}")).Status);
        Assert.Equal(204, (await Node.SendAsync("POST", key, "{\"increment\":3}"u8.ToArray(), "application/json")).Status);

        var retired = await Put($"/types/{type}/props", "{\"props\":{\"retired\":true}}");
        Assert.Equal((204, "3"), (retired.Status, retired.Header("GossipCluster-Nodes")));
        var refused = await Node.SendAsync("POST", key, "{\"increment\":3}"u8.ToArray(), "application/json");
        Assert.Equal(409, refused.Status);
        Assert.Contains($"The bucket type '{type}' is retired", refused.Body, StringComparison.Ordinal);
        Assert.Contains("\"value\":3", (await Node.GetAsync(key)).Body, StringComparison.Ordinal);
        Assert.Contains("\"retired\":true", (await Node.GetAsync($"/types/{type}/props")).Body, StringComparison.Ordinal);
        Assert.Equal(204, (await Node.SendAsync("DELETE", $"/types/{type}/buckets/b/keys/k", null, null)).Status);
        Assert.Equal(400, (await Put($"/types/{type}/buckets/b/props", "{\"props\":{\"retired\":false}}")).Status);

        Assert.Equal(204, (await Put($"/types/{type}/props", "{\"props\":{\"retired\":false}}")).Status);
        Assert.Equal(204, (await Node.SendAsync("POST", key, "{\"increment\":4}"u8.ToArray(), "application/json")).Status);
    }

    [Fact]
    public async Task Only_a_type_whose_keys_can_expire_can_evict_them()
    {
        var type = Node.NewKey();
        Assert.Contains("\"evict\":true", (await Node.GetAsync("/types/caches/props")).Body, StringComparison.Ordinal);
        Assert.Equal(400, (await Put("/types/limits/props", """{"props":{"evict":true}}""")).Status);
        Assert.Equal(400, (await Put($"/types/{type}", """{"props":{"datatype":"set","evict":true}}""")).Status);
        Assert.Equal(201, (await Put($"/types/{type}", """{"props":{"datatype":"set","ttl":60}}""")).Status);
        Assert.Contains("\"evict\":false", (await Node.GetAsync($"/types/{type}/props")).Body, StringComparison.Ordinal);
        Assert.Equal(400, (await Put($"/types/{type}/buckets/b/props", """{"props":{"evict":true}}""")).Status);

        Assert.Equal(204, (await Put($"/types/{type}/props", """{"props":{"evict":true}}""")).Status);

        Assert.Contains("\"evict\":true", (await Node.GetAsync($"/types/{type}/buckets/b/props")).Body, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_bucket_has_its_own_properties_until_they_are_deleted()
    {
        var bucket = Node.NewKey();
        var path = $"/types/sets/buckets/{bucket}/props";

        Assert.StartsWith($$"""{"props":{"name":"{{bucket}}",""", (await Node.GetAsync(path)).Body, StringComparison.Ordinal);
        Assert.Equal(204, (await Put(path, """{"props":{"r":1,"w":"all","notfound_ok":false,"young_vclock":20}}""")).Status);
        Assert.Equal(204, (await Put(path, """{"props":{"pw":"one"}}""")).Status);
        var body = (await Node.GetAsync(path)).Body;
        foreach (var part in new[] { "\"r\":1", "\"w\":\"all\"", "\"pw\":\"one\"", "\"notfound_ok\":false", "\"dw\":\"quorum\"" }) Assert.Contains(part, body, StringComparison.Ordinal);
        Assert.Equal(204, (await Node.SendAsync("DELETE", path, null, null)).Status);
        Assert.Contains("\"r\":\"quorum\"", (await Node.GetAsync(path)).Body, StringComparison.Ordinal);
        Assert.Equal(404, (await Node.SendAsync("DELETE", "/types/nosuch/buckets/b/props", null, null)).Status);
        Assert.Equal((200, string.Empty), await StatusOf("HEAD", path));
    }

    [Theory]
    [InlineData("{\"n_val\":\"x\"}", "{\"n_val\":\"not_integer\"}")]
    [InlineData("{\"n_val\":5}", "{\"n_val\":\"belongs to the bucket type and cannot be changed from 3\"}")]
    [InlineData("{\"datatype\":\"counter\"}", "{\"datatype\":\"belongs to the bucket type and cannot be changed from set\"}")]
    [InlineData("{\"r\":\"most\"}", "{\"r\":\"must be an integer, or 'one', 'quorum', 'all' or 'default'\"}")]
    [InlineData("{\"w\":4}", "{\"w\":\"must be an integer from 0 to 3, or 'one', 'quorum', 'all' or 'default'\"}")]
    [InlineData("{\"notfound_ok\":\"true\"}", "{\"notfound_ok\":\"not_boolean\"}")]
    [InlineData("{\"allow_mult\":false}", "{\"allow_mult\":\"cannot be changed from true\"}")]
    [InlineData("{\"rw\":\"one\"}", "{\"rw\":\"cannot be changed from \\\"quorum\\\"\"}")]
    [InlineData("{\"precommit\":[{\"mod\":\"m\",\"fun\":\"f\"}]}", "{\"precommit\":\"cannot be changed from []\"}")]
    [InlineData("{\"search_index\":\"i\"}", "{\"search_index\":\"is not a property of buckets with data types\"}")]
    [InlineData("{\"name\":\"other\"}", "{\"name\":\"is the name of the bucket and cannot be changed\"}")]
    [InlineData("{\"hll_precision\":12}", "{\"hll_precision\":\"is a property of the data type hll, not of set\"}")]
    [InlineData("{\"hll_precision\":15}", "{\"hll_precision\":\"must be an integer from 4 to 14\"}")]
    public async Task A_bad_property_is_400_with_its_reason(string props, string body)
    {
        var reply = await Put("/types/sets/buckets/b/props", $$"""{"props":{{props}}}""");

        Assert.Equal((400, body, "application/json"), (reply.Status, reply.Body, reply.ContentType));
    }

    [Fact]
    public async Task All_properties_that_a_node_shows_can_be_put_back()
    {
        var type = $"t{Guid.NewGuid():n}";
        Assert.Equal(201, (await Put($"/types/{type}", """{"props":{"datatype":"hll","n_val":2,"priority":3,"r":1,"hll_precision":12}}""")).Status);
        foreach (var path in new[] { $"/types/{type}/props", $"/types/{type}/buckets/b/props" })
        {
            // Twice, because the bucket has its own properties after the first time.
            var shown = await Node.GetAsync(path);
            for (var i = 0; i < 2; i++) Assert.Equal((204, string.Empty), await Put(path, shown.Body) is var put ? (put.Status, put.Body) : default);
            Assert.Equal(shown.Body, (await Node.GetAsync(path)).Body);
        }
    }

    [Fact]
    public async Task The_current_n_val_and_datatype_can_be_set_again()
    {
        Assert.Equal(204, (await Put($"/types/sets/buckets/{Node.NewKey()}/props", """{"props":{"n_val":3,"datatype":"set","allow_mult":true}}""")).Status);
    }

    [Fact]
    public async Task The_precision_of_an_HLL_can_only_be_reduced()
    {
        var path = $"/types/hlls/buckets/{Node.NewKey()}/props";

        Assert.Equal(204, (await Put(path, """{"props":{"hll_precision":12}}""")).Status);
        Assert.Equal((400, """{"hll_precision":"can only be reduced; it is 12 now"}"""), await Put(path, """{"props":{"hll_precision":13}}""") is var reply ? (reply.Status, reply.Body) : default);
    }

    [Theory]
    [InlineData("{}")]
    [InlineData("{\"props\":3}")]
    [InlineData("{\"props\":")]
    [InlineData("[]")]
    [InlineData("")]
    [InlineData("{\"props\":{\"datatype\":\"\\ud800\"}}")]
    public async Task A_body_without_properties_is_400(string body)
    {
        var reply = await Put("/types/sets/buckets/b/props", body);

        Assert.Equal((400, "bucket PUT must be a JSON object of the form:\n{\"props\":{...bucket properties...}}\n"), (reply.Status, reply.Body));
    }

    [Fact]
    public async Task Properties_must_be_JSON()
    {
        Assert.Equal(415, (await Node.SendAsync("PUT", "/types/sets/buckets/b/props", "{}"u8.ToArray(), "text/plain")).Status);
        Assert.Equal(415, (await Node.SendAsync("PUT", "/types/sets/props", "{}"u8.ToArray(), null)).Status);
    }

    [Fact]
    public async Task A_type_is_created_and_listed_and_holds_data()
    {
        var type = $"t{Guid.NewGuid():n}";

        Assert.Equal(400, (await Put($"/types/{type}", """{"props":{}}""")).Status);
        Assert.Equal(400, (await Put($"/types/{type}", """{"props":{"datatype":"tree"}}""")).Status);
        Assert.Equal(400, (await Put($"/types/{type}", """{"props":{"datatype":"set","n_val":17}}""")).Status);
        Assert.Equal(400, (await Put($"/types/{type}", """{"props":{"datatype":"set","n_val":2,"w":3}}""")).Status);
        Assert.Equal(201, (await Put($"/types/{type}", """{"props":{"datatype":"set","n_val":2,"w":"all"}}""")).Status);
        Assert.Equal(204, (await Put($"/types/{type}", """{"props":{"datatype":"set","n_val":2,"w":1}}""")).Status);
        Assert.Equal(400, (await Put($"/types/{type}", """{"props":{"datatype":"map"}}""")).Status);
        Assert.Contains($$"""{"name":"{{type}}","datatype":"set","n_val":2,"retired":false}""", (await Node.GetAsync("/types")).Body, StringComparison.Ordinal);
        Assert.Equal(204, (await Node.PostAsync(Node.PathOf(type), """{"add":"a"}""")).Status);
        Assert.Equal("Specified w/dw/pw/node_confirms values invalid for bucket n value of 2\n", (await Node.GetAsync(Node.PathOf(type) + "?r=3")).Body);
        Assert.Equal(400, (await Put($"/types/{new string('x', 129)}", """{"props":{"datatype":"set"}}""")).Status);
        Assert.Equal("PUT", (await Node.GetAsync($"/types/{type}")).Header("Allow"));
    }

    [Fact]
    public async Task Keys_and_buckets_are_listed_on_request_only()
    {
        var bucket = Node.NewKey();
        foreach (var key in new[] { "a", "b", "c" }) await Node.PostAsync($"/types/gsets/buckets/{bucket}/datatypes/{key}", """{"add":"x"}""");
        var path = $"/types/gsets/buckets/{bucket}/keys";

        Assert.Equal("{}", (await Node.GetAsync(path)).Body);
        Assert.Equal(["a", "b", "c"], Names((await Node.GetAsync(path + "?keys=true")).Body, "keys"));
        var stream = await Node.GetAsync(path + "?keys=stream");
        Assert.Equal("application/json", stream.ContentType);
        Assert.True(stream.Message.Headers.TransferEncodingChunked);
        Assert.EndsWith("}{\"keys\":[]}", stream.Body, StringComparison.Ordinal);
        Assert.Equal("""{"keys":[]}""", (await Node.GetAsync("/types/gsets/buckets/no-such-bucket/keys?keys=true")).Body);
        Assert.Equal("""{"buckets":[]}""", (await Node.GetAsync("/types/gsets/buckets")).Body);
        Assert.Contains(bucket, Names((await Node.GetAsync("/types/gsets/buckets?buckets=true")).Body, "buckets"));
        Assert.EndsWith("{\"buckets\":[]}", (await Node.GetAsync("/types/gsets/buckets?buckets=stream")).Body, StringComparison.Ordinal);
        Assert.Equal((200, string.Empty), await StatusOf("HEAD", path + "?keys=true"));
        Assert.Equal(400, (await Node.GetAsync(path + "?keys=true&timeout=x")).Status);
    }

    [Fact]
    public async Task Names_and_values_are_returned_as_ASCII()
    {
        // Riak's Erlang client cannot read a list in which one name is raw UTF-8.
        const string Name = "ü €\u007f 😀 \" \\ \u0001";
        const string Json = "\"\\u00fc \\u20ac\u007f \\ud83d\\ude00 \\\" \\\\ \\u0001\"";
        var bucket = $"/types/gsets/buckets/{Node.NewKey()}%C3%BC";
        await Node.PostAsync($"{bucket}/datatypes/{Uri.EscapeDataString(Name)}", $$"""{"add":{{Json}}}""");

        Assert.Equal($$"""{"keys":[{{Json}}]}""", (await Node.GetAsync($"{bucket}/keys?keys=true")).Body);
        Assert.StartsWith($$"""{"keys":[{{Json}}]}""", (await Node.GetAsync($"{bucket}/keys?keys=stream")).Body, StringComparison.Ordinal);
        Assert.Equal($$"""{"type":"gset","value":[{{Json}}]}""", (await Node.GetAsync($"{bucket}/datatypes/{Uri.EscapeDataString(Name)}")).Body);
        Assert.Contains("\\u00fc\"", (await Node.GetAsync("/types/gsets/buckets?buckets=true")).Body, StringComparison.Ordinal);
    }

    private static IEnumerable<string?> Names(string body, string member) =>
        JsonDocument.Parse(body).RootElement.GetProperty(member).EnumerateArray().Select(name => name.GetString()).Order();

    private Task<Reply> Put(string path, string json) => Node.SendAsync("PUT", path, System.Text.Encoding.UTF8.GetBytes(json), "application/json");

    private async Task<(int Status, string Body)> StatusOf(string method, string path)
    {
        var reply = await Node.SendAsync(method, path, null, null);
        return (reply.Status, reply.Body);
    }
}
