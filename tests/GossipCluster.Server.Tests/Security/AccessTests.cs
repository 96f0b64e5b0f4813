using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using GossipCluster.Commands.Security;
using GossipCluster.Node.Tests.Http;
using Microsoft.AspNetCore.Routing;

namespace GossipCluster.Node.Tests.Security;

public sealed partial class AccessTests(AccessTests.SecretNode shared) : IClassFixture<AccessTests.SecretNode>, IDisposable
{
    private static readonly ClusterSecret Secret = ClusterSecret.TryParse(ClusterSecret.Create())!;
    private readonly MemoryNode _node = shared.Node;
    private readonly HttpClient _http = new(new SocketsHttpHandler { AllowAutoRedirect = false });

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private static string Administrator => AdminToken.Of(Secret)[0];

    public void Dispose() => _http.Dispose();

    [Fact]
    public async Task Without_a_token_only_these_endpoints_answer()
    {
        string[] open = ["GET /", "GET /ping", "GET /health/live", "GET /health/ready"];
        var answered = new List<string>();
        foreach (var (method, path) in Endpoints())
        {
            using var response = await SendAsync(method, path, token: null);
            if (response.StatusCode != HttpStatusCode.Unauthorized) answered.Add($"{method} {path}");
            else Assert.Contains(response.Headers.WwwAuthenticate, challenge => challenge.Scheme == "Bearer");
        }

        // These files are the same in every installation.
        answered.RemoveAll(path => path.StartsWith("GET /docs/", StringComparison.Ordinal));
        Assert.Equal(open.Order(), answered.Order());
    }

    [Fact]
    public async Task A_token_for_one_bucket_opens_only_that_bucket()
    {
        var token = await CreateAsync("read:sets/b");

        // The last ones check each operation, or each request of a command.
        string[] allowed =
        [
            "GET /", "GET /ping", "GET /health/live", "GET /health/ready", "GET /types/sets/buckets/b/datatypes/k", "GET /types/sets/buckets/b/datatypes", "GET /types/sets/buckets/b/keys/k",
            "GET /types/sets/buckets/b/keys", "GET /types/sets/buckets/b/keys/k/replicas", "GET /types/sets/buckets/b/keys/k/watch", "GET /types/sets/buckets/b/watch", "GET /types/sets/buckets/b/props",
            "GET /types/sets/buckets/b/documents/k", "GET /types/sets/buckets/b/devices", "GET /cluster/redis", "GET /cluster/top",
            "POST /types/sets/buckets/b/batch", "GET /types/sets/buckets/b/snapshot", "GET /types/sets/buckets/b/query",
            "POST /types/sets/buckets/b/query", "GET /types/sets/buckets/b/duplicates", "GET /types/sets/buckets/b/migrations",
            "POST /batch", "GET /search", "GET /commands", "POST /commands/p/c",
        ];
        var answered = new List<string>();
        foreach (var (method, path) in Endpoints())
        {
            using var response = await SendAsync(method, path, token);
            Assert.NotEqual(HttpStatusCode.Unauthorized, response.StatusCode);
            if (response.StatusCode != HttpStatusCode.Forbidden) answered.Add($"{method} {path}");
        }

        answered.RemoveAll(path => path.StartsWith("GET /docs/", StringComparison.Ordinal));
        Assert.Equal(allowed.Order(), answered.Order());
    }

    [Theory]
    [InlineData("write:sets/cart-*", "POST", "/types/sets/buckets/cart-1/datatypes/k", true)]
    [InlineData("write:sets/cart-*", "GET", "/types/sets/buckets/cart-1/datatypes/k", true)]
    [InlineData("write:sets/cart-*", "POST", "/types/sets/buckets/other/datatypes/k", false)]
    [InlineData("write:sets/cart-*", "POST", "/types/gsets/buckets/cart-1/datatypes/k", false)]
    [InlineData("write:sets/cart-*", "POST", "/types/sets/buckets/cart%2D1/datatypes/k", true)]
    [InlineData("write:sets/cart-*", "POST", "//types/sets/buckets/other/datatypes/k", false)]
    [InlineData("write:sets/cart-*", "GET", "/types/sets/buckets", false)]
    [InlineData("write:sets/cart-*", "GET", "/types/sets/watch", false)]
    [InlineData("read:sets", "HEAD", "/types/sets/watch", true)]
    [InlineData("write:sets/a%2Fb", "POST", "/types/sets/buckets/a%2Fb/datatypes/k", true)]
    [InlineData("read", "POST", "/types/sets/buckets/b/datatypes/k", false)]
    [InlineData("read:documents/b", "GET", "/types/documents/buckets/b/documents/k", true)]
    [InlineData("read:documents/a", "GET", "/types/documents/buckets/b/documents/k", false)]
    [InlineData("write:documents/b", "PUT", "/types/documents/buckets/b/documents/k", true)]
    [InlineData("write:documents/a", "PUT", "/types/documents/buckets/b/documents/k", false)]
    [InlineData("read", "PUT", "/types/documents/buckets/b/documents/k", false)]
    [InlineData("write:documents/b", "PATCH", "/types/documents/buckets/b/documents/k", true)]
    [InlineData("write:documents/a", "PATCH", "/types/documents/buckets/b/documents/k", false)]
    [InlineData("read", "PATCH", "/types/documents/buckets/b/documents/k", false)]
    [InlineData("write:documents/b", "DELETE", "/types/documents/buckets/b/documents/k", true)]
    [InlineData("write:documents/a", "DELETE", "/types/documents/buckets/b/documents/k", false)]
    [InlineData("read", "DELETE", "/types/documents/buckets/b/documents/k", false)]
    [InlineData("write:documents/b", "POST", "/types/documents/buckets/b/sync", true)]
    [InlineData("write:documents/a", "POST", "/types/documents/buckets/b/sync", false)]
    [InlineData("write:documents/b", "DELETE", "/types/documents/buckets/b/devices", true)]
    [InlineData("write:documents/a", "DELETE", "/types/documents/buckets/b/devices", false)]
    [InlineData("write:documents/b", "POST", "/types/documents/buckets/b/deletions", true)]
    [InlineData("write:documents/a", "POST", "/types/documents/buckets/b/deletions", false)]
    [InlineData("read", "POST", "/types/documents/buckets/b/deletions", false)]
    [InlineData("write:documents/b", "POST", "/types/documents/buckets/b/restores", true)]
    [InlineData("write:documents/a", "POST", "/types/documents/buckets/b/restores", false)]
    [InlineData("read", "GET", "/types/sets/buckets", true)]
    [InlineData("read", "GET", "/cluster/members", false)]
    [InlineData("read", "GET", "/cluster/backup", true)]
    [InlineData("read:sets", "GET", "/cluster/backup", false)]
    [InlineData("read", "POST", "/cluster/backup/verified", true)]
    [InlineData("observe", "POST", "/cluster/backup/verified", false)]
    [InlineData("read", "POST", "/cluster/backup/expected", true)]
    [InlineData("observe", "POST", "/cluster/backup/expected", false)]
    [InlineData("write", "PUT", "/cluster/restore", false)]
    [InlineData("write", "POST", "/cluster/restore/complete", false)]
    [InlineData("write", "DELETE", "/cluster/restore", false)]
    [InlineData("read", "POST", "/types/shops/buckets/north/devices", false)]
    [InlineData("write", "PUT", "/types/sets/props", false)]
    [InlineData("admin:sets", "PUT", "/types/sets/props", true)]
    [InlineData("admin:sets", "PUT", "/types/gsets/props", false)]
    [InlineData("admin:sets", "POST", "/cluster/tokens", false)]
    [InlineData("admin:sets", "GET", "/metrics", false)]
    [InlineData("observe", "GET", "/cluster/members", true)]
    [InlineData("observe", "GET", "/types", true)]
    [InlineData("observe", "GET", "/types/sets/buckets/b/keys/k/replicas", false)]
    [InlineData("observe", "GET", "/types/sets/buckets/b/datatypes/k", false)]
    [InlineData("observe", "POST", "/cluster/sync", false)]
    [InlineData("observe", "GET", "/cluster/tokens", false)]
    [InlineData("observe", "GET", "/search?type=sets", false)]
    [InlineData("read:gsets", "GET", "/search?type=sets", false)]
    [InlineData("read:sets/a", "GET", "/search?type=sets&bucket=b", false)]
    [InlineData("read:sets/b", "GET", "/search?type=sets&bucket=b", true)]
    [InlineData("read:sets", "GET", "/no/such/path", true)]
    [InlineData("read:sets", "GET", "/Types/gsets/buckets/b/datatypes/k", true)]
    [InlineData("write:redis/0", "GET", "/cluster/redis", true)]
    public async Task A_token_allows_what_its_permissions_say(string permission, string method, string path, bool isAllowed)
    {
        using var response = await SendAsync(method, path, await CreateAsync(permission));
        Assert.NotEqual(HttpStatusCode.Unauthorized, response.StatusCode);
        Assert.NotEqual(HttpStatusCode.ServiceUnavailable, response.StatusCode);
        Assert.Equal(isAllowed, response.StatusCode != HttpStatusCode.Forbidden);
    }

    [Fact]
    public async Task A_search_finds_only_buckets_that_the_token_may_read()
    {
        foreach (var bucket in new[] { "found-1", "found-2", "hidden" })
            (await SendAsync("POST", $"/types/counters/buckets/{bucket}/datatypes/k", Administrator, "1")).Dispose();

        using var response = await SendAsync("GET", "/search?type=counters", await CreateAsync("read:counters/found-*"));

        var page = await response.Content.ReadAsStringAsync(Cancel);
        Assert.StartsWith("""{"names":["found-1","found-2"],""", page, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_batch_checks_each_operation()
    {
        var token = await CreateAsync("write:sets/mine", "read:sets/yours");
        const string batch = """
            {"operations":[
              {"type":"sets","bucket":"mine","key":"k","op":{"add":"x"}},
              {"type":"sets","bucket":"yours","key":"k","op":{"add":"x"}},
              {"type":"sets","bucket":"yours","key":"k","read":true},
              {"type":"sets","bucket":"theirs","key":"k","read":true},
              {"type":"sets","bucket":"theirs","key":"k","delete":true}]}
            """;
        using var response = await SendAsync("POST", "/batch", token, batch);
        var results = JsonElement.Parse(await response.Content.ReadAsStringAsync(Cancel)).GetProperty("results").EnumerateArray().Select(result => result.GetProperty("status").GetInt32());
        Assert.Equal([204, 403, 404, 403, 403], results);
    }

    [Theory]
    [InlineData("write", 403)]
    [InlineData("admin:sets/restored", 204)]
    public async Task Only_an_administrator_of_the_bucket_may_allow_duplicates(string permission, int status)
    {
        const string batch = """
            {"operations":[{"type":"sets","bucket":"restored","key":"k","op":{"add":"x"},"replace":true,"allow_duplicates":true}]}
            """;

        using var response = await SendAsync("POST", "/batch", await CreateAsync(permission), batch);

        var answer = JsonElement.Parse(await response.Content.ReadAsStringAsync(Cancel));
        Assert.Equal(status, answer.GetProperty("results")[0].GetProperty("status").GetInt32());
    }

    [Fact]
    public async Task A_revoked_token_is_refused_at_once()
    {
        var token = await CreateAsync("read");
        var id = token.Split('_')[1];
        Assert.Equal(HttpStatusCode.OK, (await SendAsync("GET", "/types/sets/buckets", token)).StatusCode);

        Assert.Equal(HttpStatusCode.OK, (await SendAsync("DELETE", $"/cluster/tokens/{id}", Administrator)).StatusCode);

        Assert.Equal(HttpStatusCode.Unauthorized, (await SendAsync("GET", "/types/sets/buckets", token)).StatusCode);
        var list = await (await SendAsync("GET", "/cluster/tokens", Administrator)).Content.ReadAsStringAsync(Cancel);
        Assert.Contains("\"state\":\"revoked\"", list, StringComparison.Ordinal);
        Assert.DoesNotContain(token, list, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_token_is_also_accepted_as_a_password()
    {
        var basic = new AuthenticationHeaderValue("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"anybody:{await CreateAsync("read")}")));
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(_node.Address, "/types/sets/buckets")) { Headers = { Authorization = basic } };
        Assert.Equal(HttpStatusCode.OK, (await _http.SendAsync(request, Cancel)).StatusCode);
    }

    [Theory]
    [InlineData("gct_admin_AAAA")]
    [InlineData("gct_")]
    [InlineData("gct_x")]
    [InlineData("")]
    [InlineData("gct_admin_" + "\u00e9")]
    public async Task A_wrong_token_is_refused(string token)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(_node.Address, "/cluster/members"));
        request.Headers.TryAddWithoutValidation("Authorization", $"Bearer {Uri.EscapeDataString(token)}");
        Assert.Equal(HttpStatusCode.Unauthorized, (await _http.SendAsync(request, Cancel)).StatusCode);
    }

    [Theory]
    [InlineData("""{"name":"x","permissions":["all"]}""")]
    [InlineData("""{"name":"x","permissions":[]}""")]
    [InlineData("""{"name":"","permissions":["read"]}""")]
    [InlineData("""{"name":"x","permissions":["read"],"days":0}""")]
    [InlineData("""{"name":"x","permissions":["observe:sets"]}""")]
    public async Task An_invalid_token_is_not_created(string body) =>
        Assert.Equal(HttpStatusCode.BadRequest, (await SendAsync("POST", "/cluster/tokens", Administrator, body)).StatusCode);

    [Theory]
    [InlineData("localhost", 200)]
    [InlineData("shop.localhost:1", 200)]
    [InlineData("10.0.0.1", 200)]
    [InlineData("evil.example", 403)]
    public async Task An_open_node_answers_on_loopback_only_to_names_of_this_machine(string host, int status)
    {
        await using var open = new MemoryNode();
        await open.InitializeAsync();
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(open.Address, "/ping")) { Headers = { Host = host } };
        Assert.Equal(status, (int)(await _http.SendAsync(request, Cancel)).StatusCode);
    }

    /// <summary>All endpoints of the application, with names in place of the parameters.</summary>
    private IEnumerable<(string Method, string Path)> Endpoints() =>
        from endpoint in _node.Endpoints.OfType<RouteEndpoint>()
        let path = "/" + Parameter().Replace(endpoint.RoutePattern.RawText!.Trim('/'), name => name.Groups["name"].Value switch
        {
            "type" => "sets",
            "n" => "3",
            "partition" => "0",
            var other => other[..1],
        })
        from method in endpoint.Metadata.GetMetadata<HttpMethodMetadata>()?.HttpMethods ?? ["GET"]
        where method != "HEAD"
        select (method, path);

    private async Task<string> CreateAsync(params string[] permissions)
    {
        using var response = await SendAsync("POST", "/cluster/tokens", Administrator, JsonSerializer.Serialize(new { name = "test", permissions }));
        Assert.Equal(HttpStatusCode.Created, response.StatusCode);
        return JsonElement.Parse(await response.Content.ReadAsStringAsync(Cancel)).GetProperty("token").GetString()!;
    }

    private async Task<HttpResponseMessage> SendAsync(string method, string path, string? token, string? body = null)
    {
        // The other members of this node do not exist.
        if (path.EndsWith("/replicas", StringComparison.Ordinal)) path += "?local=true";
        var url = new Uri(_node.Address.GetLeftPart(UriPartial.Authority) + path, new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true });
        using var request = new HttpRequestMessage(new HttpMethod(method), url);
        if (method is "POST" or "PUT") request.Content = new StringContent(body ?? "{}", Encoding.UTF8, "application/json");
        if (token is not null) request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token);
        return await _http.SendAsync(request, Cancel);
    }

    /// <summary>A node that asks for tokens.</summary>
    public sealed class SecretNode : IAsyncLifetime
    {
        internal MemoryNode Node { get; } = new() { Secret = Secret };

        public ValueTask InitializeAsync() => Node.InitializeAsync();

        public ValueTask DisposeAsync() => Node.DisposeAsync();
    }

    [GeneratedRegex(@"\{\*{0,2}(?<name>\w+)[^}]*\}", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Parameter();
}
