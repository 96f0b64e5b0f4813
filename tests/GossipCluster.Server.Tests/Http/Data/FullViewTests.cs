using System.Text.Json;

namespace GossipCluster.Node.Tests.Http.Data;

public sealed class FullViewTests(MemoryNode node) : IClassFixture<MemoryNode>
{
    [Theory]
    [InlineData("""{"value_register":"40","value_counter":2}""", "string", "\"42\"")]
    [InlineData("""{"value_register":{"base64":"/w=="}}""", "string", """{"base64":"/w=="}""")]
    [InlineData("""{"value_map":{"update":{"a_register":"x","base64:_w_counter":3}}}""", "hash", """{"a":"x","base64:_w":"3"}""")]
    [InlineData("""{"value_list":{"append":["b","a"]}}""", "list", """["b","a"]""")]
    [InlineData("""{"value_set":{"add":{"base64":"/w=="}}}""", "set", """[{"base64":"/w=="}]""")]
    [InlineData("""{"value_sortedset":{"add_all":[["a","inf"],["b",1.5]]}}""", "zset", """[["b",1.5],["a","inf"]]""")]
    [InlineData("""{"value_hll":{"add":"a"},"hash_register":"redis"}""", "hyperloglog", "1")]
    public async Task A_Redis_key_appears_as_its_Redis_value(string fields, string type, string value)
    {
        await node.SendAsync("PUT", "/types/redis", """{"props":{"datatype":"map","ttl":0}}"""u8.ToArray(), "application/json");
        var key = await WriteAsync("redis", $$"""{"update":{{fields}}}""", "?ttl=3600");

        foreach (var answer in await ReadAsync("redis", key))
        {
            Assert.Equal(("redis", type), (Text(answer, "type"), Text(answer, "redis_type")));
            Assert.Equal(value, answer.GetProperty("value").GetRawText());
            Assert.InRange(answer.GetProperty("ttl").GetInt32(), 3000, 3601);
            Assert.InRange((answer.GetProperty("expires").GetDateTimeOffset() - DateTimeOffset.UtcNow).TotalSeconds, 3000, 3601);
            Assert.Equal(type == "hyperloglog" ? "redis" : null, Text(answer, "hash_function"));
        }

        Assert.StartsWith("""{"type":"map","value":{""", (await node.GetAsync(node.PathOf("redis", key))).Body, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("counters", "5", """{"type":"counter","value":5}""")]
    [InlineData("limits", """{"initial":9,"increment":1}""", """{"type":"limit","value":10,"initial":9}""")]
    [InlineData("hlls", """{"merge":"AKlWAr0VBA=="}""", """{"type":"hll","value":2,"registers":"AKlWAr0VBA=="}""")]
    [InlineData("maps", """{"update":{"value_register":"a"}}""", """{"type":"map","value":{"value_register":"a"}}""")]
    [InlineData("redis", """{"update":{"other_register":"a"}}""", """{"type":"map","value":{"other_register":"a"}}""")]
    public async Task Other_keys_keep_their_value_and_show_what_writes_it_again(string type, string operation, string expected)
    {
        await node.SendAsync("PUT", "/types/redis", """{"props":{"datatype":"map","ttl":0}}"""u8.ToArray(), "application/json");

        var answers = await ReadAsync(type, await WriteAsync(type, operation));

        Assert.Equal([expected, $"{{\"status\":200,{expected[1..]}"], answers.Select(answer => answer.GetRawText()));
    }

    [Fact]
    public async Task An_unknown_view_is_refused()
    {
        Assert.Equal(400, (await node.GetAsync(node.PathOf("counters") + "?view=ful")).Status);
        Assert.Equal(400, (await node.PostAsync("/batch?view=ful", """{"operations":[]}""")).Status);
    }

    private static string? Text(JsonElement json, string name) => json.TryGetProperty(name, out var text) ? text.GetString() : null;

    private async Task<string> WriteAsync(string type, string operation, string query = "")
    {
        var key = node.NewKey();
        Assert.Equal(204, (await node.PostAsync(node.PathOf(type, key) + query, operation)).Status);
        return key;
    }

    /// <summary>Reads a key singly and in a batch.</summary>
    private async Task<JsonElement[]> ReadAsync(string type, string key)
    {
        const string Query = "?view=full&include_context=false";
        var single = await node.GetAsync(node.PathOf(type, key) + Query);
        var batch = await node.PostAsync(
            $"/batch{Query}", $$"""{"operations":[{"type":"{{type}}","bucket":"b","key":"{{key}}","read":true}]}""");
        return [JsonElement.Parse(single.Body), JsonElement.Parse(batch.Body).GetProperty("results")[0]];
    }
}
