using System.Text.Json;

namespace GossipCluster.Node.Tests.Http.Server;

/// <summary>The description of the HTTP API: a document for programs and a page for people.</summary>
public sealed class OpenApiTests(MemoryNode node) : IClassFixture<MemoryNode>
{
    [Fact]
    public async Task The_document_has_every_resource_with_a_summary_and_a_response()
    {
        var reply = await node.GetAsync("/openapi/v1.json");

        Assert.Equal(200, reply.Status);
        var paths = JsonDocument.Parse(reply.Body).RootElement.GetProperty("paths");
        Assert.Equal(
            [
                "/ GET", "/actors GET", "/actors/system GET", "/batch POST", "/cluster/akka GET", "/cluster/akka/down POST", "/cluster/akka/events GET", "/cluster/audit GET", "/cluster/audit POST", "/cluster/backup GET",
                "/cluster/backup/expected POST", "/cluster/backup/verified POST",
                "/cluster/backup/{n}/{partition} POST", "/cluster/convergence/{token} GET", "/cluster/entropy GET",
                "/cluster/hints GET", "/cluster/hints/drop POST", "/cluster/hints/pause POST", "/cluster/hints/resume POST",
                "/cluster/homes GET", "/cluster/homes/{name} PUT", "/cluster/invariants POST",
                "/cluster/loads POST", "/cluster/members GET",
                "/cluster/members/{name}/handoff GET", "/cluster/members/{name}/join POST", "/cluster/members/{name}/leave POST", "/cluster/members/{name}/weight PUT",
                "/cluster/overview GET", "/cluster/purge POST", "/cluster/redis GET", "/cluster/regions/{name}/leave POST",
                "/cluster/report GET", "/cluster/restore DELETE", "/cluster/restore PUT", "/cluster/restore/complete POST",
                "/cluster/ring GET", "/cluster/ring/memory GET",
                "/cluster/ring/partitions/{partition} GET", "/cluster/ring/plan GET",
                "/cluster/self GET", "/cluster/sync POST",
                "/cluster/tokens GET", "/cluster/tokens POST", "/cluster/tokens/{id} DELETE", "/cluster/top GET",
                "/commands GET", "/commands/{palette}/{command} POST", "/health/live GET", "/health/ready GET", "/metrics GET", "/ping GET", "/search GET", "/stats GET", "/types GET",
                "/types/{type} PUT", "/types/{type}/buckets GET",
                "/types/{type}/buckets/{bucket}/batch POST",
                "/types/{type}/buckets/{bucket}/datatypes POST", "/types/{type}/buckets/{bucket}/datatypes/{key} GET", "/types/{type}/buckets/{bucket}/datatypes/{key} POST",
                "/types/{type}/buckets/{bucket}/deletions POST",
                "/types/{type}/buckets/{bucket}/devices DELETE", "/types/{type}/buckets/{bucket}/devices GET",
                "/types/{type}/buckets/{bucket}/devices POST",
                "/types/{type}/buckets/{bucket}/documents/{key} DELETE", "/types/{type}/buckets/{bucket}/documents/{key} GET",
                "/types/{type}/buckets/{bucket}/documents/{key} PATCH", "/types/{type}/buckets/{bucket}/documents/{key} PUT",
                "/types/{type}/buckets/{bucket}/duplicates GET",
                "/types/{type}/buckets/{bucket}/keys GET", "/types/{type}/buckets/{bucket}/keys/{key} DELETE", "/types/{type}/buckets/{bucket}/keys/{key} GET",
                "/types/{type}/buckets/{bucket}/keys/{key}/replicas GET", "/types/{type}/buckets/{bucket}/keys/{key}/watch GET",
                "/types/{type}/buckets/{bucket}/migrations GET", "/types/{type}/buckets/{bucket}/migrations POST",
                "/types/{type}/buckets/{bucket}/props DELETE", "/types/{type}/buckets/{bucket}/props GET", "/types/{type}/buckets/{bucket}/props PUT",
                "/types/{type}/buckets/{bucket}/query GET", "/types/{type}/buckets/{bucket}/query POST",
                "/types/{type}/buckets/{bucket}/resolutions POST", "/types/{type}/buckets/{bucket}/restores POST",
                "/types/{type}/buckets/{bucket}/snapshot GET", "/types/{type}/buckets/{bucket}/sync POST",
                "/types/{type}/buckets/{bucket}/watch GET",
                "/types/{type}/duplicates GET", "/types/{type}/props GET", "/types/{type}/props PUT", "/types/{type}/watch GET",
            ],
            paths.EnumerateObject().SelectMany(path => path.Value.EnumerateObject().Select(operation => $"{path.Name} {operation.Name.ToUpperInvariant()}")).Order(StringComparer.Ordinal));
        foreach (var operation in paths.EnumerateObject().SelectMany(path => path.Value.EnumerateObject().Select(operation => operation.Value)))
        {
            Assert.False(string.IsNullOrEmpty(operation.GetProperty("summary").GetString()));
            Assert.NotEmpty(operation.GetProperty("responses").EnumerateObject());
        }

        var write = paths.GetProperty("/types/{type}/buckets/{bucket}/datatypes/{key}").GetProperty("post");
        Assert.Equal(5, write.GetProperty("requestBody").GetProperty("content").GetProperty("application/json").GetProperty("examples").GetProperty("counter: increment").GetProperty("value").GetProperty("increment").GetInt32());
        Assert.Contains("\"name\":\"w\"", write.GetRawText().Replace(" ", string.Empty, StringComparison.Ordinal), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Doc_comments_describe_operations_and_request_bodies()
    {
        var document = JsonElement.Parse((await node.GetAsync("/openapi/v1.json")).Body);

        var ping = document.GetProperty("paths").GetProperty("/ping").GetProperty("get");
        var body = document.GetProperty("components").GetProperty("schemas").GetProperty("NewWeight");
        Assert.StartsWith("It does not show whether", ping.GetProperty("description").GetString(), StringComparison.Ordinal);
        Assert.Equal("The body of a request for another weight.", body.GetProperty("description").GetString());
        Assert.Equal("1 to 10,000.", body.GetProperty("properties").GetProperty("weight").GetProperty("description").GetString());
    }

    [Fact]
    public async Task The_page_loads_all_its_files_from_this_node()
    {
        var page = await node.GetAsync("/docs");
        if (page.Status is 301 or 302) page = await node.GetAsync(page.Header("Location")!);
        Assert.Equal(200, page.Status);
        var sources = System.Text.RegularExpressions.Regex.Matches(page.Body, "(src|href)=\"(?<url>[^\"]+)\"", System.Text.RegularExpressions.RegexOptions.ExplicitCapture, TimeSpan.FromSeconds(5)).Select(match => match.Groups["url"].Value).ToArray();

        Assert.Contains(sources, source => source.EndsWith(".js", StringComparison.Ordinal));
        Assert.DoesNotContain(sources, source => source.Contains("://", StringComparison.Ordinal));
        Assert.Contains("\"withDefaultFonts\":false", page.Body.Replace(" ", string.Empty, StringComparison.Ordinal), StringComparison.Ordinal);
        foreach (var source in sources.Where(source => source.EndsWith(".js", StringComparison.Ordinal)))
        {
            Assert.Equal(200, (await node.GetAsync(new Uri(new Uri(node.Address, "/docs/"), source).PathAndQuery)).Status);
        }
    }
}
