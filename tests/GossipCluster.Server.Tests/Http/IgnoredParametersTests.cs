namespace GossipCluster.Node.Tests.Http;

public sealed class IgnoredParametersTests(MemoryNode node) : IClassFixture<MemoryNode>
{
    private const string Key = "/types/counters/buckets/b/datatypes/k";

    [Theory]
    [InlineData("POST", Key + "?tll=60&w=1", "tll")]
    [InlineData("POST", Key + "?W=1&returnbody=true&timeout=500", null)]
    [InlineData("POST", Key + "?r=1&sloppy_quorum=false&r=2", "r, sloppy_quorum")]
    [InlineData("GET", Key + "?ttl=60&notfound_ok=true&%72=1", "ttl, notfound_ok")]
    [InlineData("GET", Key + "?a%0D%0Ab%2C%C3%BC=1&&=2", "a%0D%0Ab%2C%C3%BC")]
    [InlineData("GET", Key + "?a&b&c&d&e&f&g&h&i&j&k", "a, b, c, d, e, f, g, h, i, j")]
    [InlineData("DELETE", "/types/counters/buckets/b/keys/k?rw=1&pw=1", "rw")]
    [InlineData("POST", "/batch?ttl=60&node_confirms=1", "ttl")]
    [InlineData("GET", "/types/counters/buckets/b/keys?keys=true&prefx=a", "prefx")]
    [InlineData("GET", "/types/counters/buckets/b/keys/k/replicas?local=true", null)]
    [InlineData("GET", "/cluster/ring?primaries=true&cluster=1", "cluster")]
    [InlineData("GET", "/cluster/hints?wait=1ms", null)]
    public async Task Parameters_without_an_effect_are_named_in_a_header(string method, string path, string? ignored)
    {
        var body = path.StartsWith("/batch", StringComparison.Ordinal) ? """{"operations":[]}""" : "1";

        var reply = method == "POST" ? await node.PostAsync(path, body) : await node.SendAsync(method, path, null, null);

        Assert.True(reply.Status is < 300 or 404, reply.ToString());
        Assert.Equal(ignored, reply.Header("GossipCluster-Ignored"));
    }
}
