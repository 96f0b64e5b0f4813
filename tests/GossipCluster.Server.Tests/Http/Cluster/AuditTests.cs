namespace GossipCluster.Node.Tests.Http.Cluster;

/// <summary>The audit endpoint of a node that has nothing to audit. Tests with real processes cover the audit itself.</summary>
public sealed class AuditTests(MemoryNode node) : IClassFixture<MemoryNode>
{
    [Fact]
    public async Task A_node_without_replicas_returns_503_and_says_when_to_retry()
    {
        foreach (var (method, path) in ((string, string)[])[("GET", "audit"), ("POST", "audit"), ("POST", "invariants")])
        {
            var reply = await node.SendAsync(method, $"/cluster/{path}", null, null);
            Assert.Equal((503, "1"), (reply.Status, reply.Header("Retry-After")));
        }
    }

    [Theory]
    [InlineData("soon")]
    [InlineData("-1")]
    [InlineData("99999999999999s")]
    public async Task A_wait_that_is_not_a_duration_is_refused(string wait) =>
        Assert.Equal(400, (await node.SendAsync("POST", $"/cluster/audit?wait={wait}", null, null)).Status);

    [Fact]
    public async Task Other_methods_and_the_damage_endpoint_do_not_exist()
    {
        Assert.Equal(405, (await node.SendAsync("DELETE", "/cluster/audit", null, null)).Status);
        Assert.Equal(404, (await node.SendAsync("POST", "/testing/damage?type=sets&bucket=b&key=k&kind=lose-key", null, null)).Status);
    }
}
