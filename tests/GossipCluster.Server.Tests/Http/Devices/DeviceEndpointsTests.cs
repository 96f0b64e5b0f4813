using System.Text.Json;
using GossipCluster.Node.Tests.Http.Data;
using GossipCluster.Node.Tests.Redis;

namespace GossipCluster.Node.Tests.Http.Devices;

/// <summary>The routes for devices on a real node.</summary>
[Collection(RedisNodeTests.Name)]
public sealed class DeviceEndpointsTests(RedisNode node) : IAsyncLifetime
{
    private const string Register = """{"version":1,"device":"till"}""";

    private readonly DocumentRequests _shop = new(node.Node.Url, "tills");

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync() => await node.Node.Client.CreateAtomicTypeAsync("tills", "document", Cancel);

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Fact]
    public async Task Devices_are_listed_in_pages_and_forgotten_one_by_one()
    {
        foreach (var user in (string[])["c", "b%2F%26%C3%BC", "a"]) await SendAsync("POST", $"sync?user={user}", Register);

        var first = await SendAsync("GET", "devices?limit=2");
        var forgotten = await _shop.WriteAsync("DELETE", "devices?user=b%2F%26%C3%BC&device=till", string.Empty);
        var second = await SendAsync("GET", $"devices?limit=2&after={first.GetProperty("next")}");

        Assert.Equal("3: a b/&ü", UsersOf(first));
        Assert.Equal(204, forgotten.Status);
        Assert.Equal("2: c", UsersOf(second));
        Assert.False(second.TryGetProperty("next", out _));

        static string UsersOf(JsonElement page) => $"{page.GetProperty("total")}: "
            + string.Join(' ', page.GetProperty("devices").EnumerateArray().Select(device => device.GetProperty("user")));
    }

    [Theory]
    [InlineData("tills", "put", true, "000000aa", 204)]
    [InlineData("tills", "put", true, "aa", 400)]
    [InlineData("tills", "put", true, "0000000x", 400)]
    [InlineData("tills", "put", false, "000000aa", 400)]
    [InlineData("tills", "patch", true, "000000aa", 400)]
    [InlineData("documents", "put", true, "000000aa", 400)]
    public async Task Only_a_replaced_atomic_document_takes_an_identity(string type, string verb, bool replace, string identity, int status)
    {
        var op = JsonElement.Parse($$$"""{"{{{verb}}}":{"a":1}}""");
        var body = JsonSerializer.Serialize(new { operations = new[] { new { type, bucket = "ids", key = "k", op, replace, identity } } });

        var answer = await node.Node.Client.JsonAsync(HttpMethod.Post, "/batch", body, Cancel);

        Assert.Equal(status, answer.GetProperty("results")[0].GetProperty("status").GetInt32());
    }

    [Theory]
    [InlineData("""{"key":"k","read":true}""", "bad-operation")]
    [InlineData("""{"key":"k","op":{"put":{}},"ttl":1}""", "bad-operation")]
    [InlineData("""{"key":"k","op":{"put":{}},"replace":true}""", "bad-operation")]
    [InlineData("""{"key":"","delete":true}""", "bad-key")]
    [InlineData("""{"key":"k","op":{"put":{"a":1,"a":2}}}""", "bad-document")]
    public async Task A_change_with_a_bad_operation_is_refused_as_a_whole_and_counted(string operation, string error)
    {
        var mark = (await SendAsync("POST", "sync?user=a", Register)).GetProperty("mark");

        var reply = await SendAsync("POST", "sync?user=a", $$$$"""
            {"version":1,"device":"till","mark":"{{{{mark}}}}","epoch":0,"changes":[
              {"run":"00000000000000aa","start":1,"number":1,"operations":[{"key":"k","op":{"put":{}}},{{{{operation}}}}]}]}
            """);

        Assert.Contains($"\"error\":\"{error}\"", reply.GetRawText(), StringComparison.Ordinal);
        Assert.Equal(404, (await _shop.ReadAsync()).Status);
        Assert.EndsWith("\"changes\":1,\"refused\":1}]}", (await SendAsync("GET", "devices")).GetRawText(), StringComparison.Ordinal);
        var metrics = (await _shop.GetAsync("/metrics")).Body;
        Assert.Matches("""gossipcluster_devices_changes_total{[^}]*outcome="refused"[^}]*} [1-9]""", metrics);
    }

    [Theory]
    [InlineData("tills", "POST", "sync", "400 bad-parameter")]
    [InlineData("tills", "POST", "sync?user=a&user=b", "400 bad-parameter")]
    [InlineData("tills", "POST", "sync?user=a&devices_max=x", "400 bad-parameter")]
    [InlineData("tills", "POST", "sync?user=a%0A", "400 bad-sync")]
    [InlineData("tills", "GET", "devices?limit=1001", "400 bad-parameter")]
    [InlineData("tills", "GET", "devices?after=%21", "400 bad-parameter")]
    [InlineData("tills", "GET", "devices?after=YQ", "400 bad-parameter")]
    [InlineData("tills", "DELETE", "devices?user=a", "400 bad-parameter")]
    [InlineData("tills", "DELETE", "devices?user=a&device=none", "404 unknown-device")]
    [InlineData("tills", "POST", "migrations", "400 bad-migration")]
    [InlineData("tills", "POST", "resolutions", "400 bad-parameter")]
    [InlineData("tills", "POST", "resolutions?user=a", "400 bad-sync")]
    [InlineData("documents", "GET", "migrations", "400 not-atomic")]
    [InlineData("documents", "POST", "sync?user=a", "400 not-atomic")]
    [InlineData("accounts", "GET", "devices", "400 not-documents")]
    [InlineData("none", "POST", "restores", "404 unknown-bucket-type")]
    public async Task A_bad_request_names_its_cause(string type, string method, string resource, string problem)
    {
        await node.Node.Client.CreateAtomicTypeAsync("accounts", "counter", Cancel);

        var reply = await new DocumentRequests(node.Node.Url, type).WriteAsync(method, resource, Register);

        Assert.Equal(problem, DocumentRequests.ProblemOf(reply));
    }

    private async Task<JsonElement> SendAsync(string method, string resource, string json = "") =>
        JsonElement.Parse((await _shop.WriteAsync(method, resource, json)).Body);
}
