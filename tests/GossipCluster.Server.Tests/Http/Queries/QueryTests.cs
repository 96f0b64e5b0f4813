using System.Text;
using System.Text.Json.Nodes;
using GossipCluster.Node.Tests.Redis;

namespace GossipCluster.Node.Tests.Http.Queries;

/// <summary>Indexes and queries over HTTP, on a real node.</summary>
[Collection(RedisNodeTests.Name)]
public sealed class QueryTests(RedisNode node) : IHttpNode, IAsyncLifetime
{
    private static readonly (string, string) Problems = ("Accept", "application/json, application/problem+json");

    private readonly string _bucket = $"{Guid.NewGuid():n}";
    private string _type = "/types/indexed";

    public Uri Address => node.Node.Url;

    private string Bucket => $"{_type}/buckets/{_bucket}";

    public async ValueTask InitializeAsync() => await UseTypeAsync("indexed", """{"datatype":"document","indexes":["/v","$key"]}""");

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Quick]
    [Fact]
    public async Task A_page_has_keys_and_documents()
    {
        await PutAllAsync("1", "2");

        Assert.Equal("""200 {"results":[{"key":"b","value":{"v":2}}]}""", (await QueryAsync("index=/v&eq=2&limit=1")).ToString());
        Assert.Equal("""200 {"results":[{"key":"a"},{"key":"b"}]}""", (await QueryAsync("index=/v&values=false")).ToString());
    }

    [Theory]
    [InlineData("index=/v", "fhgbacied")]
    [InlineData("index=/v&eq=42", "a")]
    [InlineData("index=/v&eq=%2242%22", "i")]
    [InlineData("index=/v&eq=042", "c")]
    [InlineData("index=/v&eq=ann", "e")]
    [InlineData("index=/v&eq=null", "f")]
    [InlineData("index=/v&eq=true", "g")]
    [InlineData("index=/v&prefix=an", "ed")]
    [InlineData("index=/v&prefix=4", "i")]
    [InlineData("index=/v&to=42", "ba")]
    [InlineData("index=/v&below=42", "b")]
    [InlineData("index=/v&from=9", "ba")]
    [InlineData("index=/v&above=ann", "d")]
    [InlineData("index=/v&from=50&to=1", "")]
    [InlineData("index=$key&above=b&to=e", "cde")]
    [InlineData("index=$key&from=h", "hij")]
    [InlineData("index=$key&prefix=c", "c")]
    public async Task A_query_selects_by_kind_and_value_in_both_directions(string query, string keys)
    {
        await PutAllAsync("42.0", "9", "\"042\"", "\"anna\"", "\"ann\"", "null", "true", "false", "\"42\"", "{}");

        Assert.Equal(keys, await KeysAsync($"{query}&limit=2"));
        Assert.Equal(string.Concat(keys.Reverse()), await KeysAsync($"{query}&limit=2&descending=true"));
    }

    [Theory]
    [InlineData("", "icbdaefgh")]
    [InlineData("&from=2027-03-01T10:00:00Z&below=2027-03-01T11:00:00Z", "bdaef")]
    [InlineData("&from=2027-03-01 10&below=2027-03-01 11", "bdaef")]
    [InlineData("&above=2027-03-01 12:20+02&to=2027-03-01T03:40:00-0700", "ae")]
    [InlineData("&eq=2027-03-01T10:30:00Z", "a")]
    [InlineData("&below=2027-03-01", "c")]
    [InlineData("&prefix=2027-03-01 12", "a")]
    [InlineData("&prefix=2027-03-01T12", "d")]
    [InlineData("&prefix=2027-03", "cfabd")]
    [InlineData("&prefix=Mon", "eg")]
    public async Task Ranges_find_times_by_their_moment_and_prefixes_by_their_text(string condition, string keys)
    {
        string[] texts =
        [
            "2027-03-01 12:30:00+02", "2027-03-01T10:10:00Z", "2027-03-01 01:00:00+02:00", "2027-03-01T12:20+02:00[Europe/Athens]",
            "Mon, 01 Mar 2027 10:40:00 GMT", "2027-03-01 10:50:00 order 7", "Monday", "soon",
        ];
        await PutAllAsync([.. texts.Select(text => $"\"{text}\""), "7"]);

        Assert.Equal(keys, await KeysAsync($"index=/v{condition}&limit=2"));
        Assert.Equal(string.Concat(keys.Reverse()), await KeysAsync($"index=/v{condition}&limit=2&descending=true"));
    }

    [Fact]
    public async Task Timestamps_compare_as_instants()
    {
        await PutAllAsync("\"2027-03-01T10:00:00.5Z\"", "\"2027-03-01T10:00:00Z\"", "\"2027-03-01T01:00:00+02:00\"");

        Assert.Equal("cb", await KeysAsync("index=/v&below=2027-03-01T11:00:00.25+01:00"));
        Assert.Equal("ba", await KeysAsync("index=/v&prefix=2027-03"));
    }

    [Fact]
    public async Task Edits_move_a_document_and_an_array_appears_once()
    {
        await PutAllAsync("1", "[3,9]", "4", "5");

        await EditAsync("a", """{"increment":{"/v":6}}""");
        await EditAsync("b", """{"append":{"/v":[7]}}""");
        await EditAsync("c", """{"remove":["/v"]}""");
        await this.SendAsync("DELETE", $"{Bucket}/documents/d", null, null);

        Assert.Equal("ab", await KeysAsync("index=/v&eq=7"));
        Assert.Equal("ba", await KeysAsync("index=/v&limit=1"));
        Assert.Equal("abc", await KeysAsync("index=$key"));
    }

    [Fact]
    public async Task Long_strings_and_long_arrays_are_found_exactly()
    {
        var start = new string('x', 300);
        await PutAllAsync($"\"{start}1\"", $"\"{start}2\"", $"[{string.Join(',', Enumerable.Range(0, 5000))}]", "4000");

        Assert.Equal("b", await KeysAsync($"index=/v&eq={start}2"));
        Assert.Equal("a", await KeysAsync($"index=/v&below={start}2"));
        Assert.Equal("ab", await KeysAsync($"index=/v&prefix={start}&limit=1"));
        Assert.Equal("cd", await KeysAsync("index=/v&eq=4000&limit=1"));
        Assert.Equal("", await KeysAsync("index=/v&eq=5000"));
    }

    [Fact]
    public async Task A_page_of_large_documents_ends_early()
    {
        await PutAllAsync([.. Enumerable.Repeat($"\"{new string('x', 900_000)}\"", 7)]);

        Assert.Equal(5, JsonNode.Parse((await QueryAsync("index=$key")).Body)!["results"]!.AsArray().Count);
        Assert.Equal("abcdefg", await KeysAsync("index=$key"));
    }

    [Fact]
    public async Task An_index_of_an_atomic_type_can_be_added_and_dropped()
    {
        await UseTypeAsync("indexed-later", """{"datatype":"document","atomic":true}""");
        await PutAllAsync("2", "1");

        await UseTypeAsync("indexed-later", """{"indexes":["/v","$key"]}""");
        await UseTypeAsync("indexed-later", """{"priority":1}""");
        var batch = """{"operations":[{"key":"c","op":{"put":{"v":0}}}]}""";
        Assert.Equal(200, (await this.PostAsync($"{Bucket}/batch", batch, ("Idempotency-Key", $"{Guid.CreateVersion7()}"))).Status);
        Assert.Equal("cba", await KeysAsync("index=/v"));
        Assert.Equal("abc", await KeysAsync("index=$key"));

        await UseTypeAsync("indexed-later", """{"indexes":[]}""");
        Assert.Contains("no-such-index", (await QueryAsync("index=/v")).Body, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("counter", "5", "5")]
    [InlineData("set", """{"add":"x"}""", """["x"]""")]
    [InlineData("limit", """{"increment":5}""", "5")]
    public async Task Keys_of_other_data_types_come_with_their_values(string dataType, string operation, string value)
    {
        await UseTypeAsync($"ordered-{dataType}", $$"""{"datatype":"{{dataType}}","indexes":["$key"]}""");
        await EditAsync("42", operation);

        Assert.Equal($$"""{"results":[{"key":"42","value":{{value}}}]}""", (await QueryAsync("index=$key&eq=42")).Body);
    }

    [Theory]
    [InlineData("eq=1", "needs 'index'")]
    [InlineData("index=v", "has the indexes /v, $key")]
    [InlineData("index=/v&lt=1", "no parameter 'lt'")]
    [InlineData("index=/v&eq=1&eq=2", "'eq' only once")]
    [InlineData("index=/v&eq=1&below=2", "both 'eq' and 'below'")]
    [InlineData("INDEX=/v&Below=2&EQ=1", "both 'eq' and 'below'")]
    [InlineData("index=/v&eq=1&EQ=2", "'eq' only once")]
    [InlineData("index=/v&from=1&to=z", "of one kind")]
    [InlineData("index=/v&limit=0", "from 1 to 1000")]
    [InlineData("index=/v&limit=1001", "from 1 to 1000")]
    [InlineData("index=/v&descending=yes", "true or false")]
    [InlineData("index=/v&after=order-17", "'after' must be")]
    [InlineData("index=/v&after=%C3%A4", "'after' must be")]
    public async Task A_bad_query_is_refused_with_its_cause(string query, string cause) => AssertRefused(cause, await QueryAsync(query));

    [Fact]
    public async Task A_cursor_belongs_to_the_value_of_a_fixed_member()
    {
        await PutAllAsync("2", "1", "1");
        var next = JsonNode.Parse((await QueryAsync("""where={"/v":1}&limit=1""")).Body)!["next"];

        AssertRefused("'after' must be", await QueryAsync($$"""where={"/v":2}&after={{next}}"""));
        Assert.Single(JsonNode.Parse((await QueryAsync($$"""where={"/v":1.0}&after={{next}}""")).Body)!["results"]!.AsArray());
    }

    [Fact]
    public async Task A_cursor_belongs_to_its_index_and_direction()
    {
        await PutAllAsync("1", "2");
        var next = JsonNode.Parse((await QueryAsync("index=/v&limit=1")).Body)!["next"];

        AssertRefused("'after' must be", await QueryAsync($"index=$key&after={next}"));
        AssertRefused("'after' must be", await QueryAsync($"index=/v&descending=true&after={next}"));
    }

    [Theory]
    [InlineData("indexed", "\"/v\"", "array of strings")]
    [InlineData("indexed", """["customer"]""", "JSON pointers")]
    [InlineData("indexed", """["/a~"]""", "JSON pointers")]
    [InlineData("indexed", """["/a","/a"]""", "twice")]
    [InlineData("indexed", """
        ["/1","/2","/3","/4","/5","/6","/7","/8","/9","/10","/11","/12","/13","/14","/15","/16","/17",
         "/18","/19","/20","/21","/22","/23","/24","/25","/26","/27","/28","/29","/30","/31","/32","/33"]
        """, "at most 32")]
    [InlineData("indexed", """["unique(/a)"]""", "only in an atomic type")]
    [InlineData("indexed/buckets/b", """["/a"]""", "belongs to the bucket type")]
    [InlineData("maps", """["/a"]""", "only in the data type document")]
    public async Task Bad_indexes_are_refused_and_change_nothing(string place, string indexes, string cause)
    {
        AssertRefused(cause, await PutAsync($"/types/{place}/props", $$$"""{"props":{"indexes":{{{indexes}}} }}"""));

        Assert.Contains("\"indexes\":[\"/v\",\"$key\"]", (await this.GetAsync($"{_type}/props")).Body, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("screens", false)]
    [InlineData("atomic-screens", true)]
    public async Task Conditions_give_pages_counts_and_sums(string type, bool isAtomic)
    {
        var atomic = isAtomic ? "\"atomic\":true," : "";
        await UseTypeAsync(type, $$"""{{{atomic}}"datatype":"document","indexes":["(lower(/v/who),/v/at)","/v/lines/sku"]}""");
        await PutAllAsync(
            """{"who":"Ann","at":3,"n":0.10}""", """{"who":"bob","at":2,"n":"x","lines":[{"sku":"42"}]}""",
            """{"who":"ANN","at":1,"n":0.2}""");
        const string Both = """where={"lower(/v/who)":{"in":["ann","Bob"]}}""";

        Assert.Equal("cba", await KeysAsync($"{Both}&order=/v/at&limit=1"));
        Assert.Equal("ca", await KeysAsync("index=(lower(/v/who),/v/at)&eq=aNN&limit=1"));
        Assert.Equal(
            """200 {"count":3,"stats":{"index":"(lower(/v/who),/v/at)","entries":3,"documents":0}}""",
            (await QueryAsync($"{Both}&count=true&stats=true")).ToString());
        Assert.Equal("""200 {"count":2,"sum":0.30}""", await PostAsync("""{"where":{"lower(/v/who)":"ann"},"sum":"/v/n","after":null}"""));
        Assert.Equal(
            """200 {"results":[{"key":"b"}]}""", await PostAsync("\uFEFF" + """{"index":"/v/lines/sku","eq":"42","values":false}"""));
        AssertRefused("/v/n of 'b' cannot be added", await QueryAsync($"{Both}&sum=/v/n"));
        AssertRefused("\"index\":\"(/v/n,/v/at)\"", await QueryAsync("""where={"/v/n":1}&order=/v/at&budget=0"""));

        async Task<string> PostAsync(string body) => (await this.PostAsync($"{Bucket}/query", body)).ToString();
    }

    [Theory]
    [InlineData("[]", "must be a JSON object")]
    [InlineData("{", "decode JSON")]
    [InlineData("""{"wher":{}}""", "no parameter 'wher'")]
    [InlineData("""{"where":{},"r":1}""", "in the URL")]
    [InlineData("""{"where":{"v":1}}""", "'where' is invalid")]
    [InlineData("""{"order":"/v desc"}""", "'order' is invalid")]
    [InlineData("""{"index":"/v","eq":[1,2]}""", "must be one value")]
    [InlineData("""{"count":1}""", "true or false")]
    public async Task A_bad_body_is_refused(string body, string cause) =>
        AssertRefused(cause, await this.PostAsync($"{Bucket}/query", body));

    [Fact]
    public async Task A_cursor_keeps_its_index_when_a_better_one_is_declared()
    {
        await UseTypeAsync("growing", """{"datatype":"document","indexes":["(/v/a,/v/b)"]}""");
        await PutAllAsync("""{"a":1,"b":2}""", """{"a":1,"b":1}""");
        const string Wanted = """where={"/v/a":1}&limit=1&values=false""";
        var next = JsonNode.Parse((await QueryAsync(Wanted)).Body)!["next"];

        AssertDone(await PutAsync($"{_type}/props", """{"props":{"add_indexes":["/v/a"]}}"""));

        Assert.Equal("""200 {"results":[{"key":"a"}]}""", (await QueryAsync($"{Wanted}&after={next}")).ToString());
    }

    private static void AssertRefused(string cause, Reply reply)
    {
        Assert.Equal(400, reply.Status);
        Assert.Contains(cause, reply.Body, StringComparison.Ordinal);
    }

    private static void AssertDone(Reply reply) => Assert.True(reply.Status < 300, reply.ToString());

    private async Task UseTypeAsync(string name, string properties)
    {
        _type = $"/types/{name}";
        AssertDone(await PutAsync(_type, $$"""{"props":{{properties}}}"""));
    }

    /// <summary>Stores the values as the member v of the documents a, b, c and so on.</summary>
    private async Task PutAllAsync(params string[] values)
    {
        foreach (var (place, value) in values.Index())
            AssertDone(await PutAsync($"{Bucket}/documents/{(char)('a' + place)}", $$"""{"v":{{value}}}"""));
    }

    private async Task EditAsync(string key, string operation) => AssertDone(await this.PostAsync($"{Bucket}/datatypes/{key}", operation));

    private Task<Reply> PutAsync(string path, string json) => this.SendAsync("PUT", path, Encoding.UTF8.GetBytes(json), "application/json");

    private Task<Reply> QueryAsync(string query) => this.GetAsync($"{Bucket}/query?{query}", Problems);

    private async Task<string> KeysAsync(string query)
    {
        var keys = new StringBuilder();
        for (var next = ""; next is not null;)
        {
            var reply = await QueryAsync($"{query}&after={next}");
            AssertDone(reply);
            var page = JsonNode.Parse(reply.Body)!;
            keys.AppendJoin("", page["results"]!.AsArray().Select(result => (string?)result!["key"]));
            next = (string?)page["next"];
        }

        return keys.ToString();
    }
}
