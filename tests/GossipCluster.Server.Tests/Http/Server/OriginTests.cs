namespace GossipCluster.Node.Tests.Http.Server;

/// <summary>Requests that pages of other sites send from an operator's browser.</summary>
public sealed class OriginTests(MemoryNode node) : IClassFixture<MemoryNode>
{
    [Theory]
    [InlineData("Sec-Fetch-Site", "cross-site", 403)]
    [InlineData("Sec-Fetch-Site", "same-site", 403)]
    [InlineData("Sec-Fetch-Site", "same-origin", 202)]
    [InlineData("Sec-Fetch-Site", "none", 202)]
    [InlineData("Origin", "https://elsewhere.example", 403)]
    [InlineData("Origin", "null", 403)]
    [InlineData("Origin", "SELF", 202)]
    public async Task A_page_of_another_site_cannot_change_anything(string header, string value, int status)
    {
        (string, string) said = (header, value == "SELF" ? node.Address.GetLeftPart(UriPartial.Authority) : value);

        Assert.Equal(status, (await node.SendAsync("POST", "/cluster/sync", null, null, said)).Status);
        Assert.Equal(200, (await node.GetAsync("/ping", said)).Status);
    }

    [Fact]
    public async Task Only_pages_of_allowed_origins_can_read_and_write()
    {
        await using var open = new MemoryNode(MemoryNode.Options with { CorsOrigins = ["https://app.example", "http://localhost:3000"] });
        await open.InitializeAsync();
        var path = open.PathOf("sets");

        foreach (var (origin, isAllowed) in new[] { ("https://app.example", true), ("http://localhost:3000", true), ("https://evil.example", false), ("null", false) })
        {
            var allowed = isAllowed ? origin : null;
            var preflight = await open.SendAsync("OPTIONS", path, null, null, ("Origin", origin), ("Access-Control-Request-Method", "POST"), ("Access-Control-Request-Headers", "content-type"));
            Assert.Equal((allowed, isAllowed ? "content-type" : null), (preflight.Header("Access-Control-Allow-Origin"), preflight.Header("Access-Control-Allow-Headers")));

            var write = await open.PostAsync(path, """{"add":"a"}""", ("Origin", origin), ("Sec-Fetch-Site", "cross-site"));
            Assert.Equal((isAllowed ? 204 : 403, allowed), (write.Status, write.Header("Access-Control-Allow-Origin")));

            // Error responses need the header too. Otherwise a page cannot read them.
            var refused = await open.GetAsync(open.PathOf("sets"), ("Origin", origin));
            Assert.Equal((404, allowed), (refused.Status, refused.Header("Access-Control-Allow-Origin")));
            if (isAllowed) Assert.Contains("GossipCluster-Context", write.Header("Access-Control-Expose-Headers"), StringComparison.Ordinal);
        }

        Assert.Null((await node.GetAsync("/ping", ("Origin", "https://app.example"))).Header("Access-Control-Allow-Origin"));
    }
}
