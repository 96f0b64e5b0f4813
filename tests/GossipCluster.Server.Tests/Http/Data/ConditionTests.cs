using GossipCluster.Client;
using GossipCluster.Core.Shards.Requests;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Routing.Patterns;

namespace GossipCluster.Node.Tests.Http.Data;

public class ConditionTests(MemoryNode node) : ConditionContract(node), IClassFixture<MemoryNode>
{
    [Theory]
    [InlineData("auto", "", 0)]
    [InlineData("auto", "?r=decide", 2)]
    [InlineData("auto", "?w=decide", 3)]
    [InlineData("all", "", 5)]
    public async Task Requests_decide_if_they_or_their_bucket_ask_for_it(string decide, string query, int decisions)
    {
        await using var fresh = new MemoryNode();
        await fresh.InitializeAsync();
        var props = System.Text.Encoding.UTF8.GetBytes($$$"""{"props":{"decide":"{{{decide}}}"}}""");
        await fresh.SendAsync("PUT", "/types/counters/buckets/b/props", props, "application/json");
        var count = 0;
        fresh.Store.OnWrite = write =>
        {
            count += write.Deciding == Deciding.Always ? 1 : 0;
            return null;
        };

        await fresh.PostAsync(fresh.PathOf("counters", "k") + query, "1");
        var read = await fresh.GetAsync(fresh.PathOf("counters", "k") + query);
        var batch = await fresh.PostAsync("/batch" + query, """
            {"operations":[{"type":"counters","bucket":"b","key":"k","read":true},{"type":"counters","bucket":"b","key":"l","op":1}]}
            """);
        var delete = await fresh.SendAsync("DELETE", "/types/counters/buckets/b/keys/none" + query, null, null);

        Assert.Equal((decisions, """{"type":"counter","value":1}""", 404), (count, read.Body, delete.Status));
        Assert.Matches("""200,"value":1,.*"status":204""", batch.Body);
    }

    [Theory]
    [InlineData("If-Match", "\"1f\"")]
    [InlineData("If-None-Match", "*")]
    public async Task Every_route_that_changes_something_checks_or_refuses_a_condition(string header, string value)
    {
        await using var fresh = new MemoryNode();
        await fresh.InitializeAsync();
        await fresh.PostAsync("/types/counters/buckets/b/datatypes/k", "1");
        await fresh.PostAsync("/types/documents/buckets/b/datatypes/k", """{"put":{}}""");
        var changes = (
            from endpoint in fresh.Endpoints.OfType<RouteEndpoint>()
            from method in endpoint.Metadata.GetMetadata<HttpMethodMetadata>()?.HttpMethods ?? ["POST"]
            where method is not ("GET" or "HEAD")
            select (method, path: string.Concat(endpoint.RoutePattern.PathSegments.Select(segment => $"/{ExampleOf(segment)}")))).ToList();

        List<string> unconditional = [];
        foreach (var (method, path) in changes)
        {
            var isDocument = path.EndsWith("/documents/k", StringComparison.Ordinal);
            var target = isDocument ? "/types/documents/buckets/b/documents/k" : path;
            var body = isDocument ? "{}"u8.ToArray() : "1"u8.ToArray();
            var reply = await fresh.SendAsync(
                method, target, body, "application/json", (header, value), ("Accept", "*/*, application/problem+json"));
            if (!reply.Body.Contains("\"bad-condition\"") && !reply.Body.Contains("\"condition-failed\""))
                unconditional.Add($"{method} {path}: {reply.Status}");
        }

        // A generated key does not exist yet, so it meets that condition.
        Assert.Equal(value == "*" ? ["POST /types/counters/buckets/b/datatypes: 201"] : [], unconditional);
        Assert.Contains(("DELETE", "/types/counters/buckets/b/props"), changes);

        static string ExampleOf(RoutePatternPathSegment segment) => segment.Parts[0] switch
        {
            RoutePatternLiteralPart literal => literal.Content,
            RoutePatternParameterPart { Name: "type" } => "counters",
            RoutePatternParameterPart { Name: "n" or "partition" } => "3",
            RoutePatternParameterPart { Name: "key" } => "k",
            _ => "b",
        };
    }

    [Fact]
    public async Task All_versions_compute_the_same_ETag()
    {
        const string update = """{"update":{"a_counter":-5,"b_set":{"add_all":["x","y"]},"c_flag":"enable"}}""";

        Assert.Equal("\"e5d9210600b69e87\"", (await Node.PostAsync(Node.PathOf("maps") + "?returnbody=true", update)).Header("ETag"));
    }
}

/// <summary>ETag, If-Match and If-None-Match.</summary>
public abstract class ConditionContract(IHttpNode node)
{
    private static readonly (string, string) IfAbsent = ("If-None-Match", "*");

    protected IHttpNode Node => node;

    protected virtual IEnumerable<Uri> Addresses => [node.Address];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("counters", "1", "1")]
    [InlineData("registers", "\"a\"", "\"a\"")]
    [InlineData("caches", "\"a\"", "\"b\"")]
    [InlineData("flags", "\"enable\"", "\"disable\"")]
    [InlineData("hlls", """{"add":"a"}""", """{"add":"b"}""")]
    [InlineData("sets", """{"add":"ab"}""", """{"remove":"ab","add_all":["a","b"]}""")]
    [InlineData("maps", """{"update":{"a_counter":1}}""", """{"remove":"a_counter","update":{"b_counter":1}}""")]
    public async Task A_write_applies_only_to_the_value_that_it_names(string type, string first, string second)
    {
        var path = node.PathOf(type);
        Assert.Equal("412 The condition failed: the key does not exist.\n", $"{await node.PostAsync(path, first, ("If-Match", "*"))}");
        Assert.Equal(204, (await node.PostAsync(path, first, IfAbsent)).Status);
        Assert.Equal("412 The condition failed: the key exists.\n", $"{await node.PostAsync(path, second, IfAbsent)}");
        var old = IfMatch(await node.GetAsync(path));

        var changed = await node.PostAsync(path + "?returnbody=true", second, old);

        Assert.Equal(IfMatch(changed), IfMatch(await node.GetAsync(path + "?r=decide")));
        Assert.Equal("412 The condition failed: the key has changed.\n", $"{await node.PostAsync(path, first, old)}");
        Assert.Equal(412, (await DeleteAsync(path, old)).Status);
        Assert.Equal(204, (await DeleteAsync(path, IfMatch(changed))).Status);
        Assert.Equal(404, (await node.GetAsync(path + "?r=decide")).Status);
        Assert.Equal(204, (await node.PostAsync(path, first, IfAbsent)).Status);
    }

    [Theory]
    [InlineData("If-Match", "\"other\", TAG", 204)]
    [InlineData("If-Match", "*", 204)]
    [InlineData("If-Match", "W/TAG", 412)]
    [InlineData("If-Match", "\"0\"", 412)]
    [InlineData("If-Match", "\"\"", 412)]
    [InlineData("If-Match", "abc", 400)]
    [InlineData("If-Match", "", 400)]
    [InlineData("If-Match", ",", 400)]
    [InlineData("If-Match", "GZIPPED", 204)]
    [InlineData("If-None-Match", "", 400)]
    [InlineData("If-None-Match", ",", 400)]
    [InlineData("If-None-Match", "GZIPPED", 412)]
    [InlineData("If-None-Match", "W/GZIPPED", 412)]
    [InlineData("If-None-Match", "W/TAG", 412)]
    [InlineData("If-None-Match", "\"other\"", 204)]
    public async Task No_form_of_a_condition_is_ignored(string header, string value, int status)
    {
        var path = node.PathOf("counters");
        var tag = (await node.PostAsync(path + "?returnbody=true", "1")).Header("ETag");
        var given = value.Replace("TAG", tag).Replace("GZIPPED", $"{tag![..^1]}-gzip\"");

        Assert.Equal(status, (await node.PostAsync(path, "1", (header, given))).Status);
    }

    [Theory]
    [InlineData("W/TAG", "weak tag")]
    [InlineData("\"other\"", "no tag that a node returns")]
    public async Task A_tag_that_can_never_match_is_not_blamed_on_a_change(string value, string cause)
    {
        var path = node.PathOf("counters");
        var tag = (await node.PostAsync(path + "?returnbody=true", "1")).Header("ETag");

        Assert.Matches($"^412 .*{cause}", $"{await node.PostAsync(path, "1", ("If-Match", value.Replace("TAG", tag)))}");
    }

    [Fact]
    public async Task A_large_value_is_compared_as_a_whole()
    {
        var path = node.PathOf("sets");
        await node.PostAsync(path, $$"""{"add_all":["{{string.Join("\",\"", Enumerable.Range(0, 20_000))}}"]}""");
        var before = IfMatch(await node.GetAsync(path + "?r=decide"));

        Assert.Equal(204, (await node.PostAsync(path, """{"add":"y"}""", before)).Status);
        Assert.Equal(412, (await node.PostAsync(path, """{"add":"z"}""", before)).Status);
    }

    [Fact]
    public async Task A_retry_succeeds_without_effect_although_the_key_has_changed()
    {
        var (path, id) = (node.PathOf("counters"), ("Idempotency-Key", Guid.CreateVersion7().ToString()));
        await node.PostAsync(path, "1", IfAbsent, id);
        await node.PostAsync(path, "10");

        Assert.Equal(204, (await node.PostAsync(path, "1", IfAbsent, id)).Status);
        Assert.Equal(422, (await node.PostAsync(path, "2", IfAbsent, id)).Status);
        Assert.Equal("""{"type":"counter","value":11}""", (await node.GetAsync(path)).Body);
    }

    [Fact]
    public async Task A_condition_guards_a_renewal_and_a_deciding_read_shows_the_expiry()
    {
        var path = node.PathOf("registers");
        var created = await node.PostAsync(path + "?ttl=600&returnbody=true", "\"a\"", IfAbsent);

        Assert.Equal(204, (await node.SendAsync("POST", path + "?ttl=3999", null, null, IfMatch(created))).Status);
        Assert.Equal(412, (await node.SendAsync("POST", path + "?ttl=60", null, null, IfAbsent)).Status);
        Assert.Matches("^3...$", (await node.GetAsync(path + "?r=decide")).Header("GossipCluster-TTL"));
    }

    [Fact]
    public async Task Limits_and_batches_refuse_conditions()
    {
        Assert.Matches("^400 .*A limit", $"{await node.PostAsync(node.PathOf("limits"), """{"increment":1}""", IfAbsent)}");
        Assert.Matches("^400 A limit", $"{await node.GetAsync(node.PathOf("limits") + "?r=decide")}");
        Assert.Matches("^400 A batch", $"{await node.PostAsync("/batch", """{"operations":[]}""", IfAbsent)}");
    }

    [Fact]
    public async Task Concurrent_clients_get_one_lease_and_unique_numbers()
    {
        using var client = new GossipClusterClient(new GossipClusterClientOptions { Nodes = [.. Addresses] });
        var (key, all, decides) = (node.NewKey(), Enumerable.Range(1, 24), new WriteOptions { Decides = true, ReturnBody = true });

        var leases = await Task.WhenAll(all.Select(n => client.Leases.TryAcquireAsync("b", key, $"{n}", TimeSpan.FromHours(1), Cancel)));
        var numbers = await Task.WhenAll(all.Select(_ => client.Counters.IncrementAsync("b", key, 1, decides, Cancel)));

        Assert.Equal(await client.Leases.ReadAsync("b", key, Cancel), Assert.Single(leases.OfType<Lease>()));
        Assert.Equal(all, numbers.Select(written => (int)written.Value).Order());
    }

    private static (string, string) IfMatch(Reply reply) => ("If-Match", Assert.IsType<string>(reply.Header("ETag")));

    private Task<Reply> DeleteAsync(string path, (string, string) condition) =>
        node.SendAsync("DELETE", path.Replace("/datatypes/", "/keys/"), null, null, condition);
}
